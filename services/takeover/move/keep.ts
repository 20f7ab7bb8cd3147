/** Asks the nodes to keep the images and the data of a group's replicas, before the group stops. */
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '#lib/errors';
import type { Comparison, OwnVolume } from '#services/daemon/takeover/steps';
import type { GroupRecord, PlacedReplica } from '../record.ts';
import type { Claim } from './claim.ts';
import { boundSources, homesOf, savedSpec } from './homes.ts';
import {
  compareInherited,
  type Engines,
  hasFiles,
  hasTagAtRisk,
  type Inherited,
  imageLosses,
  replicasIn,
  replicasOfRecord,
  unmountedReplicas,
} from './replicas.ts';
import type { Systems } from './systems.ts';
import { isAssigned, isLive } from './tasks.ts';
import { hostnameIn, isReady, readView, type View } from './view.ts';
import { forEach, Halt, isRefusal, retried } from './waiting.ts';
import type { Views } from './way-back.ts';

/** The nodes that are up and have tasks of the group that count. */
function hostsIn({ members, nodes }: View, counts: typeof isLive = isLive): string[] {
  const tasks = members.flatMap((member) => member.tasks.filter(counts).filter(isAssigned));
  return [...new Set(tasks.map(({ NodeID = '' }) => NodeID))].filter((id) => isReady(nodes, id));
}

function keyOf({ serviceId, slot, nodeId }: PlacedReplica): string {
  return `${serviceId} ${slot > 0 ? slot : nodeId}`;
}

/** Saves what runs in Docker now, which after a killed command is not what the record has. */
async function saveReplicas(claim: Claim, docker: View): Promise<void> {
  const { systems, record } = claim;
  const answers = await forEach(hostsIn(docker), async (id) => {
    return [id, await retried(systems, () => systems.node(id).dockerTasks())] as const;
  });
  const engines = new Map(answers);
  const members = docker.members.filter(({ id, service }) => service.specJson === record.specs[id]);
  const found = members.flatMap((member) => replicasIn(member, engines));
  const all = [...(record.replicas ?? []), ...found];
  const replicas = [...new Map(all.map((one) => [keyOf(one), one])).values()];
  if (isDeepStrictEqual(replicas, record.replicas ?? [])) return;
  const tied = members.filter(({ id }) =>
    found.some(
      ({ serviceId, slot, volumes }) => serviceId === id && slot > 0 && volumes.length > 0,
    ),
  );
  const homes = {
    ...Object.fromEntries(tied.map((one) => [one.id, homesOf(one)])),
    ...record.homes,
  };
  const ties = Object.entries(record.ties).filter(([id]) => !(id in homes));
  await claim.save({ replicas, homes, ties: Object.fromEntries(ties) });
}

/** Call before the services are parked: Docker deletes their tasks with the anonymous volumes. */
export async function keepInDocker(claim: Claim): Promise<void> {
  const { systems } = claim;
  const docker = await retried(systems, () => readView(systems.docker, claim.record.group));
  if (docker.members.length === 0) return;
  await saveReplicas(claim, docker);
  const { group, baseline, replicas: all = [] } = claim.record;
  // The tasks of a finished service stay in Docker.
  const serviceIds = group.services
    .map(({ id }) => id)
    .filter((id) => !baseline.finished.includes(id));
  // A node without replicas forgets those of an earlier move.
  const needed = new Set([...baseline.nodeIds, ...all.map(({ nodeId }) => nodeId)]);
  const former = docker.members
    .filter(({ id }) => serviceIds.includes(id))
    .flatMap(({ tasks }) => tasks.flatMap(({ NodeID }) => NodeID ?? []))
    .filter((id) => isReady(docker.nodes, id));
  await forEach([...new Set([...needed, ...former])], async (id) => {
    const say = (text: string): void => claim.say(`${hostnameIn(docker.nodes, id)}: ${text}`);
    const request = { serviceIds, replicas: all.filter(({ nodeId }) => nodeId === id) };
    const keep = async (): Promise<void> => {
      await claim.confirm();
      await systems.node(id).keepReplicas(request, say);
    };
    await retried(systems, keep).catch((error: unknown) => {
      if (needed.has(id) || error instanceof Halt) throw error;
      say(`anonymous volumes of ended tasks go with these: ${messageOf(error)}`);
    });
    for (const { serviceId, volumes } of request.replicas) {
      const service = savedSpec(claim.record, serviceId).Name;
      for (const { name, target } of volumes) {
        say(`the anonymous volume at ${target} of service ${service} is now volume ${name}`);
      }
    }
  });
}

/** Gives the volumes back to the tasks that a move has never stopped: Docker would prune them. */
export async function unkeepInDocker(claim: Claim, members: View['members']): Promise<void> {
  const { systems, record } = claim;
  const replicas = members.flatMap((member) => unmountedReplicas(record, member));
  await forEach([...Map.groupBy(replicas, ({ nodeId }) => nodeId)], async ([id, own]) => {
    const volumes = own.flatMap((replica) => replica.volumes);
    const unkeep = async (): Promise<void> => {
      await claim.confirm();
      await systems.node(id).unkeepVolumes({ volumes });
    };
    await retried(systems, unkeep).catch((error: unknown) => {
      if (error instanceof Halt) throw error;
      const names = volumes.map(({ name }) => name).join(', ');
      claim.say(
        `DO NOT REMOVE ${names}, where running tasks may have their files: ${messageOf(error)}`,
      );
    });
  });
}

/** Compares the images and kept volumes of the running tasks. Rejects if a node cannot tell. */
async function inheritedIn(
  systems: Systems,
  record: GroupRecord,
  shoal: View,
): Promise<Inherited[]> {
  if (!record.replicas?.length) return [];
  const serviceIds = record.group.services.map(({ id }) => id);
  const seen = await forEach(hostsIn(shoal), (id) => systems.node(id).shoalTasks({ serviceIds }));
  return shoal.members.flatMap((member) => compareInherited(record, member, seen.flat()) ?? []);
}

/** A node that cannot tell is a problem. */
export function compareKept(
  systems: Systems,
  record: GroupRecord,
  shoal: View,
): Promise<Comparison[]> {
  return inheritedIn(systems, record, shoal).then(
    (all) => all.flatMap(({ image, volumes }) => [image, ...(volumes ? [volumes] : [])]),
    (error: unknown) => [{ subject: 'images', problem: messageOf(error) }],
  );
}

/** The images that the Engines have now. Without an answer, no tag is trusted. */
export async function enginesNow(systems: Systems, record: GroupRecord): Promise<Engines> {
  const atRisk = record.group.services.flatMap(({ id }) => {
    const replicas = replicasOfRecord(record, id);
    return hasTagAtRisk(savedSpec(record, id), replicas) ? replicas : [];
  });
  const nodeIds = new Set(atRisk.map(({ nodeId }) => nodeId));
  const answers = await forEach([...nodeIds], (id) =>
    retried(systems, () => systems.node(id).dockerTasks()).then(
      (found) => [[id, found] as const],
      () => [],
    ),
  );
  return new Map(answers.flat());
}

function volumeText({ name, user, directory }: OwnVolume, node: string): string {
  const subject = `volume ${name} on ${node}${user && ` (${user})`}`;
  if (directory === '') return `${subject} is anonymous, and its plugin deletes it with the task`;
  return `${subject} was created in Shoal and stays in ${directory}: Docker starts without this data`;
}

/** The data that the group would no longer have in Docker, or would open with another image. */
export async function dataLossesOf(
  systems: Systems,
  record: GroupRecord,
  { docker, shoal }: Views,
): Promise<string[]> {
  const serviceIds = record.group.services.map(({ id }) => id);
  const specs = [
    ...serviceIds.map((id) => savedSpec(record, id)),
    ...shoal.members.map(({ service }) => service.Spec),
  ];
  const sources = [...new Set(specs.flatMap(boundSources))];
  const hosts = hostsIn(shoal, () => true);
  const nodeIds = shoal.nodes.map(({ ID }) => ID).filter((id) => isReady(shoal.nodes, id));
  const ofVolumes = await forEach(nodeIds, async (id): Promise<string[]> => {
    const containerIds = (record.containers[id] ?? []).map((one) => one.id);
    if (!hosts.includes(id) && sources.length + containerIds.length === 0) return [];
    const node = hostnameIn(shoal.nodes, id);
    const request = { serviceIds, containerIds, sources };
    return retried(systems, () => systems.node(id).ownVolumes(request)).then(
      (volumes) => volumes.filter((one) => one.hasFiles).map((one) => volumeText(one, node)),
      (error: unknown) => [
        `node ${node} may have data that stays or is deleted: ${messageOf(error)}`,
      ],
    );
  });
  const newer = (await retried(systems, () => inheritedIn(systems, record, shoal)))
    .filter(({ serviceId: id }) => hasFiles(savedSpec(record, id), replicasOfRecord(record, id)))
    .flatMap(({ image: { subject, problem } }) =>
      problem === '' ? [] : `${subject}: ${problem}; the former image may not read its files`,
    );
  const unknown = imageLosses(record, docker, await enginesNow(systems, record));
  return [...ofVolumes.flat(), ...newer, ...unknown];
}

/** Call before the services are held: Shoal deletes their tasks with the anonymous volumes. */
export async function keepInShoal(claim: Claim, shoal: View): Promise<void> {
  const { systems } = claim;
  const serviceIds = claim.record.group.services.map(({ id }) => id);
  await forEach(
    hostsIn(shoal, () => true),
    async (id) => {
      const keep = (): Promise<readonly OwnVolume[]> =>
        systems.node(id).keepOwnVolumes({ serviceIds });
      const kept = await retried(systems, keep).catch((error: unknown) => {
        // A node that is older or has no Engine refuses, and must not block the way back.
        if (!isRefusal(error)) throw error;
        const node = hostnameIn(shoal.nodes, id);
        claim.say(`node ${node} deletes the anonymous volumes of its tasks: ${messageOf(error)}`);
        return [];
      });
      for (const volume of kept) claim.say(volumeText(volume, hostnameIn(shoal.nodes, id)));
    },
  );
}
