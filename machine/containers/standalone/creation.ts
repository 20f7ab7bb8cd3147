/** Creates a standalone container with its image, mounts and files, without starting it. */

import { join } from 'node:path';
import { ShoalError } from '#lib/errors';
import { definedFields } from '#lib/objects';
import { refusedAs } from '#model/reasons/refusals';
import type { ImageGate } from '../../images/signatures/gate.ts';
import type { ImageInfo } from '../../images/types.ts';
import { netnsPathOf } from '../../network/names.ts';
import type { ContainerRequest, MountRequest, Runtime } from '../../runtime/types.ts';
import { etcMounts, writeEtcFiles } from '../etc-files.ts';
import { mergeHealthcheck } from '../health.ts';
import { type MountParts, mountDepsOf, prepareMounts } from '../mounts.ts';
import { noRestarts, type StandaloneRecord, type StandaloneRequest } from './types.ts';

export interface CreationOptions {
  readonly dataRoot: string;
  readonly netnsDirectory: string;
  readonly namespacePrefix: string;
  nodeHostname(): string;
}

export interface CreationDeps extends MountParts {
  readonly imageGate: Pick<ImageGate, 'admit'>;
}

/** The directory of a container's own /etc files, next to those of tasks' containers. */
export function etcDirectory({ dataRoot }: CreationOptions, id: string): string {
  return join(dataRoot, 'containers', id);
}

export function recordOf(
  id: string,
  name: string,
  request: Pick<
    StandaloneRequest,
    'place' | 'access' | 'restart' | 'autoRemove' | 'stopGraceMs' | 'shown'
  >,
  options: CreationOptions,
): StandaloneRecord {
  const { place, restart, autoRemove, stopGraceMs } = request;
  return {
    id,
    name,
    place: { ...place, hostname: hostnameOf(id, request, options) },
    restart,
    autoRemove,
    stopGraceMs,
    phase: 'down',
    isStoppedByHand: false,
    hasStarted: false,
    removal: 'no',
    ...noRestarts,
    seenExit: '',
    exitCode: 0,
    ...(request.shown === undefined ? {} : { shown: request.shown }),
  };
}

/** As in Docker: the short id by default, and the node's hostname in the node's own network. */
function hostnameOf(
  id: string,
  { place, access }: Pick<StandaloneRequest, 'place' | 'access'>,
  options: CreationOptions,
): string {
  if (access?.namespaces?.uts === 'host') {
    const isBorrowed = access.namespaces.network !== undefined;
    if (isBorrowed || ['', options.nodeHostname()].includes(place.hostname))
      return options.nodeHostname();
    const message = "conflicting options: with --uts host the container has the node's hostname";
    throw new ShoalError('invalid_argument', message);
  }
  if (place.hostname !== '') return place.hostname;
  return place.kind === 'host' ? options.nodeHostname() : id.slice(0, 12);
}

/** Throws `not_found` with the text that makes Docker's client pull the image and try again. */
export async function requireImage(runtime: Runtime, reference: string): Promise<ImageInfo> {
  const image = await runtime.images.find(reference);
  if (image !== undefined) return image;
  throw new ShoalError('not_found', `No such image: ${reference}`, {
    details: refusedAs('no-image'),
  });
}

/** Pure: the image and the mounts have been looked up or created before. */
export function containerRequestOf(
  record: StandaloneRecord,
  request: StandaloneRequest,
  image: ImageInfo,
  mounts: readonly MountRequest[],
  options: CreationOptions,
): ContainerRequest {
  const { name, id, place } = record;
  const healthcheck = mergeHealthcheck(request.healthcheck, image.healthcheck);
  const access = request.readOnlyRoot ? 'ro' : 'rw';
  const taken = new Set(mounts.map(({ target }) => target));
  const files = etcMounts(etcDirectory(options, id), access);
  const { image: imageText, labels, command, args, env, workingDirectory, user, groups } = request;
  return {
    id,
    name,
    labels,
    image: image.name,
    imageText,
    ...(healthcheck === undefined ? {} : { healthcheck }),
    command,
    args,
    env,
    workingDirectory,
    user,
    groups,
    hostname: place.hostname,
    tty: request.hasTerminal,
    ...(request.terminalSize === undefined ? {} : { terminalSize: request.terminalSize }),
    openStdin: request.hasInput,
    readOnlyRoot: request.readOnlyRoot,
    init: request.init,
    stopSignal: request.stopSignal,
    stopGraceMs: request.stopGraceMs,
    mounts: [...mounts, ...files.filter(({ target }) => !taken.has(target))],
    ...(request.annotations === undefined ? {} : { annotations: request.annotations }),
    ...(request.log === undefined ? {} : { log: request.log }),
    resources: request.resources,
    ulimits: request.ulimits,
    sysctls: place.domainname
      ? { ...request.sysctls, 'kernel.domainname': place.domainname }
      : request.sysctls,
    capabilityAdd: request.capabilityAdd,
    capabilityDrop: request.capabilityDrop,
    noNewPrivileges: request.noNewPrivileges,
    seccompProfile: request.seccompProfile,
    ...(request.appArmorProfile === undefined ? {} : { appArmorProfile: request.appArmorProfile }),
    oomScoreAdj: request.oomScoreAdj,
    netnsPath: netnsPathOf(options, id, place.kind),
    ...request.access,
    ...definedFields({ firstId: record.firstId }),
    ...(request.shmBytes ? { shmBytes: request.shmBytes } : {}),
    isRestartable: true,
  };
}

export async function createContainer(
  record: StandaloneRecord,
  request: StandaloneRequest,
  image: ImageInfo,
  options: CreationOptions,
  deps: CreationDeps,
): Promise<void> {
  const { signal } = new AbortController();
  const admitted = await deps.imageGate.admit(request.image, image);
  const findImage = async (reference: string): Promise<ImageInfo> => {
    const found = await deps.runtime.images.find(reference);
    if (found !== undefined) return deps.imageGate.admit(reference, found).then(() => found);
    // With `not_found`, Docker's client would pull the container's own image and try again.
    const reason = `No such image: ${reference}: pull it first`;
    throw new ShoalError('invalid_argument', `invalid mount config for type "image": ${reason}`);
  };
  const { borrowedMounts = [] } = request;
  const borrowed = new Set(borrowedMounts.map(({ target }) => join(target, '.')));
  const input = {
    mounts: request.mounts,
    imageVolumes: image.volumes.filter((path) => !borrowed.has(join('/', path, '.'))),
    volumeDriver: request.volumeDriver,
    taskId: record.id,
    context: undefined,
    privateName: record.firstId === undefined ? undefined : record.name,
  };
  const mounts = await prepareMounts(input, mountDepsOf(image, deps, signal, findImage));
  const wanted = containerRequestOf(
    record,
    request,
    image,
    [...borrowedMounts, ...mounts],
    options,
  );
  // `docker cp` finds these files before the first start, which completes them.
  const files = { hostname: wanted.hostname, address: '', hosts: [], resolvConf: '' };
  await writeEtcFiles(deps.disk, etcDirectory(options, record.id), files);
  await deps.runtime.containers.create({ ...wanted, ...admitted });
}
