/**
 * Mounts the files of images into containers. Each mount has a view snapshot that exists as long as
 * the container. The view is mounted on the node only while the runtime creates the container, whose
 * own mount then keeps the file system alive.
 */

import { join, relative } from 'node:path';
import { ShoalError, unlessCode, unlessMissing } from '#lib/errors';
import type { Mount } from '#proto/gen/containerd/types';
import { type Connection, callOptions } from '../../containerd-client/connection.ts';
import type { ImageStore } from '../../images/image-store.ts';
import { resolveInside } from '../../images/inside.ts';
import type { LayerChecks } from '../../images/layer-checks.ts';
import type { ImageViews } from '../../images/view.ts';
import type { ContainerRequest, MountRequest } from '../../runtime/types.ts';
import type { MapLayers } from '../userns/mapped-mounts.ts';
import type { ImageMount } from './record.ts';

export interface ImageMountsDeps {
  readonly connection: Connection;
  readonly store: Pick<ImageStore, 'find' | 'details'>;
  readonly views: ImageViews;
  readonly layerChecks: Pick<LayerChecks, 'ensure'>;
}

export class ImageMounts {
  readonly #snapshotter: string;
  readonly #deps: ImageMountsDeps;

  constructor(options: { readonly snapshotter: string }, deps: ImageMountsDeps) {
    this.#snapshotter = options.snapshotter;
    this.#deps = deps;
  }

  /**
   * Returns the images of a request, and its mounts with the paths that images will have. Errors:
   * not_found (no such image), invalid_argument (no such path in the image).
   */
  async resolve({ id, mounts }: ContainerRequest): Promise<{
    readonly images: readonly ImageMount[];
    readonly mounts: readonly MountRequest[];
  }> {
    const images: ImageMount[] = [];
    const resolved: MountRequest[] = [];
    for (const mount of mounts) {
      if (mount.type !== 'image') {
        resolved.push(mount);
        continue;
      }
      const chainId = await this.#chainOf(mount.source);
      await this.#deps.layerChecks.ensure(chainId);
      const key = `${id}-image-${images.length}`;
      const point = this.#deps.views.pointOf(key);
      images.push({ key, chainId, point });
      const path = await this.#pathInside(chainId, mount);
      resolved.push({ ...mount, type: 'bind', source: join(point, path) });
    }
    return { images, mounts: resolved };
  }

  async #chainOf(reference: string): Promise<string> {
    const image = await this.#deps.store.find(reference);
    if (image === undefined) throw new ShoalError('not_found', `No such image: ${reference}`);
    const { chainId } = await this.#deps.store.details(image.targetDigest);
    if (chainId !== '') return chainId;
    throw new ShoalError('invalid_argument', `image ${reference} has no files to mount`);
  }

  /** An image never changes, so a path that was resolved once stays inside. */
  async #pathInside(chainId: string, { source, subpath = '' }: MountRequest): Promise<string> {
    if (subpath === '') return '';
    const found = await this.#deps.views.withRoot(chainId, async (root) => {
      const path = await resolveInside(root, subpath);
      return path && { path: relative(root, path) };
    });
    if (found) return found.path;
    throw new ShoalError('invalid_argument', `image ${source} has no "${subpath}" inside it`);
  }

  /** Labels for the container's record, which keep the views from the garbage collector. */
  labels(images: readonly ImageMount[]): Readonly<Record<string, string>> {
    return Object.fromEntries(
      images.map(({ key }, index) => [
        `containerd.io/gc.ref.snapshot.${this.#snapshotter}/image-${index}`,
        key,
      ]),
    );
  }

  /** Creates the views, unless they exist. From then on, the images can be removed. */
  async create(images: readonly ImageMount[]): Promise<void> {
    for (const image of images) await this.#view(image);
  }

  async #view({ key, chainId }: ImageMount): Promise<readonly Mount[]> {
    const { snapshots } = this.#deps.connection.clients;
    const snapshotter = this.#snapshotter;
    const request = { snapshotter, key, parent: chainId, labels: {} };
    const made = await unlessCode(snapshots.view(request, callOptions), 'already_exists');
    return (made ?? (await snapshots.mounts({ snapshotter, key }, callOptions))).mounts;
  }

  /** Keeps the images mounted on the node during `work`. */
  async whileMounted<T>(
    images: readonly ImageMount[],
    mapLayers: MapLayers,
    work: () => Promise<T>,
  ): Promise<T> {
    const [image, ...others] = images;
    if (image === undefined) return work();
    await this.#deps.layerChecks.ensure(image.chainId);
    const mounts = mapLayers(await this.#view(image));
    return this.#deps.views.whileMounted(mounts, image.point, () =>
      this.whileMounted(others, mapLayers, work),
    );
  }

  async remove(images: readonly ImageMount[]): Promise<void> {
    const { snapshots } = this.#deps.connection.clients;
    for (const { key, point } of images) {
      await this.#deps.views.unmountLeftover(point);
      const request = { snapshotter: this.#snapshotter, key };
      await unlessMissing(snapshots.remove(request, callOptions));
    }
  }
}
