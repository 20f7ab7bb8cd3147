/** Decides which nodes are upgraded or rebooted, in which order, and what forbids it. Pure. */
import { sha256Hex } from '#lib/sha256';
import { compareNatural } from '#lib/text/natural';
import { oldestRelease, refusesVersion } from '#model/levels/table';
import { isDockerVersion } from '#model/node/engine-version';
import { type RebootMark, rebootMarkOf } from '#model/node/reboot';
import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import { versionOf } from '#services/shared/service-spec/engine-version';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import type { Member, Package } from './types.ts';

/** A command that is repeated later than this reboots all nodes again. */
export const doneMsMax = 24 * 3_600_000;

export function nameOf({ ID, Description }: NodeJson): string {
  return Description.Hostname || ID;
}

export function isManager({ ManagerStatus }: NodeJson): boolean {
  return ManagerStatus !== undefined;
}

/** Also true for a manager that answers, but has been behind the leader for a minute. */
export function isMissing({ ManagerStatus }: NodeJson): boolean {
  return ManagerStatus !== undefined && ManagerStatus.Reachability !== 'reachable';
}

export function isCatchingUp({ ManagerStatus }: NodeJson): boolean {
  return ManagerStatus?.CatchingUp === true;
}

export function isUp(node: NodeJson): boolean {
  return node.Status.State === 'ready' && !isMissing(node);
}

export function runsShoal(node: NodeJson): boolean {
  return versionOf(node) !== '' && !isDockerVersion(versionOf(node));
}

export function markOf({ Spec }: NodeJson): RebootMark | undefined {
  return rebootMarkOf(Spec.Labels);
}

export function isOpen(node: NodeJson): boolean {
  return markOf(node)?.kind === 'open';
}

/** Followers come before the leader, so that there is only one election. */
function inOrder(members: readonly Member[], rankOf: (member: Member) => number): Member[] {
  const roleRank = ({ node: { ManagerStatus } }: Member): number =>
    ManagerStatus === undefined ? 2 : Number(ManagerStatus.Leader === true);
  return members.toSorted(
    (a, b) =>
      rankOf(a) - rankOf(b) ||
      roleRank(a) - roleRank(b) ||
      compareNatural(nameOf(a.node), nameOf(b.node)),
  );
}

/** Why the node must not restart now. `repaired` has the nodes that will be back by then. */
export function majorityProblem(
  nodes: readonly NodeJson[],
  node: NodeJson,
  repaired: readonly NodeJson[] = [],
): string | undefined {
  const managers = nodes.filter(isManager);
  const missing = managers.filter((one) => isMissing(one) && !repaired.some(isSameAs(one)));
  if (!managers.some(isSameAs(node)) || missing.some(isSameAs(node))) return undefined;
  // One or two managers never keep a majority, and the user has agreed to that.
  if (missing.length === 0 || managers.length - missing.length - 1 > managers.length / 2) {
    return undefined;
  }
  const names = missing.map(nameOf).join(', ');
  const why = missing.every(isCatchingUp)
    ? `the log does not reach ${names}`
    : `it does not reach ${names}`;
  return `the swarm would lose its majority without manager ${nameOf(node)}, because ${why}: bring that back first`;
}

export function isSameAs({ ID }: NodeJson): (other: NodeJson) => boolean {
  return (other) => other.ID === ID;
}

function majorityProblems(nodes: readonly NodeJson[], turns: readonly Member[]): string[] {
  const order = turns.map(({ node }) => node);
  return order.flatMap((node, at) => majorityProblem(nodes, node, order.slice(0, at)) ?? []);
}

export function majorityWarnings(nodes: readonly NodeJson[], turns: readonly Member[]): string[] {
  const count = nodes.filter(isManager).length;
  if (count > 2 || !turns.some(({ node }) => isManager(node))) return [];
  return [
    `With ${count === 1 ? 'one manager' : 'two managers'}, the swarm accepts no changes and ` +
      'replaces no tasks while a manager restarts.',
  ];
}

/** An address may lead to another machine, for example behind NAT. */
function identityProblem({ node, facts: { state, nodeId } }: Member): string | undefined {
  if (nodeId === node.ID || (nodeId === '' && state !== 'inactive' && !isUp(node)))
    return undefined;
  const found =
    state === ''
      ? 'whose shoald does not answer: start it, or repeat the command once the node is down'
      : `that is ${nodeId === '' ? 'not this node' : `node ${nodeId}`}`;
  return `node ${nameOf(node)}: ssh leads to a machine ${found}`;
}

export interface Turns {
  readonly turns: readonly Member[];
  readonly problems: readonly string[];
}

/** The version that the package's daemon reports. Packages between releases add a suffix. */
export function daemonVersionOf({ kind, version }: Package): string {
  return kind === 'deb' ? version.replace(/~.*/, '') : version;
}

function hasPackage({ node, facts }: Member, wanted: Package): boolean {
  const isInstalled =
    wanted.kind === 'tgz' || (facts.isConfigured && facts.packageVersion === wanted.version);
  const runs = isUp(node) && facts.state === 'active';
  return isInstalled && runs && versionOf(node) === daemonVersionOf(wanted);
}

function packageProblem({ node, facts }: Member, wanted: Package): string | undefined {
  const name = `node ${nameOf(node)}`;
  if (compareNatural(versionOf(node), daemonVersionOf(wanted)) > 0) {
    return `${name} runs ${versionOf(node)}, which is newer than the package's ${wanted.version}`;
  }
  if ((wanted.kind === 'deb') !== (facts.packageVersion !== '')) {
    const [has, needs] = wanted.kind === 'deb' ? ['was not', '.tgz of npm'] : ['was', '.deb'];
    return `Shoal on ${name} ${has} installed by apt: upgrade that node with a ${needs}`;
  }
  if (['all', facts.architecture].includes(wanted.architecture)) return undefined;
  return (
    `${name} is an ${facts.architecture} machine, and the package is for ${wanted.architecture}: ` +
    'name the nodes for each package'
  );
}

/** The names of the services whose primary runs on the node. */
export function primariesOn({ ID }: NodeJson, services: readonly ServiceJson[]): string[] {
  return services.filter((one) => one.PrimaryStatus?.NodeID === ID).map(({ Spec }) => Spec.Name);
}

/** A node that is refused already is not up, and may get the package at once. */
function skipProblems(nodes: readonly NodeJson[], wanted: Package): string[] {
  const version = daemonVersionOf(wanted);
  const older = nodes.filter((node) => refusesVersion(version, versionOf(node)) && isUp(node));
  if (older.length === 0) return [];
  return [
    `Shoal ${version} refuses the version of ${older.map(nameOf).join(', ')}: upgrade all nodes ` +
      `to ${oldestRelease} first`,
  ];
}

/**
 * Nodes that are not up come first: an earlier run may have left them so. The node of a primary is
 * the last of the managers or of the workers, so that a bad package fails elsewhere.
 */
export function planUpgrade(
  nodes: readonly NodeJson[],
  members: readonly Member[],
  wanted: Package,
  services: readonly ServiceJson[],
): Turns {
  const outdated = members.filter((member) => !hasPackage(member, wanted));
  const turns = inOrder(outdated, ({ node, facts }) => {
    if (!isUp(node) || facts.state !== 'active') return -1;
    return (isManager(node) ? 0 : 2) + Number(primariesOn(node, services).length > 0);
  });
  const own = turns.flatMap((one) => identityProblem(one) ?? packageProblem(one, wanted) ?? []);
  const ofSwarm = [...skipProblems(nodes, wanted), ...majorityProblems(nodes, turns).slice(0, 1)];
  return { turns, problems: [...own, ...ofSwarm] };
}

export interface RebootRequest {
  readonly ifRequired: boolean;
  /** That of the machine on which the command runs. */
  readonly localBootId: string;
  readonly batch: string;
  readonly nowMs: number;
}

/** Only a command for the same nodes continues an earlier one. */
export function batchOf(selected: readonly NodeJson[]): string {
  const ids = selected.map(({ ID }) => ID).sort();
  return sha256Hex(ids.join()).slice(0, 8);
}

/** One node has this batch in its label while the command removes the labels of the others. */
export function endedBatch(batch: string): string {
  return `${batch}-ended`;
}

function isDoneIn(batch: string, node: NodeJson, nowMs: number): boolean {
  const mark = markOf(node);
  return mark?.kind === 'done' && mark.batch === batch && Math.abs(nowMs - mark.atMs) < doneMsMax;
}

function isDue({ node, facts }: Member, all: readonly Member[], request: RebootRequest): boolean {
  const { ifRequired, batch, nowMs } = request;
  if (isOpen(node) || facts.needsReboot) return true;
  const hasEnded = all.some((one) => isDoneIn(endedBatch(batch), one.node, nowMs));
  return !ifRequired && !hasEnded && !isDoneIn(batch, node, nowMs);
}

/** Only one node is away at a time, also if two commands run. */
export function otherRebootProblem(nodes: readonly NodeJson[], own: NodeJson): string | undefined {
  const other = isOpen(own) ? undefined : nodes.find((node) => isOpen(node) && node.ID !== own.ID);
  if (other === undefined) return undefined;
  const name = nameOf(other);
  return (
    `the reboot of node ${name} has not ended: finish it with "shoal node reboot ${name}", or ` +
    `give it up with "shoal node update --label-rm shoal.reboot ${name}"`
  );
}

function absenceProblem({ node, facts }: Member): string | undefined {
  if (isOpen(node) || (isUp(node) && facts.state === 'active')) return undefined;
  return `node ${nameOf(node)} is not ready: repair it first, or name only the other nodes`;
}

/**
 * An unfinished reboot comes first. The local machine comes last, because it ends the command. The
 * nodes of primaries come just before it, so that each primary changes as rarely as possible.
 */
export function planReboot(
  nodes: readonly NodeJson[],
  members: readonly Member[],
  request: RebootRequest,
  services: readonly ServiceJson[],
): Turns {
  const due = members.filter((member) => isDue(member, members, request));
  const turns = inOrder(due, ({ node, facts }) => {
    if (isOpen(node)) return -1;
    return facts.bootId === request.localBootId
      ? 2
      : Number(primariesOn(node, services).length > 0);
  });
  const others = nodes.filter((node) => !turns.some((turn) => turn.node.ID === node.ID));
  const fresh = turns.filter(({ node }) => !isOpen(node));
  const problems = [
    // A machine in the middle of its reboot may have no daemon yet.
    ...turns.flatMap((one) =>
      isOpen(one.node) && one.facts.nodeId === ''
        ? []
        : (identityProblem(one) ?? absenceProblem(one) ?? []),
    ),
    ...fresh.slice(0, 1).flatMap(({ node }) => otherRebootProblem(others, node) ?? []),
    ...majorityProblems(nodes, turns).slice(0, 1),
  ];
  return { turns, problems };
}

/** The number of ready tasks of each service and whether it has a primary, by its id. */
export type Counts = ReadonlyMap<string, { readonly tasks: number; readonly hasPrimary: boolean }>;

/** Stands for an unknown count: the service must have all that it should. */
export const fullCount = { tasks: Number.POSITIVE_INFINITY, hasPrimary: true } as const;

export function readyCount(status: ServiceJson['ServiceStatus']): number {
  return (status?.RunningTasks ?? 0) - (status?.UnreadyTasks ?? 0);
}

export function runningCounts(services: readonly ServiceJson[]): Counts {
  return new Map(
    services.map(({ ID, ServiceStatus, PrimaryStatus }) => [
      ID,
      { tasks: readyCount(ServiceStatus), hasPrimary: PrimaryStatus?.TaskID !== undefined },
    ]),
  );
}

/** Describes each service that lacks tasks or a primary, unless it did so `before`. */
export function shortages(services: readonly ServiceJson[], before?: Counts): string[] {
  return services.flatMap((service) => {
    const { Spec, ServiceStatus, PrimaryStatus } = service;
    const { RunningTasks = 0, DesiredTasks = 0, FinishedTasks = 0 } = ServiceStatus ?? {};
    const earlier = before === undefined ? fullCount : before.get(service.ID);
    if (isJob(service) || earlier === undefined) return [];
    if (readyCount(ServiceStatus) < Math.min(DesiredTasks - FinishedTasks, earlier.tasks)) {
      const unready = ServiceStatus?.UnreadyTasks
        ? `, ${ServiceStatus.UnreadyTasks} not ready`
        : '';
      return `service ${Spec.Name} runs ${RunningTasks} of ${DesiredTasks} tasks${unready}`;
    }
    const isVacant = PrimaryStatus !== undefined && !PrimaryStatus.TaskID && DesiredTasks > 0;
    return isVacant && earlier.hasPrimary ? `service ${Spec.Name} has no primary` : [];
  });
}
