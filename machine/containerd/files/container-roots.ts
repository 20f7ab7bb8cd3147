/**
 * Opens the files of containers from outside, as Docker does for `cp`: the root file system with its
 * volumes and bind mounts, but without tmpfs and the kernel's file systems. The container may run or
 * not. All users of a container share one view, because the same files must not be mounted twice.
 */
import { closeSync } from 'node:fs';
import { type FileHandle, mkdir, open, readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { assert } from '#lib/assert';
import { within } from '#lib/clock';
import { ShoalError, unlessMissing } from '#lib/errors';
import { fromBytes } from '#lib/files/walk';
import { openUserNamespace } from '#lib/linux/user-namespaces';
import { idRowOf } from '#model/userns/ids';
import type { Mount } from '#proto/gen/containerd/types';
import { callOptions } from '../../containerd-client/connection.ts';
import { textOf } from '../../containerd-client/values.ts';
import { type ImageViews, shortenLowerdirs } from '../../images/view.ts';
import type { OciMount, OciSpec } from '../../oci/oci.ts';
import { currentSourceOf } from '../../runtime/mount-source.ts';
import type {
  ContainerRequest,
  ContainerRoot,
  FileChange,
  MountRequest,
} from '../../runtime/types.ts';
import { unescapeField } from '../../volumes/file-system.ts';
import type { ContainersDeps } from '../containers/deps.ts';
import type { ImageMounts } from '../containers/image-mounts.ts';
import { initPaths } from '../containers/init-layer.ts';
import { parseStored } from '../containers/record.ts';
import { isSubpath, lastSubpathsOf, requireOwnSubpaths } from '../containers/subpath-check.ts';
import { bindAll, bindAllInChild } from './binds.ts';
import { changesOf } from './changes.ts';
import { type FirstMount, PrivateMounts, safeOptions } from './private-mounts.ts';

/** A client that reads slowly must not keep a container from starting for longer. */
const startWaitMsMax = 10_000;
const upperOption = 'upperdir=';

const scopes = ['all', 'own'] as const;
type Scope = (typeof scopes)[number];

export interface ContainerRootsDeps
  extends Pick<ContainersDeps, 'clock' | 'connection' | 'mappedMounts'> {
  /** Any directory. The mounts on it are private. */
  readonly mountPoint: string;
  readonly imageMounts: Pick<ImageMounts, 'whileMounted'>;
  readonly views: Pick<ImageViews, 'withRoot'>;
  readonly snapshotter: string;
  /** The mounts of the container's own files. */
  rootMounts(id: string): Promise<readonly Mount[]>;
}

interface OpenedFiles {
  readonly mounts: PrivateMounts;
  readonly mountPaths: readonly string[];
  readonly request: ContainerRequest;
}

type OpenIds = NonNullable<ContainerRoot['ids']> & { close(): void };

interface View {
  readonly opening: Promise<OpenedFiles>;
  /** Resolves when the last user has closed it. */
  readonly closed: PromiseWithResolvers<void>;
  users: number;
}

export class ContainerRoots {
  readonly #deps: ContainerRootsDeps;
  readonly #views = new Map<string, View>();

  constructor(deps: ContainerRootsDeps) {
    this.#deps = deps;
  }

  /** Errors: not_found, unavailable. */
  async open(id: string, scope: Scope): Promise<ContainerRoot> {
    const key = `${id} ${scope}`;
    const view = this.#views.getOrInsertComputed(key, () => ({
      opening: this.#mount(id, scope),
      closed: Promise.withResolvers<void>(),
      users: 0,
    }));
    view.users += 1;
    let ids: OpenIds | undefined;
    const close = async (): Promise<void> => {
      ids?.close();
      ids = undefined;
      view.users -= 1;
      if (view.users > 0) return;
      this.#views.delete(key);
      await view.opening.then(
        ({ mounts }) => mounts.close(),
        () => undefined,
      );
      view.closed.resolve();
    };
    try {
      const { mounts, mountPaths, request } = await view.opening;
      ids = await openIds(request.firstId);
      return { directory: mounts.root, mountPaths, ids, close };
    } catch (error) {
      await close();
      throw error;
    }
  }

  /** See `changesOf`. Errors: not_found, unavailable. */
  async changes(id: string, signal: AbortSignal): Promise<readonly FileChange[]> {
    const { connection, snapshotter, views, rootMounts } = this.#deps;
    const { directory: current, mountPaths, ids, close } = await this.open(id, 'own');
    try {
      const [mount] = await rootMounts(id);
      const upper = mount?.options.find((option) => option.startsWith(upperOption));
      const written = upper && (await open(upper.slice(upperOption.length), 'r'));
      try {
        const { snapshots } = connection.clients;
        const { info } = await snapshots.stat({ snapshotter, key: id }, callOptions);
        const compare = async (image: FileHandle | undefined): Promise<readonly FileChange[]> => {
          const trees = { current, image, written: written || undefined, firstId: ids?.firstId };
          const created = new Set([...mountPaths, ...(written ? [] : initPaths)]);
          const changes: FileChange[] = [];
          for await (const change of changesOf({ ...trees, mountPaths: created })) {
            signal.throwIfAborted();
            changes.push(change);
          }
          return changes;
        };
        const found = await views.withRoot(info?.parent ?? '', async (root) => {
          const image = await open(root, 'r');
          return compare(image).finally(() => image.close());
        });
        return found ?? (await compare(undefined));
      } finally {
        if (written) await written.close();
      }
    } finally {
      await close();
    }
  }

  /** Resolves when the container can start: its files are not open, or not for much longer. */
  async whenClosed(id: string): Promise<void> {
    const views = scopes.flatMap((scope) => this.#views.get(`${id} ${scope}`) ?? []);
    if (views.length === 0) return;
    const closed = Promise.all(views.map((view) => view.closed.promise));
    await within(this.#deps.clock, startWaitMsMax, closed);
  }

  async #mount(id: string, scope: Scope): Promise<OpenedFiles> {
    const { connection, mountPoint, rootMounts, imageMounts, mappedMounts } = this.#deps;
    const found = await unlessMissing(connection.clients.containers.get({ id }, callOptions));
    if (found?.container === undefined) {
      throw new ShoalError('not_found', `No such container: ${id}`);
    }
    const { mounts } = JSON.parse(textOf(found.container.spec)) as OciSpec;
    const record = parseStored(found.container);
    if (record === undefined) throw new ShoalError('not_found', `No such container: ${id}`);
    const { request } = record;
    const root = await rootMounts(id);
    await mkdir(mountPoint, { recursive: true, mode: 0o700 });
    return mappedMounts.whileMapped({ request, root }, async (mapLayers) => {
      const [mount] = mapLayers(root);
      assert(mount !== undefined, 'a snapshot has a mount');
      const first = firstMount(mount, await readFile('/proc/self/mountinfo', 'utf8'));
      if (scope === 'own') {
        const mountPaths = mounts.map(({ destination }) => posix.normalize(destination));
        return { mounts: await PrivateMounts.open(first, mountPoint), mountPaths, request };
      }
      const bind = (): Promise<OpenedFiles> => this.#mountAll(first, request, mounts);
      return imageMounts.whileMounted(record.images ?? [], mapLayers, bind);
    });
  }

  async #mountAll(
    first: FirstMount,
    request: ContainerRequest,
    mounts: readonly OciMount[],
  ): Promise<OpenedFiles> {
    const { clock, mountPoint } = this.#deps;
    const { firstId } = request;
    const bind = request.mounts.some(({ plugin }) => plugin) ? bindAllInChild : bindAll;
    // The file system of a plugin may hang, so the daemon does not look at it.
    const local = request.mounts.filter((one) => isSubpath(one) && !one.plugin);
    // Mapped mounts were made just now, and the spec does not have their sources.
    const current = async (one: MountRequest) => ({
      destination: one.target,
      source: await currentSourceOf(one),
    });
    const sources = firstId === undefined ? mounts : await Promise.all(local.map(current));
    const subpaths = await lastSubpathsOf(local, sources);
    // A source that is gone now may be a link a moment later.
    const isGone = ({ destination }: OciMount): boolean =>
      local.some(({ target }) => target === destination) &&
      !subpaths.some(({ target }) => target === destination);
    const opened = await PrivateMounts.open(first, mountPoint);
    try {
      const present = mounts.filter((one) => !isGone(one));
      const binds = { mounts: present, mountPoint, namespace: opened.namespacePath, firstId };
      const mountPaths = await bind(opened.root, binds, clock);
      await requireOwnSubpaths(`/proc/self/fd/${opened.root.fd}`, subpaths);
      return { mounts: opened, mountPaths, request };
    } catch (error) {
      await opened.close();
      throw error;
    }
  }
}

/** A namespace with the container's ids, which also a stopped container's files are read in. */
async function openIds(firstId: number | undefined): Promise<OpenIds | undefined> {
  if (firstId === undefined) return undefined;
  const fd = await openUserNamespace([idRowOf(firstId)]);
  return { firstId, namespacePath: `/proc/${process.pid}/fd/${fd}`, close: () => closeSync(fd) };
}

/** The files of a running container are mounted already. */
export function firstMount(mount: Mount, mountinfo: string): FirstMount {
  const upper = mount.options.find((option) => option.startsWith(upperOption));
  const mounted = upper && mountPointOf(upper, mountinfo);
  if (mounted) return { folder: '/', args: ['-o', `bind,${safeOptions}`, '--', mounted] };
  const { folder, options } = shortenLowerdirs(mount.options);
  const type = mount.type === 'bind' ? 'none' : mount.type;
  const text = [...options, safeOptions].join(',');
  return { folder, args: ['-t', type, '-o', text, '--', mount.source] };
}

/** Where the file system with this option is mounted. */
function mountPointOf(option: string, mountinfo: string): string | undefined {
  for (const line of mountinfo.split('\n')) {
    const [place = '', system = ''] = line.split(' - ');
    const options = fromBytes(unescapeField(system.split(' ')[2] ?? '')).split(',');
    if (options.includes(option)) return fromBytes(unescapeField(place.split(' ')[4] ?? ''));
  }
  return undefined;
}
