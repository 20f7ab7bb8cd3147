/**
 * Completes the spec of a container with what holds for one run only: the numbers of devices, the
 * files of their drivers, the namespaces of other containers, the volumes from Docker, the
 * targets of links in volumes, the variables from secrets, and the ulimits that the node allows.
 */
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '#lib/errors';
import { parseDeviceRule } from '#model/kernel/devices';
import { peerOf } from '../runtime/access.ts';
import { currentSourceOf } from '../runtime/mount-source.ts';
import type { ContainerInfo, ContainerRequest, DiskLimit } from '../runtime/types.ts';
import { cdiEdits, readCdiCatalog } from './cdi.ts';
import { devicesBelow, mapDevices, requireDevice, unlessAbsent } from './device-nodes.ts';
import { applyEdits, type SpecEdits } from './edits.ts';
import { nvidiaHookName, planGpus } from './gpus.ts';
import type { HostCapabilities } from './host-capabilities.ts';
import { fitRlimits, hasIoController, renderResources } from './limits.ts';
import { linkedVolumeMounts } from './linked-volumes.ts';
import { shmBind } from './mounts.ts';
import type { OciBlockIo, OciMount, OciNamespace, OciResources, OciSpec, OciUser } from './oci.ts';
import { readSecretEnv } from './secret-env.ts';
import type { SharedMemory } from './shared-memory.ts';

type Peer = Pick<ContainerInfo, 'id' | 'name' | 'pid' | 'request'>;

export interface RunSpecDeps {
  readonly info: HostCapabilities;
  readonly cdiDirectories: readonly string[];
  readonly sharedMemory: Pick<SharedMemory, 'create' | 'pathOf'>;
  inspect(id: string): Promise<Peer | undefined>;
}

/** Most containers first start from the spec of their creation. */
export function needsRunSpec(request: ContainerRequest): boolean {
  const { devices, deviceRules, cdiDevices, gpus, resources, namespaces = {} } = request;
  return (
    request.isPrivileged === true ||
    request.secretEnv !== undefined ||
    request.mounts.some(({ nodeVolumes, volumeRoot }) => nodeVolumes ?? volumeRoot) ||
    [devices, deviceRules, cdiDevices, gpus, resources.disks].some((list) => list?.length) ||
    Object.values(namespaces).some((mode) => mode === 'shareable' || peerOf(mode) !== undefined)
  );
}

async function requirePeer(id: string, kind: string, deps: RunSpecDeps): Promise<Peer> {
  const peer = await deps.inspect(id);
  if (peer !== undefined && peer.pid > 0) return peer;
  const reason = peer === undefined ? 'it was removed' : 'it is not running: start it first';
  const message = `cannot join the ${kind} namespace of container ${peer?.name ?? id}: ${reason}`;
  throw new ShoalError('failed_precondition', message);
}

function joinNamespaces(
  namespaces: readonly OciNamespace[],
  request: ContainerRequest,
  deps: RunSpecDeps,
): Promise<readonly OciNamespace[]> {
  const modes = new Map(Object.entries(request.namespaces ?? {}));
  const joined = namespaces.map(async (namespace): Promise<OciNamespace> => {
    const { type } = namespace;
    const id = peerOf(modes.get(type));
    if (id === undefined) return namespace;
    const { pid } = await requirePeer(id, type, deps);
    return { type, path: `/proc/${pid}/ns/${type === 'network' ? 'net' : type}` };
  });
  return Promise.all(joined);
}

/** The directory on the node that is the container's /dev/shm; undefined if it is private. */
async function shmSource(
  request: ContainerRequest,
  deps: RunSpecDeps,
): Promise<string | undefined> {
  const mode = request.namespaces?.ipc;
  if (mode === 'host') return '/dev/shm';
  if (mode === 'shareable') return deps.sharedMemory.pathOf(request.id);
  const id = peerOf(mode);
  if (id === undefined) return undefined;
  const peer = await requirePeer(id, 'ipc', deps);
  const source = await shmSource(peer.request, deps);
  if (source !== undefined) return source;
  throw new ShoalError(
    'failed_precondition',
    `cannot join the ipc namespace of container ${peer.name}: create it with --ipc shareable`,
  );
}

async function shmEdits(request: ContainerRequest, deps: RunSpecDeps): Promise<SpecEdits> {
  const { id, namespaces, shmBytes, mounts } = request;
  const source = await shmSource(request, deps);
  if (namespaces?.ipc === 'shareable') await deps.sharedMemory.create(id, shmBytes);
  const isReplaced = mounts.some(({ target }) => target === '/dev/shm');
  return source === undefined || isReplaced ? {} : { mounts: [shmBind(source)] };
}

export async function findNvidiaHook(): Promise<string | undefined> {
  for (const directory of ['/usr/local/bin', '/usr/bin']) {
    const path = join(directory, nvidiaHookName);
    if ((await unlessAbsent(stat(path))) !== undefined) return path;
  }
  return undefined;
}

async function vendorEdits(
  { cdiDevices = [], gpus = [] }: ContainerRequest,
  user: OciUser,
  deps: RunSpecDeps,
): Promise<readonly SpecEdits[]> {
  if (cdiDevices.length + gpus.length === 0) return [];
  const catalog = await readCdiCatalog(deps.cdiDirectories);
  const hookPath = await findNvidiaHook();
  const plans = gpus.map((request) => planGpus(request, catalog, hookPath));
  const names = [...cdiDevices, ...plans.flatMap((plan) => plan.cdiDevices)];
  return [...plans.map(({ edits }) => edits), ...(await cdiEdits(names, catalog, user))];
}

async function deviceEdits({ isPrivileged, devices = [] }: ContainerRequest): Promise<SpecEdits> {
  const all = isPrivileged ? await devicesBelow('/dev', '/dev') : [];
  const mapped = await Promise.all(devices.map(mapDevices));
  // One rule lets a privileged container use every device.
  return { devices: [...all.map((node) => ({ node, permissions: '' })), ...mapped.flat()] };
}

async function diskLimits(disks: readonly DiskLimit[], hasWeights: boolean): Promise<OciBlockIo> {
  const found = await Promise.all(
    disks.map(async ({ path, kind, value }) => {
      const { type, major, minor } = await requireDevice(path);
      if (type === 'b') return { kind, limit: { major, minor, rate: value } };
      const message = `I/O on ${path} cannot be limited: it is not a block device`;
      throw new ShoalError('failed_precondition', message);
    }),
  );
  const of = (wanted: DiskLimit['kind']) =>
    found.filter(({ kind }) => kind === wanted).map(({ limit }) => limit);
  const weights = of('weight').map(({ rate, ...disk }) => ({ ...disk, weight: rate }));
  return {
    weightDevice: hasWeights ? weights : [],
    throttleReadBpsDevice: of('readBytes'),
    throttleWriteBpsDevice: of('writeBytes'),
    throttleReadIOPSDevice: of('reads'),
    throttleWriteIOPSDevice: of('writes'),
  };
}

/** Rendered again, because the limits may have changed since the creation. */
async function resourcesOf(
  request: ContainerRequest,
  info: HostCapabilities,
): Promise<OciResources> {
  const plain = renderResources(request.resources, info);
  const rules = (request.deviceRules ?? []).map((rule) => ({
    allow: true,
    ...parseDeviceRule(rule),
  }));
  const devices = request.isPrivileged
    ? [{ allow: true, access: 'rwm' }]
    : [...plain.devices, ...rules];
  const { disks = [] } = request.resources;
  if (disks.length === 0 || !hasIoController(info)) return { ...plain, devices };
  const blockIO = { ...plain.blockIO, ...(await diskLimits(disks, info.hasIoWeight)) };
  return { ...plain, devices, blockIO };
}

/** With a user namespace, the spec names mapped mounts, and the start follows the links for those. */
async function followLinks(
  base: OciSpec,
  { mounts, firstId }: ContainerRequest,
): Promise<readonly OciMount[]> {
  if (firstId !== undefined) return base.mounts;
  const followed = base.mounts.map(async (mount) => {
    const asked = mounts.find(({ target }) => target === mount.destination);
    return asked?.volumeRoot ? { ...mount, source: await currentSourceOf(asked) } : mount;
  });
  return Promise.all(followed);
}

/** `base` is the spec of the creation. Errors: failed_precondition, invalid_argument. */
export async function resolveRunSpec(
  base: OciSpec,
  request: ContainerRequest,
  deps: RunSpecDeps,
): Promise<OciSpec> {
  const linux = {
    ...base.linux,
    namespaces: await joinNamespaces(base.linux.namespaces, request, deps),
    resources: await resourcesOf(request, deps.info),
  };
  const edits = [
    { env: await readSecretEnv(request) },
    await deviceEdits(request),
    ...(await vendorEdits(request, base.process.user, deps)),
    await shmEdits(request, deps),
    { mounts: await linkedVolumeMounts(request.mounts) },
  ];
  const rlimits = fitRlimits(base.process.rlimits, request.ulimits, deps.info);
  const process = { ...base.process, rlimits };
  const mounts = await followLinks(base, request);
  return edits.reduce<OciSpec>(applyEdits, { ...base, process, linux, mounts });
}
