/**
 * Holds services to the rules for signed images. The leader verifies an image before it stores the
 * spec, pins it to the signed digest and records that digest, which nodes then take on trust.
 */

import { isShoalError, ShoalError } from '#lib/errors';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { deepEqual } from '#model/base/equal';
import { parseImageReference } from '#model/base/image-reference';
import { isActive } from '#model/base/task-state';
import { withField } from '#model/base/validate';
import { loginOf } from '#model/images/login';
import {
  admittedImages,
  type Covered,
  coveredImagesOf,
  imagesOf,
  isAdmitted,
  rulesIn,
  rulesLabelOf,
} from '#model/images/signatures';
import { isDockerEngine } from '#model/levels/nodes';
import { openRelease } from '#model/release/release';
import { settings } from '#model/settings/table';
import { isTakingOver } from '#model/takeover/records';
import { makesSameContainer } from '#model/updates/container-identity';
import {
  type AdmittedImage,
  type ClusterSpec,
  MountType,
  type Node,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { requireStored } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { withFollowedImage } from './followed-image.ts';

/** Admitted digests that no service or task names are kept for older revisions, up to this many. */
export const unusedAdmittedMax = 500;
const idPattern = /^(?:sha256:[0-9a-f]+|[0-9a-f]{12,64})$/;

const nameOf = ({ id, description }: Node): string => description?.hostname || id;

/** A service that predates its rule can still be changed in ways that replace no task. */
function keepsTasks({ task, endpoint }: ServiceSpec, before: ServiceSpec | undefined): boolean {
  if (task === undefined || before?.task === undefined) return false;
  const { placement, resources } = before.task;
  return (
    makesSameContainer(task, before.task) &&
    deepEqual(imagesOf(task), imagesOf(before.task)) &&
    deepEqual(task.placement?.constraints ?? [], placement?.constraints ?? []) &&
    deepEqual(task.resources?.reservations, resources?.reservations) &&
    deepEqual(endpoint?.ports ?? [], before.endpoint?.ports ?? [])
  );
}

/** Oldest first. */
function resourcesByAge(view: ReadTx): ReturnType<typeof admittedImages.resources> {
  return admittedImages
    .resources(view)
    .toSorted((a, b) => (a.meta?.version?.index ?? 0) - (b.meta?.version?.index ?? 0));
}

function record(tx: WriteTx, admitted: AdmittedImage): void {
  const all = resourcesByAge(tx);
  if (all.length > unusedAdmittedMax) {
    const specs = [
      ...tx.service.all().flatMap(({ spec, previousSpec }) => [spec?.task, previousSpec?.task]),
      ...tx.task.all().map(({ spec }) => spec),
    ];
    const used = new Set(specs.flatMap(imagesOf).map((name) => name.split('@')[1]));
    const unused = all.filter((resource) => !used.has(admittedImages.of(resource).digest));
    const [oldest] = unused.slice(0, -unusedAdmittedMax);
    if (oldest !== undefined) tx.remove('resource', oldest.id);
  }
  admittedImages.put(tx, `${admitted.repository}@${admitted.digest}`, admitted);
}

/** Returns the admitted digest of an image of `spec`. Errors: see `Verifier`. */
async function admitImage(
  { store, verifier }: ControlDeps,
  image: Covered,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): Promise<string | undefined> {
  const { view } = store;
  if (isAdmitted(view, image) || verifier === undefined) return image.digest;
  const domainOf = (name = ''): string => parseImageReference(name).domain;
  const isOwnRegistry = domainOf(image.name) === domainOf(spec.task?.container?.image);
  const login = loginOf(spec.task).registryAuth || loginOf(stored?.task).registryAuth;
  try {
    const admitted = await verifier.verify(image, {
      login: isOwnRegistry ? login : '',
      stack: stackOf(spec.annotations),
      earlier: resourcesByAge(view).map((resource) => admittedImages.of(resource)),
      signal: new AbortController().signal,
    });
    await store.update((tx) => record(tx, admitted));
    return admitted.digest;
  } catch (error) {
    if (!isShoalError(error, 'failed_precondition') || image.digest !== undefined) throw error;
    // Clients send a bare tag while the registry is away. The service then stays on its digest.
    const current = coveredImagesOf(rulesIn(view), stored?.task).find(
      (one) => one.repository === image.repository && one.tag === image.tag,
    );
    if (current === undefined || !isAdmitted(view, current)) throw error;
    return current.digest;
  }
}

/** Call before the transaction. Returns the spec with its images pinned to their signed digests. */
export async function withSignedImages(
  deps: ControlDeps,
  sent: ServiceSpec,
  stored?: Service,
  mayFollow = false,
): Promise<ServiceSpec> {
  const rules = rulesIn(deps.store.view);
  if (rules.size === 0 || keepsTasks(sent, stored?.spec)) return sent;
  const spec = stored && mayFollow ? withFollowedImage(sent, stored) : sent;
  const pins = new Map<string, string>();
  for (const image of coveredImagesOf(rules, spec.task)) {
    const digest = await admitImage(deps, image, spec, stored?.spec).catch((error: unknown) => {
      throw isShoalError(error) ? withField('TaskTemplate.ContainerSpec.Image', error) : error;
    });
    if (image.digest === undefined && digest) pins.set(image.name, `${image.name}@${digest}`);
  }
  const { task } = spec;
  if (pins.size === 0 || task?.container === undefined) return spec;
  const image = pins.get(task.container.image) ?? task.container.image;
  const mounts = task.container.mounts.map((mount) =>
    mount.type === MountType.IMAGE
      ? { ...mount, source: pins.get(mount.source) ?? mount.source }
      : mount,
  );
  return { ...spec, task: { ...task, container: { ...task.container, image, mounts } } };
}

/** Refuses a spec whose tasks a node would refuse or not get, after the old ones have stopped. */
export function refuseUnsigned(view: ReadTx, spec: ServiceSpec, stored: Service | undefined): void {
  const rules = rulesIn(view);
  if (rules.size === 0 || keepsTasks(spec, stored?.spec)) return;
  const refusal = (reason: string): ShoalError =>
    new ShoalError('failed_precondition', `service ${spec.annotations?.name}: ${reason}`);
  const id = imagesOf(spec.task).find((name) => idPattern.test(name));
  if (id !== undefined) {
    throw refusal(`the id ${id} does not tell whether the image needs a signature: use its name`);
  }
  const covered = coveredImagesOf(rules, spec.task);
  const unknown = covered.find((image) => !isAdmitted(view, image));
  if (unknown !== undefined) {
    throw refusal(
      `image ${unknown.name} needs a signature for ${unknown.prefix}, not yet verified`,
    );
  }
  const tasks = stored && covered.length > 0 ? view.task.where('service', stored.id) : [];
  const engine = tasks
    .flatMap((task) => (isActive(task.desiredState) && view.node.get(task.nodeId)) || [])
    .find(isDockerEngine);
  if (engine === undefined) return;
  const why = 'is a Docker Engine, which does not check signatures: drain that node';
  throw refusal(`its node ${nameOf(engine)} ${why}`);
}

/** Refuses rules that would stop a takeover halfway. */
export function refuseUnenforceableRules(view: ReadTx, spec: ClusterSpec): void {
  const text = spec.annotations?.labels[settings.requireSignature.name] ?? '';
  if (text === '' || text === rulesLabelOf(view.cluster.all()[0])) return;
  const what = 'the swarm cannot require signatures';
  if (!isTakingOver(view)) return;
  throw new ShoalError('failed_precondition', `${what} during a takeover: finish that first`);
}

async function warningsOf(deps: ControlDeps, service: Service): Promise<string[]> {
  const { spec, previousSpec } = service;
  // During a release, the stable tasks have the previous spec.
  const running = [spec ?? [], (openRelease(service) && previousSpec) || []].flat();
  try {
    for (const one of running) {
      for (const image of coveredImagesOf(rulesIn(deps.store.view), one.task)) {
        await admitImage(deps, image, one, spec);
      }
    }
    return [];
  } catch (error) {
    if (!isShoalError(error, 'permission_denied') && !isShoalError(error, 'failed_precondition')) {
      throw error;
    }
    const effect = 'keeps its running tasks, but cannot start new ones';
    return [`service ${spec?.annotations?.name} ${effect}: ${error.message}`];
  }
}

export function signatureHandlers(deps: ControlDeps): Pick<ControlHandlers, 'checkSignatures'> {
  return {
    checkSignatures: async ({ serviceId }) => {
      const { view } = deps.store;
      if (serviceId !== '') {
        return { warnings: await warningsOf(deps, requireStored(view, 'service', serviceId)) };
      }
      const effect = 'it gets no tasks that need one, but "docker run" there is not checked';
      const engines = view.node.all().filter(isDockerEngine).map(nameOf);
      return { warnings: engines.map((name) => `node ${name} cannot check signatures: ${effect}`) };
    },
  };
}
