/** `/shoal/v1/anonymous-volumes`: which files a change of a service would discard, and the consent. */
import { isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isWanted } from '#model/base/task-state';
import { runsShoald } from '#model/levels/nodes';
import { attachmentsOf } from '#model/network/network';
import { hostnameOf } from '#model/node/basics';
import { withPlainSettings } from '#model/settings/spelling';
import { anonymousVolumeName, firstTaskIdOf } from '#model/volumes/anonymous';
import { dataText } from '#model/volumes/local-data';
import { normalPath } from '#model/volumes/normal-path';
import { NodeStatusState, type ServiceSpec } from '#proto/gen/swarm';
import { serviceSpec } from '../../convert/spec/service-spec.ts';
import type { ApiRequest } from '../../http/request.ts';
import { bodyJsonLimits } from '../../limits.ts';
import { requiredJson } from '../body.ts';
import { callOptions } from '../cluster/control.ts';
import { resolveService } from '../cluster/resolve.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';
import {
  anonymousPathsFor,
  bypassesOf,
  dataTargetsOf,
  type Ending,
  endingTasks,
  forfeitedCopies,
} from './effects.ts';
import { imageVolumesOf } from './image-volumes.ts';

/** A node stops at the first written file. */
const answerMsMax = 10_000;
const callsMax = 64;

/** A network that only a dry run has created keeps its id, which no task has. */
async function readSpec(
  view: ReadTx,
  request: ApiRequest,
  before?: ServiceSpec,
): Promise<ServiceSpec> {
  const body = await requiredJson(request, { ...bodyJsonLimits, exactKey: 'ForceUpdate' });
  const spec = withPlainSettings(serviceSpec.decode(body, ''), before);
  const networks = attachmentsOf(spec.task, spec).map((one) => {
    const [named] = view.network.where('name', one.target.toLowerCase());
    return { ...one, target: named?.id ?? one.target };
  });
  return { ...spec, task: spec.task && { ...spec.task, networks } };
}

/** If the node does not answer, its last report proves only which paths are written. */
async function filesOf(
  deps: RouteDeps,
  view: ReadTx,
  { task, paths }: Ending,
  signal: AbortSignal,
) {
  const node = view.node.get(task.nodeId);
  const isAble = runsShoald(node);
  const ask = async (): Promise<readonly string[] | undefined> => {
    if (!isAble || node?.status?.state !== NodeStatusState.READY) return undefined;
    const agent = deps.backend.agentOf(task.nodeId);
    const options = { signal, deadlineMs: answerMsMax };
    return (await agent.findWrittenPaths({ taskId: firstTaskIdOf(task), paths }, options)).paths;
  };
  const answer = await ask().catch((error: unknown) => {
    if (isShoalError(error)) return undefined;
    throw error;
  });
  const written = answer ?? task.status?.container?.writtenPaths ?? [];
  return (answer ?? paths).map((path) => ({
    Path: normalPath(path),
    Hostname: node ? hostnameOf(node) : task.nodeId,
    // Otherwise that is not known.
    Written: written.includes(path),
    // The name under which the node sets the files aside; empty for a Docker Engine.
    Copy: isAble ? anonymousVolumeName(firstTaskIdOf(task), path) : '',
  }));
}

/** Only what the change brings: a new mount, or a new `VOLUME` below a former mount. */
async function imageEffects(
  deps: RouteDeps,
  request: ApiRequest,
  after?: ServiceSpec,
  before?: ServiceSpec,
) {
  const none = { Bypasses: [], NewPaths: [], Unchecked: [] };
  const [targets, former] = [dataTargetsOf(after), dataTargetsOf(before)];
  const [image, formerImage] = [after, before].map((spec) => spec?.task?.container?.image);
  const isSame =
    image === formerImage &&
    deepEqual(after?.task?.container?.mounts, before?.task?.container?.mounts);
  if (after === undefined || (before !== undefined && (isSame || targets.length === 0)))
    return none;
  const volumes = await imageVolumesOf(deps, request, after);
  const found = bypassesOf(after, volumes ?? []);
  const earlier =
    before && found.length > 0
      ? bypassesOf(before, (await imageVolumesOf(deps, request, before)) ?? volumes ?? [])
      : [];
  const isNew = (path: string): boolean => !found.some((one) => one.path === path);
  return {
    Bypasses: found
      .filter(({ path }) => !earlier.some((one) => one.path === path))
      .map(({ path, mount }) => ({ Path: path, Data: dataText(mount), Target: mount.target })),
    // The other anonymous volumes of a new service.
    NewPaths: before ? [] : anonymousPathsFor(after, volumes ?? []).filter(isNew),
    // The new mounts that may be bypassed, if the image cannot be read.
    Unchecked:
      volumes || !image?.includes('@') ? [] : targets.filter((one) => !former.includes(one)),
  };
}

export async function checkChange(deps: RouteDeps, request: ApiRequest) {
  const { swarm } = deps.backend;
  const id = request.text('service');
  const service = id === '' ? undefined : await resolveService(swarm.control(), request, id);
  const { view } = swarm.localStore();
  const after = request.flag('remove') ? undefined : await readSpec(view, request, service?.spec);
  const tasks = service ? view.task.where('service', service.id).filter(isWanted) : [];
  const calls = new Limiter(callsMax);
  const files = (service ? endingTasks(view, service, after) : []).map((ending) =>
    calls.run(() => filesOf(deps, view, ending, request.signal), request.signal),
  );
  const [ofImage, ...ofTasks] = await Promise.all([
    imageEffects(deps, request, after, service?.spec),
    ...files,
  ]);
  const copies = service ? forfeitedCopies(view, service, after) : [];
  const ofCopies = copies.map(({ name, node, path }) => ({
    Path: normalPath(path),
    Hostname: hostnameOf(node),
    Written: true,
    Copy: name,
  }));
  return {
    ...ofImage,
    Discards: [...ofTasks.flat(), ...ofCopies],
    // A consent covers these and later tasks.
    Tasks: [...tasks.map((task) => task.id), ...copies.map(({ taskId }) => taskId)],
    // Only clients of 0.7.0 read it. Without it, they would not ask about files that may exist.
    StoresConsent: true,
  };
}

async function accept({ backend }: RouteDeps, request: ApiRequest) {
  const control = backend.swarm.control();
  const body = await readFields(request, ['Paths', 'Tasks']);
  const { id } = await resolveService(control, request, request.text('service'));
  const consent = { serviceId: id, paths: body.texts('Paths'), taskIds: body.texts('Tasks') };
  const { consents } = await control.acceptDiscards(consent, callOptions(request));
  return { Paths: consents.map(({ path }) => path) };
}

export const anonymousVolumeRoutes: Routes = [
  route('POST', '/shoal/v1/anonymous-volumes/check', asJson(checkChange), {
    role: 'operator',
    action: 'check a change of a service',
    description:
      'Tells which files in anonymous volumes the spec in the body would discard, and which of its ' +
      'mounts a `VOLUME` of the image bypasses. `service` names the service that gets the spec, or ' +
      'with `remove` is removed.',
  }),
  route('POST', '/shoal/v1/anonymous-volumes/accept', asJson(accept), {
    role: 'operator',
    action: 'give up the anonymous volumes of a service',
    description:
      'Call it after a change of `service`. Stores that its updates may discard the files at `Paths`, ' +
      'in later tasks and in the `Tasks` that the check has named.',
  }),
];
