/** The attributes of the event for a changed object. They never hold secrets or environments. */

import { printable } from '#lib/text/printable';
import type { Change, ChangeKind, ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState, taskStateText } from '#model/base/task-state';
import { nodeStateText, updateStateText } from '#model/events/state-texts';
import { cloneConditions } from '#model/node/clones';
import { summarize } from '#model/node/conditions';
import { rebalanceStateTexts } from '#model/scaling/rebalance';
import { desiredReplicas } from '#model/scaling/replicas';
import { serviceModeOf } from '#model/service/defaults';
import {
  NodeSpecAvailability as Availability,
  type Cluster,
  ClusterSpec,
  type Node,
  NodeRole,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import { deploymentAttributes } from './deployment.ts';
import { hasNewFigures, releaseAttributes } from './release.ts';

type Attributes = Record<string, string>;

/** Adds `key.old` and `key.new` if the values differ. */
function addChange(attributes: Attributes, key: string, before: string, after: string): void {
  if (before === after) return;
  attributes[`${key}.new`] = after;
  attributes[`${key}.old`] = before;
}

function replicasText(service: Service): string {
  const { spec } = service;
  const counted = serviceModeOf(spec) === 'replicated' && spec?.replicated !== undefined;
  return counted ? String(desiredReplicas(service)) : '';
}

function rebalanceText({ rebalance }: Service): string {
  return rebalance === undefined ? '' : rebalanceStateTexts[rebalance.state];
}

function imageOf(service: Service): string {
  return service.spec?.task?.container?.image ?? '';
}

function serviceAttributes(
  service: Service,
  previous: Service | undefined,
): Attributes | undefined {
  const attributes: Attributes = { name: service.spec?.annotations?.name ?? '' };
  if (previous === undefined) return attributes;
  addChange(attributes, 'image', imageOf(previous), imageOf(service));
  addChange(attributes, 'replicas', replicasText(previous), replicasText(service));
  const reason = service.autoscale?.reason ?? '';
  const isAutoscaled =
    service.specVersion?.index === previous.specVersion?.index && 'replicas.new' in attributes;
  if (isAutoscaled && reason !== '') attributes.reason = reason;
  const states = [updateStateText(previous.updateStatus), updateStateText(service.updateStatus)];
  addChange(attributes, 'updatestate', states[0] ?? '', states[1] ?? '');
  addChange(attributes, 'rebalancestate', rebalanceText(previous), rebalanceText(service));
  Object.assign(attributes, releaseAttributes(service, previous));
  const isDerived =
    hasNewFigures(service, previous) || !deepEqual(service.upstream, previous.upstream);
  const isNews = Object.keys(attributes).length > 1 || !isDerived;
  return isNews ? attributes : undefined;
}

const availabilityTexts: Readonly<Record<Availability, string>> = {
  [Availability.ACTIVE]: 'active',
  [Availability.PAUSE]: 'pause',
  [Availability.DRAIN]: 'drain',
};

function availabilityText(node: Node): string {
  return availabilityTexts[node.spec?.availability ?? Availability.ACTIVE];
}

function roleText(node: Node): string {
  return node.spec?.desiredRole === NodeRole.MANAGER ? 'manager' : 'worker';
}

function conditionsText(node: Node): string {
  return summarize([...(node.description?.conditions ?? []), ...cloneConditions(node)]);
}

function nodeName(node: Node | undefined): string {
  return node?.spec?.annotations?.name || (node?.description?.hostname ?? '');
}

function nodeAttributes(node: Node, previous: Node | undefined): Attributes {
  const attributes = named(nodeName(node));
  if (previous === undefined) return attributes;
  addChange(attributes, 'availability', availabilityText(previous), availabilityText(node));
  addChange(attributes, 'role', roleText(previous), roleText(node));
  addChange(attributes, 'state', nodeStateText(previous.status), nodeStateText(node.status));
  addChange(attributes, 'conditions', conditionsText(previous), conditionsText(node));
  const leads = [previous, node].map((each) => String(each.managerStatus?.leader ?? false));
  addChange(attributes, 'leader', leads[0] ?? '', leads[1] ?? '');
  return attributes;
}

function named(name: string | undefined): Attributes {
  return { name: name ?? '' };
}

/** The task has the whole text. */
const errorCharsMax = 300;

function isSameProgress(task: Task, previous: Task): boolean {
  return (
    observedState(task) === observedState(previous) &&
    task.desiredState === previous.desiredState &&
    task.nodeId === previous.nodeId &&
    task.status?.err === previous.status?.err
  );
}

/** Each event describes the task completely, so that a consumer need not ask for it. */
function taskAttributes(task: Task, view: ReadTx): Attributes {
  const { nodeId, slot, status } = task;
  const service = task.serviceAnnotations?.name ?? '';
  const attributes: Attributes = {
    name: `${service}.${slot || nodeId}`,
    'service.id': task.serviceId,
    'service.name': service,
    state: taskStateText(observedState(task)),
    desiredstate: taskStateText(task.desiredState),
  };
  if (slot !== 0) attributes.slot = String(slot);
  if (nodeId !== '') {
    attributes['node.id'] = nodeId;
    attributes['node.name'] = nodeName(view.node.get(nodeId));
  }
  if (status?.err) attributes.error = printable(status.err, errorCharsMax);
  if (status?.container?.containerId && isTerminal(status.state)) {
    attributes.exitCode = String(status.container.exitCode);
  }
  return attributes;
}

function taskChange(
  { kind, object, previous }: Extract<Change, { table: 'task' }>,
  view: ReadTx,
): Attributes | undefined {
  // A task without a service attaches a container to a network, or is a one-off task.
  if (object.serviceId === '') return undefined;
  const before = updated(kind, previous);
  if (before !== undefined && isSameProgress(object, before)) return undefined;
  const attributes = taskAttributes(object, view);
  if (kind === 'create') attributes.image = object.spec?.container?.image ?? '';
  if (before === undefined) return attributes;
  if (observedState(before) !== observedState(object)) {
    attributes['state.old'] = taskStateText(observedState(before));
  }
  if (before.desiredState !== object.desiredState) {
    attributes['desiredstate.old'] = taskStateText(before.desiredState);
  }
  return attributes;
}

const clusterParts: Readonly<
  Record<string, (cluster: Cluster) => Uint8Array | string | undefined>
> = {
  settings: ({ spec }) => spec && ClusterSpec.encode(spec),
  'worker-token': ({ rootCa }) => rootCa?.joinTokens?.worker,
  'manager-token': ({ rootCa }) => rootCa?.joinTokens?.manager,
  'root-ca': ({ rootCa }) => rootCa?.caCert,
  'next-root-ca': ({ rootCa }) => rootCa?.rootRotation?.caCert,
  'unlock-key': ({ unlockKeys }) => unlockKeys[0]?.key,
};

/** Names the parts that changed, without their values. */
function clusterAttributes(cluster: Cluster, previous = cluster): Attributes {
  const attributes = named(cluster.spec?.annotations?.name);
  const changed = Object.entries(clusterParts)
    .filter(([, of]) => !Buffer.from(of(cluster) ?? '').equals(Buffer.from(of(previous) ?? '')))
    .map(([part]) => part);
  if (changed.length > 0) attributes.changed = changed.join(' ');
  return attributes;
}

/** Undefined if the change is not an event. */
export function attributesOf(change: Change, view: ReadTx): Attributes | undefined {
  switch (change.table) {
    case 'service': {
      const { kind, object, previous } = change;
      const attributes = serviceAttributes(object, updated(kind, previous));
      if (attributes === undefined || kind === 'remove') return attributes;
      return { ...attributes, ...deploymentAttributes(object, previous, view) };
    }
    case 'node':
      return nodeAttributes(change.object, updated(change.kind, change.previous));
    case 'network':
    case 'secret':
    case 'config':
    case 'volume':
      return named(change.object.spec?.annotations?.name);
    case 'task':
      return taskChange(change, view);
    case 'cluster':
      return clusterAttributes(change.object, change.previous);
    case 'resource':
    case 'extension':
      return undefined;
  }
}

function updated<T>(kind: ChangeKind, previous: T | undefined): T | undefined {
  return kind === 'update' ? previous : undefined;
}
