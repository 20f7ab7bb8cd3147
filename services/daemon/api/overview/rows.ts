/** Converts the objects of the store to the rows of the overview. */

import type { Objects, ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { observedState, taskStateText } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { routeTitle } from '#model/edge/route-titles';
import { routesOf } from '#model/edge/routes';
import { nodeStateText, updateStateText } from '#model/events/state-texts';
import { followStatusOf } from '#model/images/follow';
import { attachmentsOf, driverOf, isEncrypted, isPredefined } from '#model/network/network';
import { conditionsOf, isSilence, lacksOf } from '#model/node/conditions';
import { primaryIdOf } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import { messagesOf } from '#model/reasons/lacks';
import { desiredReplicas } from '#model/scaling/replicas';
import { nextDueMs, runsInCopies } from '#model/schedule/status';
import { timesIn } from '#model/schedule/times';
import { serviceModeOf } from '#model/service/defaults';
import { hasFinishedWork } from '#model/service/finished-work';
import { isJob, isOfIteration } from '#model/service/iteration';
import { matchesSpec } from '#model/updates/revision';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { namesOn } from '#model/volumes/names';
import {
  type Config,
  type Network,
  type Node,
  NodeRole,
  type PortConfig,
  PortConfigProtocol,
  type Secret,
  type Service,
  type Task,
  type TaskSpec,
} from '#proto/gen/swarm';
import type {
  Kind,
  NetworkRow,
  NodeRow,
  Rows,
  ServiceRow,
  StackedRow,
  TaskRow,
} from '#services/dashboard/overview';
import { ifSet } from '../convert/meta.ts';
import { availabilityWords } from '../convert/node.ts';
import { releaseJson } from '../convert/release.ts';
import { autoscaleJson } from '../convert/scaling.ts';

/** Whether the client may see the objects of a stack. The empty name stands for all others. */
export type StackFilter = (stack: string) => boolean;

type Stacked = Service | Network | Secret | Config;

function keyOf(words: Readonly<Record<string, number>>, value: number): string {
  return Object.keys(words).find((word) => words[word] === value) ?? 'unknown';
}

/**
 * Builds the row from the node alone, because other changes do not update it. So it counts no feature
 * as used, and omits reports of other nodes that do not answer. The list of problems has those.
 */
function nodeRow(node: Node): NodeRow {
  const { id, spec, role, status, description } = node;
  const { platform, resources, lacks = [] } = description ?? {};
  const conditions = conditionsOf(node, () => false).filter((one) => !isSilence(one));
  const silences = messagesOf(lacksOf(description).filter(isSilence));
  return {
    ID: id,
    Name: description?.hostname || id,
    Role: role === NodeRole.MANAGER ? 'manager' : 'worker',
    State: nodeStateText(status),
    Availability: keyOf(availabilityWords, spec?.availability ?? availabilityWords.active),
    Message: status?.message || lacks.filter((lack) => !silences.includes(lack)).join('; '),
    Conditions: conditions.map(({ summary }) => summary),
    Address: status?.addr ?? '',
    Platform: platform === undefined ? '' : `${platform.os}/${platform.architecture}`,
    Engine: description?.engine?.engineVersion ?? '',
    Cpus: (resources?.nanoCpus ?? 0) / 1e9,
    Memory: resources?.memoryBytes ?? 0,
    Labels: spec?.annotations?.labels ?? {},
  };
}

function stackedRow(object: Stacked): StackedRow {
  return {
    ID: object.id,
    Name: object.spec?.annotations?.name ?? '',
    Stack: stackOf(object.spec?.annotations),
    CreatedAt: msOfTimestamp(object.meta?.createdAt),
  };
}

function portText({ publishedPort, targetPort, protocol }: PortConfig): string {
  return `${publishedPort || '*'}:${targetPort}/${keyOf(PortConfigProtocol, protocol).toLowerCase()}`;
}

function volumeSources(spec: TaskSpec | undefined): string[] {
  return namedVolumeMounts(spec).map(({ source }) => source);
}

function isTemplate(source: string): boolean {
  return source.includes('{{');
}

function serviceRow(service: Service): ServiceRow {
  const { spec, updateStatus, endpoint } = service;
  const container = spec?.task?.container;
  const mode = serviceModeOf(spec);
  const routes = routesOf(spec).map(({ key }) => routeTitle(key));
  const volumes = volumeSources(spec?.task).filter((source) => !isTemplate(source));
  const uses = new Set([
    ...attachmentsOf(spec?.task, spec).map(({ target }) => target),
    ...(endpoint?.virtualIps ?? []).map(({ networkId }) => networkId),
    ...(container?.secrets ?? []).map(({ secretId }) => secretId),
    ...(container?.configs ?? []).map(({ configId }) => configId),
  ]);
  return {
    ...stackedRow(service),
    Version: service.meta?.version?.index ?? 0,
    Image: container?.image ?? '',
    Mode: mode,
    Replicas:
      mode === 'replicated'
        ? desiredReplicas(service)
        : (spec?.replicatedJob?.totalCompletions ?? null),
    Autoscale: autoscaleJson(service) ?? null,
    Schedule: timesIn(spec?.annotations?.labels) ?? '',
    ...ifSet('NextRun', nextDueMs(service)),
    ...(volumes.length === 0 ? {} : { Volumes: volumes }),
    Ports: (endpoint?.ports ?? []).map(portText),
    Uses: [...uses],
    UpdateState: updateStateText(updateStatus),
    UpdateMessage: updateStatus?.message ?? '',
    ...(routes.length === 0 ? {} : { Routes: routes }),
    ...ifSet('Release', releaseJson(service)),
    ...ifSet('PrimaryID', primaryIdOf(service)),
    ...ifSet('FollowProblem', followStatusOf(service)?.problem),
    ...(service.copyId === '' ? {} : { InCopy: true }),
    ...(runsInCopies(service) ? { IsDrill: true } : {}),
    ...(service.runsInDocker ? { RunsInDocker: true } : {}),
  };
}

function isCurrent(view: ReadTx, task: Task, service: Service): boolean {
  if (isJob(service.spec)) return isOfIteration(service, task);
  const defaultLog = view.cluster.all()[0]?.spec?.taskDefaults?.logDriver;
  return matchesSpec(task, service, view.node.get(task.nodeId), defaultLog);
}

function taskRow(task: Task, view: ReadTx, sees: StackFilter): TaskRow | undefined {
  const service = view.service.get(task.serviceId);
  if (service === undefined || !sees(stackOf(service.spec?.annotations))) return undefined;
  const templates = volumeSources(task.spec).filter(isTemplate);
  const volumes = namesOn(task, templates, view.node.get(task.nodeId));
  return {
    ID: task.id,
    ServiceID: task.serviceId,
    NodeID: task.nodeId,
    Slot: task.slot,
    Image: task.spec?.container?.image.split('@', 1)[0] ?? '',
    State: taskStateText(observedState(task)),
    DesiredState: taskStateText(task.desiredState),
    Since: msOfTimestamp(task.status?.timestamp),
    ...(task.meta?.createdVersion ? { CreatedVersion: task.meta.createdVersion } : {}),
    ...(task.status?.err ? { Error: task.status.err } : {}),
    ...(volumes.length === 0 ? {} : { Volumes: volumes }),
    ...(isCurrent(view, task, service) ? {} : { Outdated: true }),
    ...(hasFinishedWork(task) ? { Finished: true } : {}),
    ...(isUnready(task) ? { Unready: true } : {}),
  };
}

function networkRow(network: Network): NetworkRow | undefined {
  if (isPredefined(network)) return undefined;
  const { spec, ipam } = network;
  const { ingress, internal, attachable } = spec ?? {};
  const traits = Object.entries({ ingress, encrypted: isEncrypted(spec), internal, attachable });
  return {
    ...stackedRow(network),
    Driver: driverOf(spec),
    Subnets: (ipam?.configs ?? []).map(({ subnet }) => subnet),
    Traits: traits.filter(([, applies]) => applies).map(([name]) => name),
  };
}

type Converter<T, R> = (object: T, view: ReadTx, sees: StackFilter) => R | undefined;

function ifSeen<T extends Stacked, R>(convert: (object: T) => R | undefined): Converter<T, R> {
  return (object, _view, sees) =>
    sees(stackOf(object.spec?.annotations)) ? convert(object) : undefined;
}

const converters: { readonly [K in Kind]: Converter<Objects[K], Rows[K]> } = {
  node: nodeRow,
  service: ifSeen(serviceRow),
  network: ifSeen(networkRow),
  secret: ifSeen(stackedRow),
  config: ifSeen(stackedRow),
  task: taskRow,
};

/** Undefined if the object does not exist or the client may not see it. */
export function rowOf<K extends Kind>(
  view: ReadTx,
  kind: K,
  id: string,
  sees: StackFilter,
): Rows[K] | undefined {
  const object = view[kind].get(id);
  return object === undefined ? undefined : converters[kind](object, view, sees);
}

/** Whether an update of a service can change the rows of its tasks. */
export function concernsTasks(previous: Service, service: Service): boolean {
  return (
    previous.specVersion?.index !== service.specVersion?.index ||
    previous.jobStatus?.jobIteration?.index !== service.jobStatus?.jobIteration?.index ||
    stackOf(previous.spec?.annotations) !== stackOf(service.spec?.annotations)
  );
}
