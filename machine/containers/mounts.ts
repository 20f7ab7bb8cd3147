/** Finds or creates the sources of a container's mounts on this node, and renders the mounts. */

import { isAbsolute, posix } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { abortable, settleAll } from '#lib/signal';
import { taskIdLabel } from '#model/base/task-name';
import { anonymousSubpathRefusal, rootTargetRefusal, subpathRefusal } from '#model/checks/mount';
import { copyLabel } from '#model/copies/names';
import { settings } from '#model/settings/table';
import type { TemplateContext } from '#model/templates/expand';
import { expandTemplate } from '#model/templates/expand';
import { cannotBePrivate, withDriverOrOptions } from '#model/userns/obstacles';
import { anonymousPathsMax, anonymousVolumeName, firstTaskIdOf } from '#model/volumes/anonymous';
import { containerFilesAdvice, isContainerFilesPath } from '#model/volumes/engine-paths';
import { namedVolumeMounts, sourceKey } from '#model/volumes/mounts';
import type { Mount, Task, TaskVolumes } from '#proto/gen/swarm';
import {
  createDriver,
  createMount,
  createMountBindOptions,
  createMountVolumeOptions,
  MountType,
} from '#proto/gen/swarm';
import type { ImageInfo } from '../images/types.ts';
import type { ContainerInfo, MountRequest, Runtime } from '../runtime/types.ts';
import type { BindSource } from '../volumes/bind-sources.ts';
import { hasShareBelow, isOnShare } from '../volumes/folder-kinds.ts';
import { isSocketPath } from '../volumes/node-paths.ts';
import { isPluginMount } from '../volumes/plugins/container-mounts.ts';
import type { PluginVolumes } from '../volumes/plugins/plugin-volumes.ts';
import { isPluginDriver } from '../volumes/plugins/requests.ts';
import type { Origin } from '../volumes/records.ts';
import { requireUnmoved, subpathOf } from '../volumes/subpaths.ts';
import { containersWith } from '../volumes/volume-users.ts';
import type { LocalVolumes, Volume, VolumeDemands, VolumeRequest } from '../volumes/volumes.ts';
import { bindOptions, neededPropagation, tmpfsOptions } from './mount-options.ts';
import { isAlive, type VolumeHeirs } from './volume-heirs.ts';

/** The mounts to prepare, and the context that they need. */
export interface MountInput {
  readonly mounts: readonly Mount[];
  /** Paths that the image declares as volumes. */
  readonly imageVolumes: readonly string[];
  /** The driver of the image's volumes; absent for `local`. */
  readonly volumeDriver?: string | undefined;
  readonly taskId: string;
  /** Set if the task gets the anonymous volumes that an earlier one has created. */
  readonly inherited?: { readonly firstTaskId: string; readonly heirs: VolumeHeirs } | undefined;
  /** Values for the templates in the mounts; undefined if there are no templates. */
  readonly context: TemplateContext | undefined;
  /** What the leader says about the volumes of a task. */
  readonly localVolumes?: TaskVolumes | undefined;
  /** The volumes that get their files and folders when the container starts. */
  readonly carriedVolumes?: readonly string[];
  /** Without an origin, an anonymous volume is removed with its container, whatever files it has. */
  readonly originOf?: (path: string) => Origin | undefined;
  /** The container must write to no share, although the node has it. */
  readonly isIsolated?: boolean;
  /** The container's name, if it has its own user namespace. That can map only plain volumes. */
  readonly privateName?: string | undefined;
  /** For a task: the copy of a stack that it belongs to, or ''. Its volumes must belong to the same. */
  readonly copyId?: string;
}

/** The parts of the machine that mounts need. */
export interface MountParts {
  readonly disk: Disk;
  readonly runtime: Runtime;
  readonly volumes: LocalVolumes;
  /** Without it, volumes of other drivers than `local` are refused. */
  readonly pluginVolumes?: PluginVolumes | undefined;
  /** During a takeover: throws if Docker still runs a container with one of these volumes. */
  readonly refuseDockerUsers?: RefuseDockerUsers;
}

/** `ownNames` are those of this node's containers. */
export type RefuseDockerUsers = (
  volumes: readonly string[],
  ownNames: readonly string[],
) => Promise<void>;

export interface MountDeps extends Omit<MountParts, 'runtime'> {
  /** Ends the wait for a plugin. */
  readonly signal?: AbortSignal;
  /** Finds an image that is to be mounted, or pulls it. */
  findImage(reference: string): Promise<ImageInfo>;
  /** Copies what the image has at `path` into a volume that is still empty. */
  fill(volume: Volume, path: string): Promise<void>;
}

/** The volumes of this node, each of which starts with the image's content at its path. */
export function mountDepsOf(
  image: ImageInfo,
  { disk, volumes, pluginVolumes, runtime }: MountParts,
  signal: AbortSignal,
  findImage: MountDeps['findImage'],
): MountDeps {
  /** Whether a container has mounted the volume, or will mount it at its start. */
  const isMounted = async (volume: string): Promise<boolean> =>
    containersWith(await runtime.containers.list(), volume).some(({ state }) => state !== 'exited');
  return {
    disk,
    volumes,
    pluginVolumes,
    signal,
    findImage,
    fill: (volume, path) =>
      volumes.fill(
        volume,
        async () => volume.ownerTaskId === '' && (await isMounted(volume.name)),
        (directory) => runtime.images.copyOut(image.name, path, directory, signal),
      ),
  };
}

export async function prepareMounts(input: MountInput, deps: MountDeps): Promise<MountRequest[]> {
  const expanded = input.mounts.map((mount) => expandMount(mount, input.context));
  const ofImage = missingVolumes(expanded, input.imageVolumes);
  const all = [...expanded, ...ofImage.map((mount) => withDriver(mount, input.volumeDriver))];
  const demands = demandsOf(input, expanded);
  for (const [at, mount] of expanded.entries()) {
    const key = sourceKey(input.mounts[at]?.source ?? '');
    if (input.localVolumes?.shares.includes(key)) await requireShare(mount, deps.disk);
  }
  // A volume that appears after a failure would be missed by the cleanup.
  return settleAll(
    all.map((mount) => prepareMount(mount, { ...input, demands: demands.get(mount.source) }, deps)),
  );
}

interface OneMountInput extends MountInput {
  readonly demands: VolumeDemands | undefined;
}

/** By the names of the volumes. The leader names them by their sources, which may be templates. */
function demandsOf(
  { mounts, localVolumes }: MountInput,
  expanded: readonly Mount[],
): ReadonlyMap<string, VolumeDemands> {
  if (localVolumes === undefined) return new Map();
  const namesOf = (sources: readonly string[]): ReadonlySet<string> => {
    const wanted = new Set(sources);
    const chosen = expanded.filter((_, index) =>
      wanted.has(sourceKey(mounts[index]?.source ?? '')),
    );
    return new Set(chosen.map(({ source }) => source));
  };
  const [expected, unapproved] = [namesOf(localVolumes.expected), namesOf(localVolumes.unapproved)];
  const named = expanded.filter(({ source }) => source !== '');
  return new Map(
    named.map(({ source }) => [
      source,
      { isExpected: expected.has(source), isUnapproved: unapproved.has(source) },
    ]),
  );
}

/** The image's volumes, except where the spec mounts something at the same path. */
function missingVolumes(mounts: readonly Mount[], paths: readonly string[]): Mount[] {
  const taken = new Set(mounts.map(({ target }) => posix.join('/', target, '/')));
  return paths
    .filter((path) => !taken.has(posix.join('/', path, '/')))
    .map((path) => createMount({ type: MountType.VOLUME, target: posix.join('/', path) }));
}

/** Gives a volume the driver of `docker run --volume-driver`. */
export function withDriver(mount: Mount, name = ''): Mount {
  if (mount.type !== MountType.VOLUME || name === '') return mount;
  const driverConfig = createDriver({ name });
  return {
    ...mount,
    volumeOptions: createMountVolumeOptions({ ...mount.volumeOptions, driverConfig }),
  };
}

function expandMount(mount: Mount, context: TemplateContext | undefined): Mount {
  if (context === undefined) return mount;
  const source = expandTemplate(mount.source, context);
  return { ...mount, source, target: expandTemplate(mount.target, context) };
}

async function prepareMount(
  mount: Mount,
  input: OneMountInput,
  deps: MountDeps,
): Promise<MountRequest> {
  const { target } = mount;
  if (!isAbsolute(target)) throw invalid(mount, `mount target "${target}" is not absolute`);
  if (posix.normalize(target) === '/') throw invalid(mount, rootTargetRefusal);
  switch (mount.type) {
    case MountType.BIND: {
      const found = await prepareBindSource(mount, input, deps);
      const own = input.isIsolated ? await withoutShares(mount, found.source, deps.disk) : mount;
      const options = found.nodeVolumes ? inwardOnly(bindOptions(own)) : bindOptions(own);
      return { type: 'bind', ...found, target, options };
    }
    case MountType.TMPFS:
      return { type: 'tmpfs', source: '', target, options: tmpfsOptions(mount) };
    case MountType.VOLUME: {
      const { source, ...volume } = await prepareVolume(mount, input, deps);
      return { type: 'bind', source, target, options: bindOptions(mount), ...volume };
    }
    case MountType.IMAGE: {
      const subpath = mount.imageOptions?.subpath ?? '';
      requireInside(mount, subpath, 'image');
      const { name } = await deps.findImage(mount.source);
      return { type: 'image', source: name, target, options: ['rbind', 'rprivate', 'ro'], subpath };
    }
    case MountType.NPIPE:
    case MountType.CLUSTER:
      throw invalid(mount, 'this node cannot mount that type');
  }
}

const taskBindAdvice =
  ' (each node needs its own copy: copy the files there, build them into the image, or deploy ' +
  'the stack with --carry-paths)';

async function prepareBindSource(
  mount: Mount,
  { context }: MountInput,
  { disk, volumes }: MountDeps,
): Promise<BindSource> {
  if (!isAbsolute(mount.source)) {
    throw invalid(mount, `bind source "${mount.source}" is not absolute`);
  }
  const found = await volumes.binds.resolve(mount.source);
  const { source } = found;
  if ((await disk.stat(source)) !== undefined) {
    await requirePropagation(mount, source, volumes);
    return found;
  }
  if (mount.bindOptions?.createmountpoint !== true || isSocketPath(mount.source)) {
    const usual = context === undefined || isSocketPath(mount.source) ? '' : taskBindAdvice;
    const advice = isContainerFilesPath(source) ? `: ${containerFilesAdvice}` : usual;
    throw invalid(mount, `bind source path does not exist: ${source}${advice}`);
  }
  await disk.makeDirectory(source, 0o755);
  await requirePropagation(mount, source, volumes);
  return found;
}

/** A node that lacks the share has an empty folder in its place. The share's own server has the files. */
async function requireShare(mount: Mount, disk: Disk): Promise<void> {
  const path = await disk.realPath(mount.source).catch(() => mount.source);
  if ((await isOnShare(disk, path)) || (await disk.hasEntries(path).catch(() => true))) return;
  throw invalid(
    mount,
    `${mount.source} was on a shared file system, but is not on this node, and has no files: mount ` +
      `the share, or add ${mount.target} to the label ${settings.volumesShared.name}`,
  );
}

/** A share becomes read-only, and one that is mounted below the source is left out. */
async function withoutShares(mount: Mount, source: string, disk: Disk): Promise<Mount> {
  const path = await disk.realPath(source);
  const readonly = mount.readonly || (await isOnShare(disk, path));
  if (!(await hasShareBelow(disk, path))) return { ...mount, readonly };
  const bindOptions = createMountBindOptions({ ...mount.bindOptions, nonrecursive: true });
  return { ...mount, readonly, bindOptions };
}

/** The spec of an isolated task names no driver, but the node may have had the volume before. */
function foreignVolume(mount: Mount): ShoalError {
  const why =
    'has a driver or options, so it may be a share, which a rehearsal or a copy must not mount';
  return invalid(
    mount,
    `volume ${mount.source} of this node ${why}: remove it, or use another machine`,
  );
}

/** A copy of a stack must not write to other data, and takes its volumes with it when it is removed. */
function requireOwner(mount: Mount, { name, labels }: Volume, copyId: string | undefined): void {
  if (copyId === undefined || (labels[copyLabel] ?? '') === copyId) return;
  const why = copyId === '' ? 'belongs to a copy of a stack' : 'does not belong to this copy';
  throw invalid(mount, `volume ${name} of this node ${why}: choose another name`);
}

/** The mounts of linked volumes must not reach the node, where they would hide their records. */
function inwardOnly(options: readonly string[]): string[] {
  return options.map((option) => option.replace(/shared$/, 'slave'));
}

/** Without a shared mount on the node, the kernel would silently propagate nothing. */
async function requirePropagation(
  mount: Mount,
  source: string,
  volumes: LocalVolumes,
): Promise<void> {
  const needed = neededPropagation(mount);
  if (needed === undefined) return;
  const found = await volumes.mountContaining(source);
  if (found === undefined || found.isShared || (needed === 'slave' && found.isSlave)) return;
  const kind = needed === 'slave' ? 'shared or slave' : 'shared';
  const reason = `path ${source} is mounted on ${found.point} but it is not a ${kind} mount`;
  throw invalid(mount, `${reason}: run "mount --make-rshared ${found.point}" on the node`);
}

async function prepareVolume(
  mount: Mount,
  {
    taskId,
    context,
    demands,
    carriedVolumes = [],
    originOf,
    inherited,
    isIsolated,
    copyId,
    privateName,
  }: OneMountInput,
  { disk, volumes, pluginVolumes, signal, fill }: MountDeps,
): Promise<Pick<MountRequest, 'source' | 'subpath' | 'volume' | 'volumeRoot' | 'plugin'>> {
  const { labels = {}, driverConfig, subpath = '', nocopy = false } = mount.volumeOptions ?? {};
  const driver = driverConfig?.name ?? '';
  if (isPluginDriver(driver) && pluginVolumes === undefined) {
    throw invalid(mount, `the volume driver "${driver}" is not installed on this node`);
  }
  const isAnonymous = mount.source === '';
  if (isAnonymous && subpath !== '') throw invalid(mount, anonymousSubpathRefusal);
  requireInside(mount, subpath, 'volume');
  const expanded = (values: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => [
        key,
        context === undefined ? value : expandTemplate(value, context),
      ]),
    );
  const request = {
    name: isAnonymous ? anonymousVolumeName(taskId, mount.target) : mount.source,
    labels: { ...expanded(labels), ...(copyId && { [copyLabel]: copyId }) },
    options: expanded(driverConfig?.options ?? {}),
    ownerTaskId: isAnonymous ? taskId : '',
  };
  const refuseForeign = (): void => {
    if (isIsolated) throw foreignVolume(mount);
    if (privateName)
      throw cannotBePrivate(`container ${privateName}`, withDriverOrOptions(request.name));
  };
  // A subpath can only be mounted if the volume has content already.
  const takesContent = !nocopy && subpath === '';
  if (pluginVolumes !== undefined) {
    const providing = pluginVolumes.provide({ ...request, driver }, demands);
    // An anonymous volume that appears after an abort would be missed by the cleanup.
    const found = await (signal && !isAnonymous ? abortable(providing, signal) : providing);
    if (found !== undefined) {
      refuseForeign();
      const source = pluginVolumes.containers.sourceOf(found.name, subpath);
      return { source, volume: found.name, plugin: { driver: found.driver, takesContent } };
    }
  }
  const origin = isAnonymous ? originOf?.(mount.target) : undefined;
  const volume = await provideLocal({ ...request, origin }, { demands, inherited }, volumes);
  if (Object.keys(volume.options).length > 0) refuseForeign();
  requireOwner(mount, volume, copyId);
  return volumes.use([volume.name], async () => {
    if (takesContent) await fill(volume, mount.target);
    await volumes.anonymous.noteFilled(volume);
    if (subpath !== '' && carriedVolumes.includes(volume.name)) {
      const volumeRoot = await disk.realPath(volume.mountpoint);
      const source = posix.resolve(volumeRoot, subpath);
      return { source, volume: volume.name, subpath, volumeRoot };
    }
    const source = await subpathOf(disk, volume, subpath);
    return { source, volume: volume.name, ...(subpath !== '' && { subpath }) };
  });
}

/** An anonymous volume with options has its files in memory or elsewhere, and is not passed on. */
function provideLocal(
  { origin, ...request }: VolumeRequest,
  { demands, inherited }: Pick<OneMountInput, 'demands' | 'inherited'>,
  volumes: LocalVolumes,
): Promise<Volume> {
  const provide = (name: string): Promise<Volume> =>
    volumes.provide({ ...request, name, origin: origin && { ...origin, imageFiles: 0 } }, demands);
  if (!origin || !inherited || Object.keys(request.options).length > 0)
    return provide(request.name);
  const name = anonymousVolumeName(inherited.firstTaskId, origin.path);
  return inherited.heirs.claim(inherited.firstTaskId, [origin], () => provide(name));
}

/**
 * Calls `start` once the file systems of the container's volumes are mounted. The signal ends the
 * wait for a plugin.
 */
export async function startWithVolumes<T>(
  id: string,
  { disk, runtime, volumes, pluginVolumes, refuseDockerUsers }: MountParts,
  start: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const info = await runtime.containers.inspect(id);
  const mounts = info?.request.mounts ?? [];
  const all = mounts.flatMap(({ volume }) => volume ?? []);
  if (refuseDockerUsers !== undefined && all.length > 0 && (await volumes.links.areShared())) {
    const ownNames = (await runtime.containers.list()).map(({ name }) => name);
    await refuseDockerUsers(all, ownNames);
  }
  const local = localMountsOf(mounts);
  const names = local.map(({ volume }) => volume);
  // Plugins come first, so that no local volume is held while one of them hangs.
  const release = info && (await pluginVolumes?.containers.hold(info, signal));
  try {
    return await volumes.use(names, async () => {
      // The runtime follows and checks the links below a `volumeRoot`.
      for (const { volume, source, volumeRoot = source } of local)
        await requireUnmoved(disk, await volumes.find(volume), volumeRoot);
      return start();
    });
  } finally {
    release?.();
  }
}

/** The mounts of volumes of the driver `local`. */
function localMountsOf(
  mounts: readonly MountRequest[],
): readonly (MountRequest & { readonly volume: string })[] {
  return mounts
    .filter((mount): boolean => !isPluginMount(mount))
    .flatMap(({ volume, ...mount }) => (volume === undefined ? [] : [{ ...mount, volume }]));
}

/** Call after the removal of a container. Volumes that it lent with `--volumes-from` stay. */
export async function removeAnonymousVolumes(
  ownerId: string,
  { runtime, volumes, pluginVolumes }: Omit<MountParts, 'disk'>,
): Promise<void> {
  const usersOf = async (name: string) => containersWith(await runtime.containers.list(), name);
  // The earlier tasks of the replica do not run again, and would not remove the volume.
  const mayRun = (one: ContainerInfo): boolean => isAlive(one) || !one.labels[taskIdLabel];
  await volumes.removeOwnedBy(ownerId, async (name) => (await usersOf(name)).some(mayRun));
  await pluginVolumes?.removeOwnedBy(ownerId, async (name) => (await usersOf(name)).length > 0);
}

function requireInside(mount: Mount, subpath: string, where: 'image' | 'volume'): void {
  const refusal = subpathRefusal(subpath, where);
  if (refusal !== undefined) throw invalid(mount, refusal);
}

/** Where the container of a task has volumes that its spec does not name, also those of a takeover. */
export function anonymousPathsOf(task: Task, mounts: readonly MountRequest[]): string[] {
  const mayBeNamed = (path: string): boolean =>
    namedVolumeMounts(task.spec).some(
      ({ target }) => target.includes('{{') || isSameTarget(target, path),
    );
  const isAnonymous = ({ volume, target }: MountRequest): boolean =>
    volume === anonymousVolumeName(firstTaskIdOf(task), target) ||
    (Boolean(volume) && !mayBeNamed(target));
  return mounts
    .filter(isAnonymous)
    .slice(0, anonymousPathsMax)
    .map(({ target }) => target);
}

export function isSameTarget(a: string, b: string): boolean {
  return posix.join('/', a, '/') === posix.join('/', b, '/');
}

const typeNames: Readonly<Record<MountType, string>> = {
  [MountType.BIND]: 'bind',
  [MountType.VOLUME]: 'volume',
  [MountType.TMPFS]: 'tmpfs',
  [MountType.NPIPE]: 'npipe',
  [MountType.CLUSTER]: 'cluster',
  [MountType.IMAGE]: 'image',
};

function invalid(mount: Mount, reason: string): ShoalError {
  const text = `invalid mount config for type "${typeNames[mount.type]}": ${reason}`;
  return new ShoalError('invalid_argument', text);
}
