/** Changes the state of a lost swarm so that a rebuild or a rehearsal can begin with it. Pure. */

import { closedTaskSpec } from '#manager/model/rehearsal/tasks';
import { stackCopies } from '#manager/model/stack-copies';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { settings } from '#model/settings/table';
import { isOpen, volumeOperations } from '#model/volumes/operations';
import {
  CAConfig,
  type Cluster,
  type Node,
  NodeStatus,
  NodeStatusState,
  type Resource,
  type RootCA,
  type Service,
  type ServiceSpec,
  StackCopyPhase,
  type StoreSnapshot,
  type Task,
  type TaskSpec,
} from '#proto/gen/swarm';

const addressLabels: readonly string[] = [settings.edgeAddress.name, settings.edgeAddressJob.name];

/** The labels that make nodes claim a floating address. */
export function addressLabelsOf(cluster: Cluster | undefined): Record<string, string> {
  const labels = Object.entries(cluster?.spec?.annotations?.labels ?? {});
  return Object.fromEntries(labels.filter(([name, text]) => addressLabels.includes(name) && text));
}

export function withClusterLabels(cluster: Cluster, labels: Record<string, string>): Cluster {
  const { spec } = cluster;
  const annotations = spec?.annotations && { ...spec.annotations, labels };
  return { ...cluster, spec: spec && { ...spec, annotations } };
}

function withoutLabels(cluster: Cluster, names: readonly string[]): Cluster {
  const labels = Object.entries(cluster.spec?.annotations?.labels ?? {});
  const kept = labels.filter(([name]) => !names.includes(name));
  return withClusterLabels(cluster, Object.fromEntries(kept));
}

/** Changes each revision from which the service may start tasks. */
export function withTaskSpecs(service: Service, change: (spec: TaskSpec) => TaskSpec): Service {
  const changed = (spec: ServiceSpec | undefined): ServiceSpec | undefined =>
    spec && { ...spec, task: spec.task && change(spec.task) };
  const { spec, previousSpec, earlierRevision: earlier } = service;
  return {
    ...service,
    spec: changed(spec),
    previousSpec: changed(previousSpec),
    earlierRevision: earlier && { ...earlier, spec: changed(earlier.spec) },
  };
}

/** Without an address, nobody probes the machine or sends it packets. It may still serve production. */
function asLost(node: Node): Node {
  const status = NodeStatus.create({ state: NodeStatusState.DOWN, message: 'the swarm was lost' });
  const description = node.description && { ...node.description, dataPathAddress: '' };
  return { ...node, status, description, gatewaySubnet: '', attachments: [], fitness: undefined };
}

/**
 * Keeps only the slots whose tasks had ended, such as those of a completed migration. The other slots
 * are filled again as new ones, so that no restart policy takes the loss for a crash.
 */
function endedTasks(tasks: readonly Task[]): Task[] {
  const slotOf = ({ serviceId, slot, nodeId }: Task): string => `${serviceId} ${slot || nodeId}`;
  const hasEnded = (task: Task): boolean => isTerminal(observedState(task));
  const live = new Set(
    tasks.filter((task) => !hasEnded(task) && isActive(task.desiredState)).map(slotOf),
  );
  return tasks.filter((task) => hasEnded(task) && !live.has(slotOf(task)));
}

/** It would wait for a node that is lost. The records of its volumes name their owner either way. */
function isOpenOperation(resource: Resource): boolean {
  return resource.kind === volumeOperations.kind && isOpen(volumeOperations.of(resource));
}

/** Its volumes have no backups. The leader removes the rest of it. */
function withCopyRemoved(resource: Resource): Resource {
  if (resource.kind !== stackCopies.kind) return resource;
  const copy = { ...stackCopies.of(resource), phase: StackCopyPhase.REMOVING };
  return stackCopies.resourceOf(copy.stack, copy, { meta: resource.meta });
}

export function forRebuild(snapshot: StoreSnapshot): StoreSnapshot {
  return {
    ...snapshot,
    clusters: snapshot.clusters.map((cluster) => withoutLabels(cluster, addressLabels)),
    nodes: snapshot.nodes.map(asLost),
    services: snapshot.services.filter(({ copyId }) => copyId === ''),
    tasks: endedTasks(snapshot.tasks.filter(({ copyId }) => copyId === '')),
    resources: snapshot.resources.filter((one) => !isOpenOperation(one)).map(withCopyRemoved),
  };
}

/** The task is closed, and fits on any machine. */
function rehearsed(spec: TaskSpec): TaskSpec {
  const { placement, resources } = spec;
  return {
    ...closedTaskSpec(spec),
    placement: placement && { ...placement, constraints: [], maxReplicas: 0 },
    resources: resources && { ...resources, reservations: undefined },
  };
}

function withPlainVolumes(node: Node): Node {
  const { description } = node;
  if (description === undefined) return node;
  const volumes = description.volumes.map((volume) => ({ ...volume, hasOptions: false }));
  return { ...node, description: { ...description, volumes } };
}

/**
 * Call it after `forRebuild`. With a new `rootCa`, the two swarms accept none of each other's nodes
 * and join tokens, even if the spare machine has the address of one of production's managers.
 */
export function forRehearsal(snapshot: StoreSnapshot, rootCa: RootCA): StoreSnapshot {
  const clusters = snapshot.clusters.map((stored) => {
    const { spec, ...cluster } = withoutLabels(stored, [settings.edgeConstraint.name]);
    const caConfig = CAConfig.create({ nodeCertExpiry: spec?.caConfig?.nodeCertExpiry });
    return { ...cluster, rootCa, spec: spec && { ...spec, caConfig, taskDefaults: undefined } };
  });
  return {
    ...snapshot,
    clusters,
    nodes: snapshot.nodes.map(withPlainVolumes),
    services: snapshot.services.map((service) => withTaskSpecs(service, rehearsed)),
    tasks: snapshot.tasks.map((task) => ({ ...task, spec: task.spec && rehearsed(task.spec) })),
  };
}
