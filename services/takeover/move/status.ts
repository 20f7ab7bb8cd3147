/** Finds out where each group runs, and what needs the operator's attention. Only reads. */
import { sum } from '#lib/collections';
import { messageOf } from '#lib/errors';
import { compareNatural } from '#lib/text/natural';
import type { Group } from '../plan/types.ts';
import type { GroupPhase, GroupRecord, TakeoverRecord } from '../record.ts';
import { unparked } from './leave-docker.ts';
import { joinRemedy } from './obstacles.ts';
import { replicasOf } from './parking.ts';
import { requireStarted } from './stored.ts';
import type { Swarm, Systems } from './systems.ts';
import { isLive, runs } from './tasks.ts';
import { hostnameIn, isReady, type Member, readMembers } from './view.ts';
import { forEach } from './waiting.ts';

/** A service or container that Docker runs although its group is in Shoal. */
export interface Intruder {
  readonly kind: 'service' | 'container';
  readonly name: string;
  readonly group: string;
}

export interface GroupStatus {
  readonly name: string;
  readonly phase: GroupPhase | 'docker';
  readonly services: readonly string[];
  readonly containers: readonly string[];
  /** The numbers of its tasks that run. */
  readonly tasks: { readonly docker: number; readonly shoal: number };
}

export interface NodeStatus {
  readonly id: string;
  readonly hostname: string;
  /** As `node ls` shows them; `absent` if that swarm does not have the node. */
  readonly docker: string;
  readonly shoal: string;
}

export interface Status {
  readonly phase: TakeoverRecord['phase'];
  readonly groups: readonly GroupStatus[];
  readonly nodes: readonly NodeStatus[];
  readonly intruders: readonly Intruder[];
  /** What could not be read. */
  readonly unknown: readonly string[];
}

function membersOf(swarm: Swarm, groups: readonly Group[]): Promise<readonly Member[]> {
  return readMembers(
    swarm,
    groups.flatMap(({ services }) => services),
  );
}

function serviceIntruders(records: readonly GroupRecord[], docker: readonly Member[]): Intruder[] {
  return records.flatMap((record) => {
    const own = docker.filter(({ id }) => id in record.specs);
    return unparked(record, own)
      .filter(({ service, tasks }) => replicasOf(service.Spec) !== 0 || tasks.some(isLive))
      .map(({ name }) => ({ kind: 'service', name, group: record.group.name }) as const);
  });
}

/** Rejects if the node cannot tell. */
async function containerIntruders(
  systems: Systems,
  records: readonly GroupRecord[],
  nodeId: string,
): Promise<Intruder[]> {
  const own = records.flatMap(({ group, containers }) =>
    (containers[nodeId] ?? []).map(({ id, name }) => ({ id, name, group: group.name })),
  );
  const containerIds = own.map(({ id }) => id);
  const { docker } = await systems.node(nodeId).running({ serviceIds: [], containerIds });
  return docker.map((name) => {
    const group = (own.find((one) => one.name === name) ?? own[0])?.group ?? '';
    return { kind: 'container', name, group };
  });
}

function containerNodesOf(records: readonly GroupRecord[]): string[] {
  return [...new Set(records.flatMap(({ containers }) => Object.keys(containers)))];
}

/** `records` are those of groups that run in Shoal. Rejects if a swarm or a node cannot tell. */
export async function intrudersOf(
  systems: Systems,
  records: readonly GroupRecord[],
): Promise<Intruder[]> {
  const groups = records.map(({ group }) => group);
  const [docker, containers] = await Promise.all([
    membersOf(systems.docker, groups),
    forEach(containerNodesOf(records), (nodeId) => containerIntruders(systems, records, nodeId)),
  ]);
  return [...serviceIntruders(records, docker), ...containers.flat()];
}

/** Counts the running tasks of a group. */
function counterOf(members: readonly Member[]): (group: Group) => number {
  const byId = Map.groupBy(members, ({ id }) => id);
  return ({ services }) =>
    sum(services.map(({ id }) => byId.get(id)?.[0]?.tasks.filter(runs).length ?? 0));
}

/** Once `finish` has begun, Docker is not asked. Whatever else fails is listed as unknown. */
export async function readStatus(systems: Systems): Promise<Status> {
  const stored = await systems.records.read();
  const { phase } = requireStarted(stored).value;
  const records = stored.groups.map(({ value }) => value);
  const fixed = records.map(({ group }) => group);
  const unknown: string[] = [];
  const ask = async <T>(what: string, read: () => Promise<readonly T[]>): Promise<readonly T[]> => {
    if (phase !== 'moving') return [];
    return read().catch((error: unknown) => {
      unknown.push(`cannot read ${what}: ${messageOf(error)}`);
      return [];
    });
  };
  const [survey] = await ask("Docker's state", async () => [await systems.survey(fixed)]);
  const groups = survey?.groups ?? fixed;
  const [inDocker, dockerNodes, inShoal, shoalNodes] = await Promise.all([
    ask("Docker's services", () => membersOf(systems.docker, groups)),
    ask("Docker's nodes", () => systems.docker.nodes()),
    membersOf(systems.shoal, groups),
    systems.shoal.nodes(),
  ]);
  for (const [id, reason] of survey?.silent ?? []) {
    // A node that has not joined is listed as such.
    if (!isReady(shoalNodes, id)) continue;
    unknown.push(`cannot read the Engine of node ${hostnameIn(shoalNodes, id)}: ${reason}`);
  }
  const moved = records.filter((one) => one.phase === 'shoal' || one.phase === 'entering-shoal');
  const containers = await forEach(containerNodesOf(moved), (nodeId) =>
    ask(`the containers of node ${hostnameIn(shoalNodes, nodeId)}`, () =>
      containerIntruders(systems, moved, nodeId),
    ),
  );
  const [docker, shoal] = [counterOf(inDocker), counterOf(inShoal)];
  const all = [...dockerNodes, ...shoalNodes].sort((a, b) =>
    compareNatural(a.Description.Hostname ?? '', b.Description.Hostname ?? ''),
  );
  const stateIn = (nodes: typeof shoalNodes, id: string): string =>
    isReady(nodes, id) ? 'ready' : nodes.some(({ ID }) => ID === id) ? 'down' : 'absent';
  return {
    phase,
    groups: groups.map((group) => ({
      name: group.name,
      phase: records.find((one) => one.group.name === group.name)?.phase ?? 'docker',
      services: group.services.map(({ name }) => name),
      containers: group.containers.map(({ name }) => name),
      tasks: { docker: docker(group), shoal: shoal(group) },
    })),
    nodes: [...new Set(all.map(({ ID }) => ID))].map((id) => ({
      id,
      hostname: hostnameIn(all, id),
      docker: stateIn(dockerNodes, id),
      shoal: stateIn(shoalNodes, id),
    })),
    intruders: [...serviceIntruders(moved, inDocker), ...containers.flat()],
    unknown,
  };
}

export function intruderText({ kind, name, group }: Intruder): string {
  const remedy = `run "shoal takeover move ${group}" to stop it in Docker`;
  return `${kind} ${name} was started again in Docker, although it runs in Shoal: ${remedy}`;
}

/** The sentences about moves that have not ended, and about nodes that Shoal cannot use. */
export function looseEnds({ groups, nodes }: Status): string[] {
  const unfinished = groups.flatMap(({ name, phase }) => {
    if (phase === 'docker' || phase === 'shoal') return [];
    const isMove = phase === 'leaving-docker' || phase === 'entering-shoal';
    const remedy = isMove
      ? `"shoal takeover move ${name}" continues it, and "shoal takeover undo ${name}" reverts it`
      : `"shoal takeover undo ${name}" continues it`;
    return `the ${isMove ? 'move' : 'undo'} of group ${name} is running or was interrupted: ${remedy}`;
  });
  const absent = nodes
    .filter(({ docker, shoal }) => docker !== 'absent' && shoal !== 'ready')
    .map(({ hostname }) => `node ${hostname} has not joined Shoal, or is down: ${joinRemedy}`);
  return [...unfinished, ...absent];
}

/** Says what Docker still runs or could run. Empty if Docker can be disabled. */
export function leftInDocker(status: Status): string[] {
  const unmoved = status.groups
    .filter(({ phase }) => phase === 'docker')
    .map(({ name }) => `group ${name} runs in Docker: run "shoal takeover move ${name}"`);
  // Its Engine may be locked or cut off, and still run stand-alone containers.
  const unexamined = status.nodes
    .filter(({ docker }) => docker === 'down')
    .map(({ hostname }) => {
      const remedy = `start or unlock its Engine, or remove it with "docker node rm ${hostname}"`;
      return `node ${hostname} is down in Docker, and may have containers that have not moved: ${remedy}`;
    });
  return [
    ...status.unknown,
    ...status.intruders.map(intruderText),
    ...unmoved,
    ...unexamined,
    ...looseEnds(status),
  ];
}
