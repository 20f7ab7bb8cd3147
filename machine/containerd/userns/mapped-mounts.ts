/**
 * Mounts the layers and volumes of a container so that their owners are ids of its user namespace.
 * No file changes its owner on the disk. The mounts exist on the node only while the runtime creates
 * the container, or while its files are being opened: their copies then keep them alive.
 */
import { closeSync, mkdirSync, readdirSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { explain, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { bindFlag, unmount } from '#lib/linux/namespaces';
import { call, isErrno } from '#lib/linux/native';
import {
  type IdRow,
  type MountChanges,
  mountMapped,
  openOwnerOf,
  openUserNamespace,
} from '#lib/linux/user-namespaces';
import type { Logger } from '#lib/log';
import { idRowOf } from '#model/userns/ids';
import { cannotBePrivate } from '#model/userns/obstacles';
import type { Mount } from '#proto/gen/containerd/types';
import { topDirectory } from '../../images/layer-files.ts';
import { mappedMountsIn, namespacePathIn } from '../../oci/user-namespace.ts';
import { currentSourceOf } from '../../runtime/mount-source.ts';
import type { ContainerRequest } from '../../runtime/types.ts';

/**
 * The overlay writes its own files as the node's root, and silently becomes read-only if that has no
 * id on the disk. Only mounts have this row: no process of the container can become that user.
 */
const spareRow: IdRow = { inside: 0x7ffe_0000, outside: 0, count: 1 };

/** Returns a descriptor of the namespace that maps the mounts of a container. */
export function openMountMap(firstId: number): Promise<number> {
  return openUserNamespace([idRowOf(firstId), spareRow]);
}

/** Turns the mounts of a snapshot into those with the container's ids. */
export type MapLayers = (mounts: readonly Mount[]) => readonly Mount[];

export interface Mapping {
  readonly request: ContainerRequest;
  /** The mounts of the container's own snapshot. */
  readonly root: readonly Mount[];
  /** For a start: the network namespace, whose owner the container joins. */
  readonly netnsPath?: string | undefined;
}

export class MappedMounts {
  readonly #folder: string;
  readonly #logger: Logger;
  readonly #mutex = new KeyedMutex();

  constructor(folder: string, logger: Logger) {
    this.#folder = folder;
    this.#logger = logger;
  }

  folderOf(id: string): string {
    return join(this.#folder, id);
  }

  /** Only calls `work` if the container has no user namespace. Errors: failed_precondition. */
  async whileMapped<T>(mapping: Mapping, work: (mapLayers: MapLayers) => Promise<T>): Promise<T> {
    const { id, firstId } = mapping.request;
    if (firstId === undefined) return work((mounts) => mounts);
    try {
      return await this.#mutex.run(id, async () => work(await this.#mount(mapping, firstId)));
    } finally {
      // The kernel takes tens of milliseconds to unmount.
      void this.release(id);
    }
  }

  /** Also removes what a crash has left. Never rejects. */
  release(id: string): Promise<void> {
    const warn = (error: unknown): void =>
      this.#logger.warn('cannot remove the mapped mounts', { id, reason: explain(error) });
    return this.#mutex.run(id, () => this.#unmount(id)).catch(warn);
  }

  async releaseAll(): Promise<void> {
    const ids = statSync(this.#folder, { throwIfNoEntry: false }) ? readdirSync(this.#folder) : [];
    await Promise.all(ids.map((id) => this.release(id)));
  }

  /** All is in one tmpfs, so no file is ever deleted in a folder that may show a volume. */
  async #unmount(id: string): Promise<void> {
    const folder = this.folderOf(id);
    if (statSync(folder, { throwIfNoEntry: false }) === undefined) return;
    await unmount(folder);
    rmdirSync(folder);
  }

  async #mount({ request, root, netnsPath }: Mapping, firstId: number): Promise<MapLayers> {
    const folder = this.folderOf(request.id);
    await this.#unmount(request.id);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    call(`mount ${folder}`, 'mount', 'shoal-userns', folder, 'tmpfs', 0, 'mode=700');
    if (netnsPath !== undefined) pinOwner(netnsPath, namespacePathIn(folder));
    const snapshotter = topDirectory(root).replace(/\/snapshots\/\d+(\/fs)?$/, '');
    const layers = join(folder, 'layers');
    const map = await openMountMap(firstId);
    try {
      mountAt(request, snapshotter, layers, { namespaceFd: map, clearsFlags: true });
      for (const { mount, path } of mappedMountsIn(folder, request)) {
        // The runtime gives a read-only mount the flags of its request, and no others.
        const clearsFlags = mount.options.includes('ro');
        const namespaceFd = mount.isShifted ? undefined : map;
        mountAt(request, await currentSourceOf(mount), path, { namespaceFd, clearsFlags });
      }
    } finally {
      closeSync(map);
    }
    const moved = (text: string): string => text.replaceAll(`${snapshotter}/`, () => `${layers}/`);
    return (mounts) =>
      mounts.map((one) => ({ ...one, source: moved(one.source), options: one.options.map(moved) }));
  }
}

function pinOwner(netnsPath: string, path: string): void {
  const owner = openOwnerOf(netnsPath);
  try {
    writeFileSync(path, '');
    call(`mount ${path}`, 'mount', `/proc/self/fd/${owner}`, path, 'none', bindFlag, '');
  } finally {
    closeSync(owner);
  }
}

/** A missing source is left out: the runtime names it, and `cp` does without it. */
function mountAt(
  { name }: ContainerRequest,
  source: string,
  target: string,
  changes: MountChanges,
): void {
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) return;
  if (stats.isDirectory()) mkdirSync(target);
  else writeFileSync(target, '');
  try {
    mountMapped(source, target, changes);
  } catch (error) {
    if (!isErrno(error, 'EINVAL')) throw new ShoalError('failed_precondition', explain(error));
    throw cannotBePrivate(`container ${name}`, `the file system of ${source} cannot map owners`);
  }
}
