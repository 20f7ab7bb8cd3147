/**
 * Creates a container: its record and its snapshot. The record comes first, because it refers to
 * the snapshot, which protects the snapshot from the garbage collector without a lease.
 */

import { isDeepStrictEqual } from 'node:util';
import { isShoalError, ShoalError, unlessCode } from '#lib/errors';
import { isWasm } from '#model/base/platform';
import { signalNumber } from '#model/kernel/signals';
import { plainRuntime } from '#model/service/runtimes';
import { cannotBePrivate } from '#model/userns/obstacles';
import { createContainer } from '#proto/gen/containerd/containers';
import { Options } from '#proto/gen/containerd/runc';
import type { Mount } from '#proto/gen/containerd/types';
import { createAny } from '#proto/gen/google';
import { callOptions } from '../../containerd-client/connection.ts';
import { jsonAny, typeUrls } from '../../containerd-client/values.ts';
import type { ImageDetails } from '../../images/image-store.ts';
import { withLease } from '../../images/lease.ts';
import { unpackLayers } from '../../images/unpack.ts';
import { mergeStopSignal } from '../../oci/command.ts';
import { ignoredLimits } from '../../oci/limits.ts';
import { readSecretEnv } from '../../oci/secret-env.ts';
import { renderSpec, specJson } from '../../oci/spec.ts';
import { inUserNamespace } from '../../oci/user-namespace.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import { keepLockedFlags } from '../userns/locked-flags.ts';
import { type ContainersDeps, type ContainersOptions, runtimeName } from './deps.ts';
import { fillPlainSnapshot } from './init-layer.ts';
import { imageLabel, nameLabels, renderExtension, type StoredRecord } from './record.ts';
import type { RecordStore } from './record-store.ts';

/** containerd's own rule, which also keeps ids usable as file names. */
const idPattern = /^[A-Za-z0-9]+(?:[._-][A-Za-z0-9]+)*$/;
const idLengthMax = 76;

export class Creator {
  readonly #options: ContainersOptions;
  readonly #deps: ContainersDeps;
  readonly #records: RecordStore;

  constructor(options: ContainersOptions, deps: ContainersDeps, records: RecordStore) {
    this.#options = options;
    this.#deps = deps;
    this.#records = records;
  }

  /**
   * Returns the mounts of the root file system. Errors: not_found (no such image), already_exists
   * (the id belongs to a container with another request), invalid_argument, failed_precondition.
   */
  async create(request: ContainerRequest): Promise<readonly Mount[]> {
    if (!idPattern.test(request.id) || request.id.length > idLengthMax) {
      throw new ShoalError('invalid_argument', `container id ${request.id} is not usable`);
    }
    // Refuse an unusable secret now, while the task that this one replaces still runs.
    await readSecretEnv(request);
    const image = await this.#image(request);
    const isModule = isWasm(image.config.platform);
    const runtime = await this.#deps.runtimes.choose(request, isModule);
    if (request.firstId !== undefined) {
      const obstacle = await this.#deps.owners.obstacle(image.chainId);
      if (obstacle !== '') throw cannotBePrivate(`container ${request.name}`, obstacle);
    }
    const users = await this.#deps.users.read(image.chainId);
    const hasImages = request.mounts.some(({ type }) => type === 'image');
    const { images, mounts } = hasImages
      ? await this.#deps.imageMounts.resolve(request)
      : { images: [], mounts: request.mounts };
    const plain = renderSpec({
      request: { ...request, mounts },
      image: image.config,
      users,
      info: this.#deps.info,
      cgroupParent: this.#options.cgroupParent,
    });
    const folder = this.#deps.mappedMounts.folderOf(request.id);
    const spec = await keepLockedFlags(inUserNamespace(plain, request, folder), request);
    for (const warning of ignoredLimits(request.resources, this.#deps.info)) {
      this.#deps.logger.warn(warning, { container: request.name });
    }
    const stopSignal = mergeStopSignal(request.stopSignal, image.config);
    signalNumber(stopSignal);
    const record: StoredRecord = {
      request,
      commandLine: spec.process.args,
      stopSignal,
      cgroupsPath: spec.linux.cgroupsPath,
      ...(runtime.name === plainRuntime ? {} : { runtime: runtime.name }),
      ...(isModule ? { isWasm: true } : {}),
      ...(hasImages ? { images } : {}),
    };
    await this.#createRecord(record, specJson(spec), image, runtime.binary);
    if (hasImages) await this.#deps.imageMounts.create(images);
    const root = await this.#prepareUnpacked(request.id, image);
    // The container of a task does not outlive a power cut, so it need not wait for the disk.
    if (request.isRestartable) {
      await this.#deps.layerSyncs.flush();
      await this.#deps.layerFiles.syncNew(root);
    }
    return root;
  }

  /**
   * Returns the mounts of an existing container. Creates its snapshot if a crash prevented that.
   */
  async mounts(id: string): Promise<readonly Mount[]> {
    await this.#deps.layerChecks.ensureBelow(id);
    try {
      return await this.#mountsOf(id);
    } catch (error) {
      if (!isShoalError(error, 'not_found')) throw error;
      const { request, startedAt, exit } = await this.#records.get(id);
      // A new snapshot would not have the files that the container wrote in its earlier run.
      if (startedAt !== undefined || exit !== undefined) throw error;
      return this.#prepareUnpacked(id, await this.#image(request));
    }
  }

  async #mountsOf(id: string): Promise<readonly Mount[]> {
    const { snapshotter } = this.#options;
    const { snapshots } = this.#deps.connection.clients;
    return (await snapshots.mounts({ snapshotter, key: id }, callOptions)).mounts;
  }

  async #image(request: ContainerRequest): Promise<ImageDetails> {
    const info = await this.#deps.store.find(request.image);
    if (info && request.admittedId && info.configDigest !== request.admittedId) {
      const message = `image ${request.image} has changed while its signature was checked`;
      throw new ShoalError('aborted', `container ${request.name}: ${message}: try again`);
    }
    if (info !== undefined) {
      const image = await this.#deps.store.details(info.targetDigest);
      await this.#deps.layerChecks.ensure(image.chainId);
      return image;
    }
    throw new ShoalError(
      'not_found',
      `container ${request.name}: image ${request.image} is not on this node: pull it first`,
    );
  }

  async #createRecord(
    record: StoredRecord,
    spec: string,
    image: ImageDetails,
    binaryName: string,
  ): Promise<void> {
    const { request, images } = record;
    const imageLabels = images === undefined ? {} : this.#deps.imageMounts.labels(images);
    // Only the owner of the output's pipes can open them again, as programs do with /dev/stdout.
    const { firstId = 0 } = request;
    const options = Options.encode(Options.create({ binaryName, ioUid: firstId, ioGid: firstId }));
    const container = createContainer({
      id: request.id,
      image: request.image,
      labels: { ...nameLabels(request), [imageLabel]: image.configDigest, ...imageLabels },
      runtime: {
        name: runtimeName,
        options: createAny({ type_url: typeUrls.runcOptions, value: options }),
      },
      spec: jsonAny(typeUrls.spec, spec),
      snapshotter: this.#options.snapshotter,
      snapshotKey: request.id,
      extensions: renderExtension(record),
    });
    try {
      await this.#records.create(container);
      this.#deps.emit({ kind: 'create', id: request.id });
    } catch (error) {
      if (!isShoalError(error, 'already_exists')) throw error;
      await this.#requireSame(request);
    }
  }

  /** Allows a repeated `create`, but not another request with the same id. */
  async #requireSame(request: ContainerRequest): Promise<void> {
    const existing = await this.#records.find(request.id);
    const plain: unknown = JSON.parse(JSON.stringify(request));
    if (isDeepStrictEqual(existing?.request, plain)) return;
    throw new ShoalError(
      'already_exists',
      `container ${request.name}: id ${request.id} belongs to another container`,
    );
  }

  /** Unpacks the image first if needed: another client may have pulled it without unpacking. */
  async #prepareUnpacked(id: string, image: ImageDetails): Promise<readonly Mount[]> {
    const mounts = await unlessCode(this.#prepare(id, image.chainId), 'not_found');
    if (mounts !== undefined) return mounts;
    const { snapshotter } = this.#options;
    const input = { ...image, diffIds: image.config.diffIds };
    await withLease(this.#deps, (clients) =>
      unpackLayers(clients, { ...this.#deps, snapshotter }, input),
    );
    return this.#prepare(id, image.chainId);
  }

  async #prepare(id: string, parent: string): Promise<readonly Mount[]> {
    const { snapshotter } = this.#options;
    const { snapshots } = this.#deps.connection.clients;
    try {
      const request = { snapshotter, key: id, parent, labels: {} };
      const { mounts } = await snapshots.prepare(request, callOptions);
      await fillPlainSnapshot(mounts);
      return mounts;
    } catch (error) {
      if (isShoalError(error, 'already_exists')) return this.#mountsOf(id);
      throw error;
    }
  }
}
