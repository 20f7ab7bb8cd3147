/** Asks the scheduler's filters whether Shoal would start the tasks that run in Docker. */
import { describeNode, withVolumePlugins } from '#agent/description/node-description';
import type { ReadTx } from '#manager/state/store/types';
import { placementCheck } from '#manager/tasks/orchestrator/placement';
import { pluginFilter } from '#manager/tasks/scheduler/filters/plugin';
import { NodeInfo } from '#manager/tasks/scheduler/node-info';
import { Pipeline } from '#manager/tasks/scheduler/pipeline';
import { isActive, isRunning } from '#model/base/task-state';
import { logDrivers } from '#model/logging/log-driver';
import { attachmentsOf } from '#model/network/network';
import { hostnameOf, isDown } from '#model/node/basics';
import { sentenceOf } from '#model/reasons/sentences';
import { isGlobal } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import {
  NetworkAttachment,
  Node,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  type Service,
  Task,
} from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks, differs, subjectOf } from '#services/daemon/takeover/findings';
import { isLinux } from './nodes.ts';
import type { Replica } from './replicas.ts';

/** Returns Docker's node as the scheduler will see it once its shoald has joined. */
function onceJoined(node: Node): NodeInfo {
  const { hostname = '', platform, resources, engine } = node.description ?? {};
  const { architecture: machine = '', os = '' } = platform ?? {};
  const described = describeNode(
    { hostname, machine, os, processors: 0, memoryBytes: 0 },
    { version: '', labels: engine?.labels ?? {} },
    { canEncrypt: true, hasMacvlan: true },
  );
  const state = isDown(node) ? NodeStatusState.DOWN : NodeStatusState.READY;
  const status = NodeStatus.create({ state, addr: node.status?.addr ?? '' });
  const plugins = (engine?.plugins ?? []).filter(({ type }) => type === 'Volume');
  const drivers = plugins.map(({ name }) => name).filter((name) => name !== 'local');
  const description = { ...withVolumePlugins(described, drivers), resources };
  return new NodeInfo({ ...node, status, description });
}

/** By id. */
export type JoinedNodes = ReadonlyMap<string, NodeInfo>;

export function joinedNodes(nodes: readonly Node[]): JoinedNodes {
  return new Map(nodes.filter(isLinux).map((node) => [node.id, onceJoined(node)]));
}

const anyNode = onceJoined(Node.create());

function taskOf({ id, spec, endpoint }: Service, view: ReadTx): Task {
  const networks = attachmentsOf(spec?.task, spec).map(({ target }) =>
    NetworkAttachment.create({ network: view.network.get(target) }),
  );
  const logDriver = spec?.task?.logDriver ?? view.cluster.all()[0]?.spec?.taskDefaults?.logDriver;
  const serviceAnnotations = spec?.annotations;
  const parts = { spec: spec?.task, serviceAnnotations, endpoint, networks, logDriver };
  return Task.create({ id, serviceId: id, ...parts });
}

/** The findings of networks cover their drivers, and a node keeps its volume plugins. */
export function pluginFindings(service: Service, view: ReadTx): Finding[] {
  const { logDriver } = taskOf(service, view);
  const lacking = pluginFilter(Task.create({ logDriver }))?.lacks(anyNode);
  if (lacking === undefined) return [];
  const remedy = `Choose another with \`docker service update --log-driver\`: ${logDrivers.join(', ')}`;
  return [blocks(subjectOf('service', service), `Shoal has no ${lacking}`, remedy)];
}

function runningTaskOf({ slot }: Replica): Task | undefined {
  return slot.tasks.findLast((task) => isActive(task.desiredState) && isRunning(task));
}

interface Placing {
  readonly service: Service;
  readonly task: Task;
  readonly pipeline: Pipeline;
  readonly nodes: JoinedNodes;
}

/** For a replica that can run on one node only: that of its data, or its own in a global service. */
function* tiedFindings(placing: Placing, replica: Replica): Generator<Finding> {
  const { service, task, pipeline, nodes } = placing;
  const running = runningTaskOf(replica);
  const [place] = replica.volumes.places;
  // A global service has no task on a node that it has left.
  const info = nodes.get((isGlobal(service) ? running?.nodeId : place?.nodeId) ?? '');
  const reason = info && pipeline.awaited(info, task);
  if (info === undefined || reason === undefined) return;
  const subject = subjectOf('service', service);
  const node = `the node ${hostnameOf(info.node)}, ${reason}`;
  const remedy = 'Make that node ready and active (`docker node ls`), or remove it from the swarm';
  const problem = isGlobal(service)
    ? `Shoal would start no task on ${node}`
    : `Shoal would wait for its volume on ${node}`;
  yield blocks(subject, problem, remedy);
}

/** For replicas that run in Docker and may start on any node. */
function* looseFindings(placing: Placing): Generator<Finding> {
  const { service, pipeline, nodes } = placing;
  if ([...nodes.values()].some((info) => pipeline.passes(info))) return;
  const problem = `Shoal would not start its tasks again: ${sentenceOf(pipeline.explain())}`;
  const remedy = 'Make a suitable node active, or change the placement';
  yield blocks(subjectOf('service', service), problem, remedy);
}

/** Docker's global jobs leave out the nodes that joined, or were away, while they ran. */
function* lateNodeFindings(placing: Placing, replicas: readonly Replica[]): Generator<Finding> {
  const { service, nodes } = placing;
  const tried = new Set(replicas.map(({ slot }) => slot.key.nodeId));
  const fits = placementCheck(service.spec?.task?.placement);
  const isLate = ({ id, node }: NodeInfo): boolean =>
    !tried.has(id) && node.spec?.availability === NodeSpecAvailability.ACTIVE && fits(node);
  if (![...nodes.values()].some(isLate)) return;
  const problem = 'Shoal runs this job on the nodes where it has not run yet';
  yield differs(subjectOf('service', service), problem, 'Remove the job unless you want that');
}

/** Leaves out what keeps tasks pending in Docker as well. */
export function* placementFindings(
  service: Service,
  replicas: readonly Replica[],
  view: ReadTx,
  nodes: JoinedNodes,
): Generator<Finding> {
  const task = taskOf(service, view);
  const placing = { service, task, pipeline: new Pipeline(task), nodes };
  if (isJob(service.spec)) {
    if (isGlobal(service)) yield* lateNodeFindings(placing, replicas);
    return;
  }
  const live = replicas.filter(({ ended }) => ended.length === 0);
  for (const replica of live) yield* tiedFindings(placing, replica);
  if (isGlobal(service)) return;
  const isLoose = (replica: Replica): boolean =>
    replica.volumes.places.length === 0 && runningTaskOf(replica) !== undefined;
  if (live.some(isLoose)) yield* looseFindings(placing);
}
