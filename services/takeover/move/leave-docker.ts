/** Stops a group in Docker, and keeps it stopped there. */

import { isDeepStrictEqual } from 'node:util';
import { settleAll } from '#lib/signal';
import { nsPerMs } from '#lib/time-units';
import type { GroupRecord } from '../record.ts';
import type { Claim } from './claim.ts';
import { savedSpec, withRunningTasks } from './homes.ts';
import { keepInDocker } from './keep.ts';
import { isMarked, isParked, parkedSpec } from './parking.ts';
import { surveyNow } from './prepare.ts';
import type { Survey, Systems } from './systems.ts';
import { isLive } from './tasks.ts';
import { hostnameIn, type Member, readMembers } from './view.ts';
import { forEach, Halt, interruption, retried } from './waiting.ts';

const defaultStopMs = 10_000;

/** The time to wait for a group to stop: its containers may use their whole grace period. */
export function stopLimitMs(record: GroupRecord, timeoutMs: number): number {
  const graces = record.group.services.map(({ id }) => {
    const { StopGracePeriod } = savedSpec(record, id).TaskTemplate.ContainerSpec;
    return StopGracePeriod === undefined ? 0 : StopGracePeriod / nsPerMs;
  });
  return timeoutMs + Math.max(defaultStopMs, ...graces);
}

/** The services that Docker runs, or could run without an update. */
export function unparked({ baseline }: GroupRecord, members: readonly Member[]): Member[] {
  return members.filter(({ id, service, tasks }) => {
    const isAtRest = baseline.finished.includes(id) && !tasks.some(isLive);
    return !isAtRest && !isParked(service.Spec.TaskTemplate);
  });
}

function park(claim: Claim, members: readonly Member[]): Promise<void> {
  const { specs } = claim.record;
  return claim.update(
    members.map(({ id, service }) => ({
      service,
      specJson: parkedSpec(specs[id] ?? '', claim.name),
    })),
  );
}

function stillLive(members: readonly Member[]): string | undefined {
  const live = members.find(({ tasks }) => tasks.some(isLive));
  return live && `service ${live.name} is still stopping in Docker`;
}

/** Names a container that a node still runs in Docker. Rejects if a node cannot tell. */
async function stillRunning(
  systems: Systems,
  record: GroupRecord,
  nodeIds: ReadonlySet<string>,
): Promise<string | undefined> {
  const serviceIds = record.group.services.map(({ id }) => id);
  const found = await forEach([...nodeIds], async (nodeId) => {
    const containerIds = (record.containers[nodeId] ?? []).map(({ id }) => id);
    const [name] = (await systems.node(nodeId).running({ serviceIds, containerIds })).docker;
    return name === undefined ? [] : [{ name, nodeId }];
  });
  const [first] = found.flat();
  if (first === undefined) return undefined;
  const node = hostnameIn(await systems.docker.nodes(), first.nodeId);
  return `container ${first.name} on ${node} is still running in Docker`;
}

function refuseChanges(record: GroupRecord, members: readonly Member[]): void {
  const isChanged = ({ id, name }: { id: string; name: string }): boolean => {
    const member = members.find((one) => one.name === name);
    if (member?.service.ID !== id) return true;
    if (isParked(member.service.Spec.TaskTemplate)) return false;
    const runsAgain = record.baseline.finished.includes(id) && member.tasks.some(isLive);
    return runsAgain || member.service.specJson !== record.specs[id];
  };
  const changed = record.group.services.find(isChanged);
  if (changed !== undefined) throw new Halt('changed', `service ${changed.name} changed in Docker`);
}

/** Parks the services, and waits until Docker has no task that could run. Returns their nodes. */
async function stopServices(claim: Claim, limitMs: number, signal: AbortSignal): Promise<string[]> {
  const nodeIds = new Set<string>();
  const look = async (): Promise<string | undefined> => {
    const members = await readMembers(claim.systems.docker, claim.record.group.services);
    refuseChanges(claim.record, members);
    for (const { NodeID } of members.flatMap(({ tasks }) => tasks.filter(isLive))) {
      if (NodeID !== undefined) nodeIds.add(NodeID);
    }
    // Docker forgets where a parked service ran, so a replica that has moved is saved at once.
    const homes = withRunningTasks(claim.record.homes, members);
    const formerNodes = withRunningTasks(claim.record.formerNodes, members);
    if (!isDeepStrictEqual([homes, formerNodes], [claim.record.homes, claim.record.formerNodes])) {
      await claim.save({ homes, formerNodes });
    }
    const open = unparked(claim.record, members);
    await park(claim, open);
    return open.length > 0 ? 'Docker has not stopped the services' : stillLive(members);
  };
  await claim.until(limitMs, look, signal);
  return [...nodeIds];
}

/** What Shoal was told before the group stopped. */
export interface Synced {
  readonly survey: Survey;
  readonly homes: GroupRecord['homes'];
}

/** Tells Shoal where the data is, unless it knows. `synced` is undefined after a killed command. */
async function syncHomes(claim: Claim, synced: Synced | undefined): Promise<void> {
  const { systems, record } = claim;
  const nodeIds = new Set(Object.values(record.homes).flatMap((homes) => Object.values(homes)));
  if (nodeIds.size === 0 || isDeepStrictEqual(record.homes, synced?.homes)) return;
  const survey = synced?.survey ?? (await retried(systems, () => surveyNow(systems)));
  // A replica that has moved may have a new volume, which the group lists only for other nodes.
  const unshared = await forEach([...nodeIds], (id) =>
    retried(systems, () => systems.node(id).prepare({ images: [] }, () => undefined)),
  );
  const used = new Set(record.group.volumes.map(({ name }) => name));
  const own = unshared.flat().find(({ name }) => used.has(name));
  if (own !== undefined) throw new Halt('failed', own.problem);
  await retried(systems, () => survey.sync(record.homes));
}

/** The work of the phase leaving-docker. It ends by releasing the services in Shoal. */
export async function leaveDocker(
  claim: Claim,
  synced: Synced | undefined,
  timeoutMs: number,
  interrupted: AbortSignal,
): Promise<void> {
  const { systems } = claim;
  const limitMs = stopLimitMs(claim.record, timeoutMs);
  await keepInDocker(claim);
  if (interrupted.aborted) throw interruption();
  claim.say('stopping in Docker');
  const [seen] = await settleAll<[string[], unknown]>([
    stopServices(claim, limitMs, interrupted),
    claim.containers('parkContainers'),
  ]);
  const nodeIds = new Set([...claim.record.baseline.nodeIds, ...seen]);
  await claim.until(limitMs, () => stillRunning(systems, claim.record, nodeIds), interrupted);
  await syncHomes(claim, synced);
  claim.say('starting in Shoal');
  await claim.save({ phase: 'entering-shoal' });
}

/**
 * Parks the services that a deployment has started in Docker although Shoal runs them. An undo
 * then returns to that deployment. Returns what is still running in Docker.
 */
export async function parkAgain(claim: Claim): Promise<string | undefined> {
  const members = await readMembers(claim.systems.docker, claim.record.group.services);
  const open = unparked(claim.record, members);
  if (open.length === 0) return stillLive(members);
  const { specs, baseline } = claim.record;
  const deployed = open.filter(({ service }) => !isMarked(service.Spec));
  await claim.save({
    specs: {
      ...specs,
      ...Object.fromEntries(deployed.map((one) => [one.id, one.service.specJson])),
    },
    baseline: {
      ...baseline,
      finished: baseline.finished.filter((id) => !open.some((member) => member.id === id)),
    },
  });
  await park(claim, open);
  const names = open.map(({ name }) => name).join(', ');
  claim.say(`stopping what a deployment has started in Docker: ${names}`);
  claim.say("that deployment has not reached Shoal: repeat it with Shoal's socket");
  return 'Docker has not stopped the services';
}
