/**
 * The conditions that a node must meet for a task. The scheduler's filters decide; this adds the
 * words and the remedies. Filters that test several things are split, so that none hides another.
 */

import { constraintFilter } from '#manager/tasks/scheduler/filters/constraint';
import type { Filter } from '#manager/tasks/scheduler/filters/filter';
import { aliveFilter } from '#manager/tasks/scheduler/filters/ready';
import { hostPortsOf, type NodeInfo } from '#manager/tasks/scheduler/node-info';
import { type FilterName, filterMakers } from '#manager/tasks/scheduler/pipeline';
import { awaitedVolume } from '#manager/tasks/scheduler/volumes/volume-plan';
import { stackLabel } from '#model/access/roles';
import {
  actualValue,
  type Constraint,
  constraintMistake,
  parseConstraint,
  unmetConstraint,
} from '#model/base/constraint';
import { normalizeArchitecture } from '#model/base/platform';
import { isRunning, isWanted } from '#model/base/task-state';
import { whyPathsAreClosed } from '#model/network/public-traffic';
import { refusalOf } from '#model/node/conditions';
import { isRebooting } from '#model/node/reboot';
import { hasPrimaryCheck } from '#model/probes/primary';
import { runtimeOf } from '#model/service/runtimes';
import { hostAdvice } from '#model/userns/obstacles';
import { hasLocalData } from '#model/volumes/folders';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { Annotations, type Node, NodeSpec, Placement, type Task, TaskSpec } from '#proto/gen/swarm';
import { type Hint, hint, nodeName, type Scope, updateHint } from './finding.ts';
import type { Condition } from './refusals.ts';
import { resourceConditions } from './resources.ts';

type Words = Omit<Condition, 'name' | 'filter'> & { readonly filter?: Filter | undefined };
type Describe = (scope: Scope, task: Task, filter: Filter) => readonly Words[];

/** For something that a node has or lacks, and that no command of the swarm provides. */
function feature(reason: string, remedy: string): Describe {
  return (scope) => [{ reason, hints: ({ node }) => [hint(`${remedy} ${nodeName(scope, node)}`)] }];
}

const descriptions: Readonly<Record<FilterName, Describe>> = {
  availability,
  condition: nodeCondition,
  resources: resourceConditions,
  plugin: feature('needs a driver', 'Choose another driver, or install this one on'),
  networks: feature("needs the swarm's networks", 'Run a current shoald on'),
  routes: feature('has routes', 'Run a current shoald on'),
  encryption: feature('needs encrypted networks', 'Install WireGuard and wireguard-tools on'),
  'public-paths': publicPaths,
  macvlan: feature('needs macvlan networks', 'Load the kernel module macvlan on'),
  'image-mounts': feature('needs mounts of type image', 'Run a current shoald on'),
  swap: feature('has swap settings', 'Run a current shoald on'),
  'one-off': feature('runs for a connected user', 'Run a current shoald on'),
  copy: feature('belongs to a copy of a stack', 'Run a current shoald on'),
  constraint: (scope, task) =>
    [...new Set(task.spec?.placement?.constraints)].map((text) => constraint(scope, task, text)),
  'host-access': feature('needs privileges, devices or host namespaces', 'Run a current shoald on'),
  gpus: feature(
    'needs GPUs',
    "Add the cards and their vendor's container toolkit, which writes their CDI specs, on",
  ),
  'secret-env': feature('has secrets as variables', 'Run a current shoald on'),
  'carried-files': feature('has carried paths', 'Run a current shoald on'),
  'http-check': feature('has an HTTP health check', 'Run a current shoald on'),
  'primary-check': feature('has a primary check', 'Run a current shoald on'),
  'ready-check': feature('has a ready check', 'Run a current shoald on'),
  signatures: feature('has an image that needs a signature', 'Run a current shoald on'),
  platform,
  runtime,
  userns,
  'host-port': hostPort,
  'max-replicas': maxReplicas,
};

export function conditionsOf(scope: Scope, task: Task): readonly Condition[] {
  return (Object.keys(filterMakers) as FilterName[]).flatMap((name) => {
    const filter = filterMakers[name](task);
    if (filter === undefined) return [];
    const parts = descriptions[name](scope, task, filter);
    return parts.map((words) => ({ ...words, name, filter: words.filter ?? filter }));
  });
}

function availability(scope: Scope, _task: Task, filter: Filter): Words[] {
  const hints = (info: NodeInfo): Hint[] => {
    const name = nodeName(scope, info.node);
    if (isUp(info) && isRebooting(info.node))
      return [hint(`Wait until "shoal node reboot" has finished with ${name}`)];
    return isUp(info)
      ? [hint(`Let ${name} take tasks`, 'node', 'update', '--availability', 'active', name)]
      : [hint(`Bring ${name} back: it is ${filter.lacks(info)}; check the machine and its shoald`)];
  };
  const isUp = (info: NodeInfo): boolean => aliveFilter.lacks(info) === undefined;
  const nearness = (info: NodeInfo): number => Number(isUp(info));
  return [{ reason: 'needs a node that is ready and active', hints, nearness }];
}

function nodeCondition(scope: Scope): Words[] {
  const hints = ({ node }: NodeInfo): Hint[] => [
    hint(`Repair ${nodeName(scope, node)}: ${refusalOf(node)?.message}`),
  ];
  return [{ reason: 'needs a node that takes new tasks', hints }];
}

function publicPaths(scope: Scope): Words[] {
  const hints = ({ node }: NodeInfo): Hint[] => [
    hint(`Node ${nodeName(scope, node)} ${whyPathsAreClosed(node)}`),
  ];
  return [{ reason: 'needs WireGuard to reach other nodes over public addresses', hints }];
}

function constraint(scope: Scope, task: Task, text: string): Words {
  const parsed = parseConstraint(text);
  const placement = Placement.create({ constraints: [text] });
  const label = /^node\.labels\.(.+)$/i.exec(parsed.key)?.[1];
  const rival = task.spec?.placement?.constraints.find((other) =>
    contradict(parsed, parseConstraint(other)),
  );
  const mistake = rival === undefined ? constraintMistake(parsed) : `it contradicts ${rival}`;
  const drop = `Drop the constraint${mistake === undefined ? '' : ` (${mistake})`}`;
  const relabel = (node: Node): Hint[] => {
    if (label === undefined || rival !== undefined) return [];
    if (wouldEvict(scope, node, label, parsed.equal ? parsed.value : '')) return [];
    const name = nodeName(scope, node);
    const flags = parsed.equal
      ? ['--label-add', `${label}=${parsed.value}`]
      : ['--label-rm', label];
    return [hint(`Change the labels of ${name}`, 'node', 'update', ...flags, name)];
  };
  return {
    filter: constraintFilter({ ...task, spec: TaskSpec.create({ placement }) }),
    reason: `needs ${text}`,
    detail: ({ node }) => {
      const value = actualValue(parsed.key, node);
      return value ? `is ${value}` : 'not set';
    },
    // Other services may rely on the value that a node has.
    nearness: ({ node }) => Number(actualValue(parsed.key, node) === ''),
    hints: ({ node }) => [...relabel(node), updateHint(scope, drop, '--constraint-rm', text)],
  };
}

/** Whether a task of another service would have to leave the node if the label had this value. */
function wouldEvict({ view, service }: Scope, node: Node, label: string, value: string): boolean {
  const labels = { ...node.spec?.annotations?.labels, [label]: value };
  const spec = NodeSpec.create({ ...node.spec, annotations: Annotations.create({ labels }) });
  return view.task
    .where('node', node.id)
    .filter((task) => isWanted(task) && task.serviceId !== service.id)
    .some((task) => unmetConstraint(task.spec?.placement?.constraints ?? [], { ...node, spec }));
}

/** People write two values for one key and mean "or". Only subnets can overlap. */
function contradict(a: Constraint, b: Constraint): boolean {
  if (a.key !== b.key) return false;
  if (a.value.toLowerCase() === b.value.toLowerCase()) return a.equal !== b.equal;
  return a.equal && b.equal && a.key.toLowerCase() !== 'node.ip';
}

function platform(_scope: Scope, task: Task, filter: Filter): Words[] {
  const names = (task.spec?.placement?.platforms ?? []).map(
    ({ os, architecture }) => `${os}/${normalizeArchitecture(architecture)}`,
  );
  const hints = (info: NodeInfo): Hint[] => [
    hint(`Use an image that is built for ${filter.lacks(info)}`),
  ];
  return [{ reason: `needs the platform ${[...new Set(names)].join(' or ')}`, hints }];
}

function runtime(scope: Scope, task: Task, filter: Filter): Words[] {
  const name = runtimeOf(task.spec);
  const hints = (info: NodeInfo): Hint[] => [
    hint(`On ${nodeName(scope, info.node)}: ${filter.lacks(info)}`),
  ];
  return [{ reason: name === '' ? 'needs WebAssembly' : `needs the runtime ${name}`, hints }];
}

function userns(scope: Scope, _task: Task, filter: Filter): Words[] {
  const hints = (info: NodeInfo): Hint[] => [
    hint(`On ${nodeName(scope, info.node)}: ${filter.lacks(info)}`),
    hint(`Or, for the user namespace, ${hostAdvice}`),
  ];
  return [{ reason: 'needs its own user namespace', hints }];
}

function hostPort(scope: Scope, task: Task, filter: Filter): Words[] {
  const holderOn = (info: NodeInfo): Task | undefined => {
    const port = hostPortsOf(task).find((one) => info.usesHostPort(one)) ?? '';
    return [...info.tasks()].find((other) => hostPortsOf(other).includes(port));
  };
  return [
    {
      reason: 'needs its host-mode ports',
      detail: (info) => `${filter.lacks(info)} is used by ${holderText(holderOn(info), task)}`,
      nearness: (info) => Number(runsPredecessor(info, task)),
      hints: (info) =>
        runsPredecessor(info, task)
          ? [stopFirstHint(scope)]
          : [hint('Choose another port, or publish it in ingress mode')],
    },
  ];
}

/** The user may be limited to the task's stack, so services of other stacks are not named. */
function holderText(holder: Task | undefined, task: Task): string {
  const stack = task.serviceAnnotations?.labels[stackLabel];
  const { name, labels } = holder?.serviceAnnotations ?? {};
  return stack === undefined || labels?.[stackLabel] === stack
    ? `service ${name}`
    : 'a service outside the stack';
}

function maxReplicas(scope: Scope, task: Task): Words[] {
  const max = task.spec?.placement?.maxReplicas ?? 0;
  // Volumes would tie two members of a database to one machine for good.
  const isMember = hasPrimaryCheck(task.spec) || nodeBoundSources(task.spec).length > 0;
  const raise = hint('If more replicas may fail with one machine, raise --replicas-max-per-node');
  const share = updateHint(
    scope,
    'Let replicas share a node until each is back at its data, then set the limit back',
    ...['--replicas-max-per-node', String(max + 1)],
  );
  // As when replicas have swapped nodes before their mount came back.
  const isTakenByReplicaWithoutData = (info: NodeInfo): boolean =>
    awaitedVolume(task) !== undefined &&
    [...info.tasks()].some(
      (other) =>
        other.serviceId === task.serviceId &&
        other.slot !== task.slot &&
        !hasLocalData(other, scope.service.spec),
    );
  return [
    {
      reason: `allows ${max} ${max === 1 ? 'replica' : 'replicas'} per node`,
      detail: (info) => `has ${info.activeOf(task.serviceId)}`,
      nearness: (info) => Number(runsPredecessor(info, task)),
      hints: (info) => [
        ...(runsPredecessor(info, task) ? [stopFirstHint(scope)] : []),
        ...(isTakenByReplicaWithoutData(info) ? [share] : isMember ? [] : [raise]),
      ],
    },
  ];
}

/** In a start-first update, the old task keeps what the new one waits for. */
function runsPredecessor(info: NodeInfo, { serviceId, slot, replacement }: Task): boolean {
  if (replacement !== undefined) return false;
  return [...info.tasks()].some((other) => other.serviceId === serviceId && other.slot === slot);
}

/** It has a command only if another replica serves in the meantime. */
export function stopFirstHint(
  scope: Scope,
  flags: readonly string[] = ['--update-order', 'stop-first'],
): Hint {
  const tasks = scope.view.task.where('service', scope.service.id);
  return tasks.filter(isWanted).filter(isRunning).length === 1
    ? hint(`If the service may be down during each update, update it with ${flags.join(' ')}`)
    : updateHint(scope, 'Stop each old task first, so updates run with fewer replicas', ...flags);
}
