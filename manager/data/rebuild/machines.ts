/** Decides which new machine replaces which former node, and gives it that node's place. */
import { ShoalError, unlessInvalid } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { serviceName } from '#manager/data/backups/configured';
import { isReady } from '#manager/data/volumes/nodes';
import type { WriteTx } from '#manager/state/store/types';
import { parseConstraint } from '#model/base/constraint';
import { deepEqual } from '#model/base/equal';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf, isDown } from '#model/node/basics';
import { isRebooting, upkeepLabels } from '#model/node/reboot';
import { ownMachine } from '#model/rebuild/record';
import { settings } from '#model/settings/table';
import {
  Annotations,
  FormerNode,
  type Node,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  type Rebuild,
  type TaskSpec,
} from '#proto/gen/swarm';
import { withClusterLabels, withTaskSpecs } from './prepare.ts';
import { withSurplus } from './surplus.ts';

/** Shorter texts are more often the beginning of a host name than of an id. */
const idPrefixLengthMin = 4;

export function formerNodeOf(node: Node): FormerNode {
  const labels = Object.entries(node.spec?.annotations?.labels ?? {});
  return FormerNode.create({
    id: node.id,
    hostname: hostnameOf(node),
    address: node.status?.addr ?? '',
    isManager: node.spec?.desiredRole === NodeRole.MANAGER,
    labels: Object.fromEntries(labels.filter(([name]) => !upkeepLabels.includes(name))),
    wasDown: isDown(node),
  });
}

/** A machine that had joined again has left an entry with its name, which was down. */
function findFormer(nodes: readonly FormerNode[], name: string): FormerNode {
  const called = nodes.filter(
    ({ id, hostname }) =>
      hostname === name || (name.length >= idPrefixLengthMin && id.startsWith(name)),
  );
  const live = called.filter(({ wasDown }) => !wasDown);
  const [first, second] = live.length > 0 ? live : called;
  if (first !== undefined && second === undefined) return first;
  const message =
    first === undefined
      ? `the backup has no node ${printable(name, 80)}: its nodes are ${nodes.map(({ hostname }) => hostname).join(', ')}`
      : `the backup has several nodes ${name}: write one of ${called.map(({ id }) => id).join(', ')}`;
  throw new ShoalError('invalid_argument', message);
}

/** Notes the machines that the user has named, by the names of former nodes. */
export function withMachines(
  rebuild: Rebuild,
  machines: Readonly<Record<string, string>>,
): Rebuild {
  const wanted = new Map<string, string>();
  for (const [name, machine] of Object.entries(machines)) {
    const { id, hostname, successorId, machine: before } = findFormer(rebuild.nodes, name);
    const other = wanted.get(id) ?? (successorId === '' ? machine : before);
    if (other !== machine) {
      const message = `${other} replaces node ${hostname} already, so ${printable(machine, 200)} cannot: if that machine has failed, remove it with "shoal node rm --force"`;
      throw new ShoalError('invalid_argument', message);
    }
    wanted.set(id, machine);
  }
  const nodes = rebuild.nodes.map((one) => ({
    ...one,
    machine: wanted.get(one.id) ?? one.machine,
  }));
  return withSurplus({ ...rebuild, nodes });
}

/** Throws if the user names a machine that the plan lacks. It could get no volumes any more. */
export function refuseLateMachines(
  { nodes }: Rebuild,
  machines: Readonly<Record<string, string>>,
): void {
  for (const [name, machine] of Object.entries(machines)) {
    const former = findFormer(nodes, name);
    if (former.machine === machine) continue;
    throw new ShoalError(
      'failed_precondition',
      `the tasks have started, so it is too late for ${printable(machine, 200)} to replace node ${former.hostname}: ` +
        'repeat the command without that, or start over after "shoal swarm leave --force" and the removal of the restored volumes',
    );
  }
}

/**
 * Gives the machine that restores the state a former node, unless the user has: its namesake, or
 * else a manager. In a rehearsal it replaces all nodes that have no machine.
 */
export function withOwnMachine(rebuild: Rebuild, ownHostname: string): Rebuild {
  const open = rebuild.nodes.filter(({ machine }) => machine === '');
  const live = open.filter(({ wasDown }) => !wasDown);
  const preferred = [
    ...live.filter(({ hostname }) => hostname === ownHostname),
    ...live.filter(({ hostname }) => hostname === rebuild.state?.hostname),
    ...live.filter(({ isManager }) => isManager),
    ...live,
  ];
  const isNamed = rebuild.nodes.some(({ machine }) => machine === ownMachine);
  const chosen = rebuild.isRehearsal ? open : preferred.slice(0, isNamed ? 0 : 1);
  const nodes = rebuild.nodes.map((node) =>
    chosen.includes(node) ? { ...node, machine: ownMachine } : node,
  );
  return withSurplus({ ...rebuild, nodes });
}

/** A node that has survived, and has found this manager, may be its own successor. */
function requireSuccessor(tx: WriteTx, rebuild: Rebuild, former: FormerNode, id: string): Node {
  const node = tx.node.get(id);
  const refuse = (why: string): ShoalError => {
    const what = `${printable(former.machine, 200)} cannot replace node ${former.hostname}`;
    return new ShoalError('failed_precondition', `${what}: ${why}`);
  };
  const isFormer = rebuild.nodes.some((one) => one.id === id);
  if (node === undefined || (isFormer && !isReady(node))) {
    const advice =
      isFormer && !rebuild.isRehearsal
        ? 'if it has survived the loss, run "shoal swarm leave --force" there, which keeps its volumes'
        : 'choose a machine that is in none';
    throw refuse(`it is a member of another swarm; ${advice}`);
  }
  if (!isReady(node)) throw refuse('it is not ready');
  if (!runsShoald(node)) throw refuse('it does not run Shoal');
  return node;
}

/** A drained or paused node stays so only if each former node has a machine of its own. */
function inherit(
  tx: WriteTx,
  node: Node,
  formers: readonly FormerNode[],
  isOneForOne: boolean,
): void {
  const spec = node.spec ?? NodeSpec.create();
  const labels = Object.assign({}, ...formers.map((one) => one.labels), spec.annotations?.labels);
  const former = isOneForOne ? tx.node.get(formers[0]?.id ?? '') : undefined;
  tx.update('node', {
    ...node,
    spec: {
      ...spec,
      annotations: Annotations.create({ ...spec.annotations, labels }),
      desiredRole: formers.some(({ isManager }) => isManager) ? NodeRole.MANAGER : spec.desiredRole,
      availability:
        former?.spec && !isRebooting(former)
          ? former.spec.availability
          : NodeSpecAvailability.ACTIVE,
    },
  });
}

type Pair = readonly [former: FormerNode, successor: Node];

/** The constraint with the successor in place of the former node that it names, if it names one. */
function forSuccessor(text: string, pairs: readonly Pair[]): string {
  const constraint = unlessInvalid(() => parseConstraint(text));
  if (constraint === undefined) return text;
  const { key, equal, value } = constraint;
  for (const [former, node] of pairs) {
    const names: Record<string, readonly [string, string]> = {
      'node.id': [former.id, node.id],
      'node.hostname': [former.hostname, hostnameOf(node)],
      'node.ip': [former.address, node.status?.addr ?? ''],
    };
    const [before, after] = names[key.toLowerCase()] ?? [];
    if (before?.toLowerCase() !== value.toLowerCase()) continue;
    return after === before ? text : `${key}${equal ? '==' : '!='}${after}`;
  }
  return text;
}

/** Changes the specs in place, because an update would run jobs again. Returns notes for the user. */
function moveConstraints(tx: WriteTx, pairs: readonly Pair[]): string[] {
  const moved = (spec: TaskSpec): TaskSpec => {
    const { placement } = spec;
    const constraints = placement?.constraints.map((text) => forSuccessor(text, pairs)) ?? [];
    return { ...spec, placement: placement && { ...placement, constraints } };
  };
  return tx.service.all().flatMap((service) => {
    const next = withTaskSpecs(service, moved);
    if (deepEqual(next, service)) return [];
    tx.update('service', next);
    for (const task of tx.task.where('service', service.id))
      tx.update('task', { ...task, spec: task.spec && moved(task.spec) });
    return (service.spec?.task?.placement?.constraints ?? []).flatMap((before) => {
      const after = forSuccessor(before, pairs);
      if (after === before) return [];
      return `Service ${serviceName(service)} now has the constraint ${after} in place of ${before}: change that in its stack file, too.`;
    });
  });
}

function moveEdgeConstraint(tx: WriteTx, pairs: readonly Pair[]): void {
  const { name } = settings.edgeConstraint;
  for (const cluster of tx.cluster.all()) {
    const labels = cluster.spec?.annotations?.labels ?? {};
    const texts = labels[name]?.split(',').map((text) => forSuccessor(text, pairs));
    if (texts === undefined) continue;
    tx.update('cluster', withClusterLabels(cluster, { ...labels, [name]: texts.join() }));
  }
}

function platformNotes(tx: WriteTx, pairs: readonly Pair[]): string[] {
  return pairs.flatMap(([{ id, hostname }, node]) => {
    const [before, after] = [tx.node.get(id), node].map((one) => one?.description?.platform);
    if (!before || before.architecture === after?.architecture) return [];
    return `Node ${hostnameOf(node)} has the architecture ${after?.architecture}, and ${hostname} had ${before.architecture}: build your images for it.`;
  });
}

/** `nodeIds` has the ids of the machines that have joined. Earlier replacements stay as they are. */
export function replaceNodes(
  tx: WriteTx,
  rebuild: Rebuild,
  nodeIds: Readonly<Record<string, string>>,
): Rebuild {
  const joined = new Map(Object.entries(nodeIds));
  const pairs = rebuild.nodes.flatMap((former): Pair[] => {
    const id = joined.get(former.machine);
    if (id === undefined || former.successorId !== '') return [];
    return [[former, requireSuccessor(tx, rebuild, former, id)]];
  });
  const nodes = rebuild.nodes.map((former) => {
    const [, node] = pairs.find(([{ id }]) => id === former.id) ?? [];
    return node ? { ...former, successorId: node.id } : former;
  });
  const live = nodes.filter(({ wasDown }) => !wasDown).map(({ successorId }) => successorId);
  const isOneForOne = !live.includes('') && new Set(live).size === live.length;
  for (const [node, own] of Map.groupBy(pairs, ([, successor]) => successor)) {
    const formers = own.map(([former]) => former);
    inherit(tx, node, formers, isOneForOne);
  }
  moveEdgeConstraint(tx, pairs);
  const notes = [...rebuild.notes, ...moveConstraints(tx, pairs), ...platformNotes(tx, pairs)];
  return { ...rebuild, nodes, notes };
}
