/** `docker node update` and `docker node rm`, repeated until they have had their effect. */
import type { Random } from '#lib/random';
import {
  Annotations,
  NodeRole,
  type NodeSpec,
  NodeSpecAvailability,
  type Task,
  TaskState,
  UpdateNodeRequest,
} from '#proto/gen/swarm';
import type { Outcome, SimCluster } from '../../cluster.ts';
import type { SimHost } from '../../host.ts';
import { drainLabel, isDrainedCarefully, isKeptByVolumes } from '../ledger/operations.ts';
import { taskIdOf } from '../services.ts';
import { endedByItself, isWanted, taskLog } from '../task-log.ts';
import { taskContainersOf } from './host-facts.ts';
import { insist } from './patience.ts';

export interface Target {
  readonly nodeId: string;
  /** For the story. */
  readonly name: string;
}

const changes = {
  drain: { availability: NodeSpecAvailability.DRAIN },
  /** `shoal node drain`, which also sets the label that moves the node's volumes. */
  empty: { availability: NodeSpecAvailability.DRAIN },
  /** `shoal node drain --keep-volumes`. */
  keep: { availability: NodeSpecAvailability.DRAIN },
  pause: { availability: NodeSpecAvailability.PAUSE },
  activate: { availability: NodeSpecAvailability.ACTIVE },
  promote: { desiredRole: NodeRole.MANAGER },
  demote: { desiredRole: NodeRole.WORKER },
} satisfies Record<string, Partial<NodeSpec>>;

export type NodeVerb = keyof typeof changes;

const drainLabels: Partial<Record<NodeVerb, string>> = { empty: 'move', keep: 'keep' };

export function updateNode(
  cluster: SimCluster,
  random: Random,
  verb: NodeVerb,
  { nodeId, name }: Target,
): Promise<Outcome<unknown>> {
  return cluster.control(random, `${verb} ${name}`, async (control) => {
    const { node } = await control.getNode({ nodeId });
    const { annotations: stored = Annotations.create() } = node?.spec ?? {};
    const volumes = drainLabels[verb];
    const labels = { ...stored.labels, ...(volumes && { [drainLabel]: volumes }) };
    const annotations = { ...stored, labels };
    const spec = node?.spec && { ...node.spec, annotations, ...changes[verb] };
    const nodeVersion = node?.meta?.version;
    await control.updateNode(UpdateNodeRequest.create({ nodeId, nodeVersion, spec }));
  });
}

/** Returns false if the managers refuse the change. A late duplicate fails on its version. */
export async function changeNode(
  cluster: SimCluster,
  random: Random,
  verb: NodeVerb,
  target: Target,
): Promise<boolean> {
  let isRefused = false;
  const problem = (): string | undefined => {
    const spec = cluster.view.node.get(target.nodeId)?.spec;
    const lacks = ([key, value]: [string, unknown]): boolean =>
      spec !== undefined && Reflect.get(spec, key) !== value;
    const isOpen = !isRefused && Object.entries(changes[verb]).some(lacks);
    return isOpen ? `${verb} ${target.name}` : undefined;
  };
  await insist(cluster, 'a node can be updated', problem, async () => {
    const { error } = await updateNode(cluster, random, verb, target);
    isRefused = verb === 'demote' && error?.code === 'failed_precondition';
  });
  if (isRefused) cluster.count('demotions refused');
  return !isRefused;
}

/** Whether the task says why it cannot leave, or a replacement has failed. */
function lacksReplacement(cluster: SimCluster, task: Task): boolean {
  const slot =
    taskLog(cluster)
      .get(task.id)
      ?.slot.map((record) => record.task) ?? [];
  const later = slot.slice(slot.findIndex(({ id }) => id === task.id) + 1);
  return isWanted(task) && (Boolean(task.departure?.problem) || later.some(endedByItself));
}

/** A careful drain keeps the replicas that cannot leave, and with them the tasks of global services. */
function keptOn(cluster: SimCluster, nodeId: string): Task[] {
  const tasks = cluster.view.task.where('node', nodeId);
  const isCareful = isDrainedCarefully(cluster.view.node.get(nodeId));
  const kept = tasks.filter(
    (task) => isKeptByVolumes(cluster, task) || (isCareful && lacksReplacement(cluster, task)),
  );
  return isCareful && kept.length > 0 ? [...kept, ...tasks.filter(({ slot }) => slot === 0)] : kept;
}

/** A task that should run on the node, or still does, although nothing keeps it there. */
export function taskLeftOn(cluster: SimCluster, host: SimHost, nodeId: string): string | undefined {
  const tasks = cluster.view.task.where('node', nodeId);
  const kept = keptOn(cluster, nodeId).map(({ id }) => id);
  const task = tasks.find(
    ({ id, desiredState, status, serviceId }) =>
      !kept.includes(id) &&
      serviceId !== '' &&
      desiredState <= TaskState.RUNNING &&
      (status?.state ?? TaskState.NEW) <= TaskState.RUNNING,
  );
  if (task !== undefined) return `${host.name} has task ${task.id}`;
  const container = taskContainersOf(host).find(
    (each) => each.state === 'running' && !kept.includes(taskIdOf(each)),
  );
  return container && `${host.name} runs ${container.id}`;
}

/** Demotes the node first, or gives up its volumes, if the refusal asks for that. */
export async function removeNode(
  cluster: SimCluster,
  random: Random,
  target: Target,
  isForced: boolean,
): Promise<void> {
  const { nodeId, name } = target;
  let force = isForced;
  const problem = (): string | undefined => cluster.view.node.get(nodeId) && `node rm ${name}`;
  await insist(cluster, 'a node can be removed', problem, async () => {
    const what = `node rm ${force ? '--force ' : ''}${name}`;
    const { error } = await cluster.control(random, what, (control) =>
      control.removeNode({ nodeId, force }),
    );
    force ||= error?.message.includes('shoal volume recover') === true;
    if (error?.message.includes('must be demoted'))
      await updateNode(cluster, random, 'demote', target);
  });
}
