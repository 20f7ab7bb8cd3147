/** Stops a group in Shoal and starts it in Docker again, from whatever phase it is in. */
import { settleAll } from '#lib/signal';
import type { GroupRecord } from '../record.ts';
import type { Claim } from './claim.ts';
import { compareHomes, problemsIn, shortfallOf } from './compare.ts';
import { enterShoal } from './enter-shoal.ts';
import { withShoalNodes } from './former-nodes.ts';
import { withRunningTasks, withShoalHomes } from './homes.ts';
import { enginesNow, keepInShoal, unkeepInDocker } from './keep.ts';
import { stopLimitMs } from './leave-docker.ts';
import { replicasOf, stageOf } from './parking.ts';
import { imageLosses, returnNotes, returnSpecs } from './replicas.ts';
import { planReturn } from './return-plan.ts';
import { returnOrder } from './stages.ts';
import { Steadiness } from './steady.ts';
import type { Systems } from './systems.ts';
import { isLive } from './tasks.ts';
import { hostnameIn, isReady, readView, type View } from './view.ts';
import { forEach, Halt, isRefusal, refusal, retried, unsteadyText } from './waiting.ts';
import {
  homesInDocker,
  nodesWithData,
  returnObstacles,
  tiedHomes,
  type Views,
} from './way-back.ts';

export interface ReturnOptions {
  readonly timeoutMs: number;
  /** Whether Docker may start a replica without its data if it cannot use the node that has it. */
  readonly anywhere: boolean;
}

export function runsInShoal({ phase }: GroupRecord): boolean {
  return phase === 'entering-shoal' || phase === 'shoal';
}

/**
 * Reads both swarms, and throws unless the group can return. `returning` has all groups that return
 * with it.
 */
export async function checkReturn(
  systems: Systems,
  record: GroupRecord,
  returning: readonly GroupRecord[],
  anywhere: boolean,
): Promise<Views> {
  const { group } = record;
  const [docker, shoal, all, networks, { held }] = await retried(systems, () =>
    Promise.all([
      readView(systems.docker, group),
      readView(systems.shoal, group),
      systems.shoal.services(),
      systems.shoal.networks(),
      systems.records.read(),
    ]),
  );
  const stopped = new Set([...held, ...returning.flatMap(({ specs }) => Object.keys(specs))]);
  const own = networks.filter(({ Name }) => group.networks.includes(Name));
  const neighbours = {
    services: all.filter(({ ID }) => !stopped.has(ID)),
    networkIds: new Set(own.map(({ Id }) => Id)),
  };
  const obstacles = returnObstacles(record, { docker, shoal }, neighbours, anywhere);
  if (obstacles.length > 0) throw refusal(`group ${group.name} cannot return`, obstacles);
  return { docker, shoal };
}

/** Names what still runs in Shoal. A node that is down matters only if the group has data on it. */
async function stillInShoal(
  claim: Claim,
  containers: GroupRecord['containers'],
  seen: Set<string>,
): Promise<string | undefined> {
  const { systems, record } = claim;
  const shoal = await readView(systems.shoal, record.group);
  for (const nodeId of nodesWithData(record, shoal)) seen.add(nodeId);
  const nodeIds = shoal.nodes
    .map(({ ID }) => ID)
    .filter(
      (id) => seen.has(id) || (record.baseline.nodeIds.includes(id) && isReady(shoal.nodes, id)),
    );
  const live = shoal.members.find(({ tasks }) =>
    tasks.some((task) => isLive(task) && isReady(shoal.nodes, task.NodeID ?? '')),
  );
  if (live !== undefined) return `service ${live.name} is still stopping in Shoal`;
  const serviceIds = record.group.services.map(({ id }) => id);
  const found = await forEach(nodeIds, async (nodeId) => {
    const containerIds = (containers[nodeId] ?? []).map(({ id }) => id);
    const { shoal: names } = await systems.node(nodeId).running({ serviceIds, containerIds });
    const node = hostnameIn(shoal.nodes, nodeId);
    return names.map((name) => `container ${name} on ${node} is still running in Shoal`);
  });
  return found.flat()[0];
}

/** Returns the error of a node that refuses to remove its containers, and has left them running. */
async function removeContainers(claim: Claim): Promise<Error | undefined> {
  try {
    await claim.containers('removeContainers');
    return undefined;
  } catch (error) {
    if (isRefusal(error)) return error;
    throw error;
  }
}

async function leaveShoal(claim: Claim, timeoutMs: number): Promise<void> {
  claim.say('stopping in Shoal');
  const refused = await removeContainers(claim);
  const containers = refused === undefined ? claim.record.containers : {};
  const seen = new Set<string>();
  const limitMs = stopLimitMs(claim.record, timeoutMs);
  await claim.until(limitMs, () => stillInShoal(claim, containers, seen));
  if (refused === undefined) return;
  // Docker has started nothing yet, and the services must not stay stopped.
  claim.say(`starting in Shoal again: ${refused.message}`);
  await claim.save({ phase: 'entering-shoal' });
  await enterShoal(claim, timeoutMs, new AbortController().signal);
  throw new Halt('failed', `${refused.message}; it runs in Shoal again`);
}

/** Starts the services of a group in Docker, in rounds that each read Docker and then write. */
class Return {
  readonly #claim: Claim;
  readonly #anywhere: boolean;
  readonly #written = new Set<string>();

  constructor(claim: Claim, anywhere: boolean) {
    this.#claim = claim;
    this.#anywhere = anywhere;
  }

  async round(isLastRound: boolean): Promise<{ docker: View; awaited: string | undefined }> {
    const claim = this.#claim;
    const { docker: swarm } = claim.systems;
    const docker = await readView(swarm, claim.record.group);
    const goal = { isLastRound, anywhere: this.#anywhere, written: this.#written };
    const { nodes, writes, awaited } = planReturn(claim.record, docker, goal);
    if (nodes.length > 0) await claim.confirm();
    await forEach(nodes, ({ node, availability }) => swarm.setAvailability(node, availability));
    await claim.update(writes);
    for (const { id } of writes) this.#written.add(id);
    return { docker, awaited };
  }
}

/** What keeps the group from running in Docker as it did before the move. */
function problemsInDocker({ baseline, homes, specs }: GroupRecord, docker: View): string[] {
  const replicas = docker.members.map((member) => {
    // A deployment may have scaled the service down.
    const wanted = replicasOf(member.service.Spec) ?? Number.POSITIVE_INFINITY;
    const problem = shortfallOf(member, Math.min(baseline.running[member.id] ?? 0, wanted));
    return { subject: `replicas of service ${member.name}`, problem };
  });
  const pinned = docker.members
    .filter(({ id, service }) => id in homes && stageOf(service.Spec) !== undefined)
    .map(({ id }) => {
      const order = returnOrder(homes[id] ?? {}, specs[id] ?? '');
      return [id, Object.fromEntries(order.map((nodeId, index) => [index + 1, nodeId]))];
    });
  return problemsIn([...replicas, ...compareHomes(Object.fromEntries(pinned), docker)]);
}

/**
 * Waits until the group runs. Its replicas stay pinned meanwhile, because Docker would restart one
 * that fails on any node. Returns why it does not run, or undefined.
 */
async function awaitRunning(
  claim: Claim,
  back: Return,
  timeoutMs: number,
): Promise<string | undefined> {
  const { systems, record } = claim;
  const steadiness = new Steadiness();
  try {
    await claim.until(timeoutMs, async () => {
      const { docker, awaited } = await back.round(false);
      const problem = awaited ?? problemsInDocker(record, docker)[0];
      if (problem !== undefined) return problem;
      const isSteady = steadiness.isSteady(docker.members, record.baseline, systems.monotonicMs());
      return isSteady ? undefined : unsteadyText;
    });
    return undefined;
  } catch (error) {
    if (error instanceof Halt && error.kind === 'failed') return error.message;
    throw error;
  }
}

async function enterDocker(claim: Claim, options: ReturnOptions): Promise<string | undefined> {
  const { timeoutMs, anywhere } = options;
  const limitMs = stopLimitMs(claim.record, timeoutMs);
  const back = new Return(claim, anywhere);
  let members: View['members'] = [];
  const reach = (isLastRound: boolean): Promise<void> =>
    claim.until(limitMs, async () => {
      const { docker, awaited } = await back.round(isLastRound);
      members = docker.members;
      return awaited;
    });
  claim.say('starting in Docker');
  await settleAll<[unknown, unknown]>([reach(false), claim.containers('resumeContainers')]);
  const problem = await awaitRunning(claim, back, timeoutMs);
  await reach(true);
  await unkeepInDocker(claim, members);
  for (const note of members.flatMap((one) => returnNotes(claim.record, one))) claim.say(note);
  await claim.remove();
  return problem;
}

/**
 * `checkReturn` must have passed for a group that runs in Shoal. Resolves when Docker has the group
 * back: with undefined if it runs there as before, or else with the reason.
 */
export async function giveBack(claim: Claim, options: ReturnOptions): Promise<string | undefined> {
  const { systems } = claim;
  const { group } = claim.record;
  if (runsInShoal(claim.record)) {
    // The hold deletes the tasks that show where the data is.
    const shoal = await retried(systems, () => readView(systems.shoal, group));
    await keepInShoal(claim, shoal);
    await claim.save({
      phase: 'leaving-shoal',
      homes: withShoalHomes(claim.record, shoal.members),
      formerNodes: withShoalNodes(claim.record, shoal.members),
    });
  }
  if (claim.record.phase === 'leaving-shoal') await leaveShoal(claim, options.timeoutMs);
  if (claim.record.phase !== 'entering-docker') {
    const docker = await retried(systems, () => readView(systems.docker, group));
    const { record } = claim;
    const isNewer = record.phase === 'leaving-docker';
    const known = isNewer ? withRunningTasks(record.homes, docker.members) : record.homes;
    const homes = homesInDocker({ ...record, homes: known }, docker, options.anywhere);
    const engines = await enginesNow(systems, record);
    for (const loss of imageLosses(record, docker, engines)) claim.say(loss);
    await claim.save({
      phase: 'entering-docker',
      specs: returnSpecs(record, engines),
      homes: { ...homes, ...tiedHomes(record, docker) },
    });
  }
  return enterDocker(claim, options);
}
