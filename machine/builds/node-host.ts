/** Gives the instructions of one Dockerfile the node's images, networks and buildah. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Standalone } from '../containers/standalone/standalone.ts';
import type { LentNetwork, NetworkSettings } from '../containers/standalone/types.ts';
import type { Platform } from '../images/registry-client/platform.ts';
import { serveAgent } from './agents.ts';
import { type BaseDeps, findBaseImage } from './base-images.ts';
import { type BuildPlaces, buildArguments, sharedPaths } from './buildah/arguments.ts';
import type { Buildah, Endpoint } from './buildah/buildah.ts';
import type { Generations } from './buildah/generations.ts';
import { callKey, type Results } from './buildah/results.ts';
import type { ImageLayers } from './buildah/storage.ts';
import { BuildContext } from './context/context.ts';
import { checkOut, type RemoteDeps } from './context/remote.ts';
import type { Sources } from './context/sources.ts';
import type { BuildahCall, BuildHost, Repository } from './dockerfile/host.ts';
import type { ImageDocument } from './dockerfile/image-document.ts';
import type { BuildRequest, Report } from './types.ts';
import type { Workspace } from './workspace.ts';

export interface BuildParts {
  readonly request: BuildRequest;
  readonly buildah: Buildah;
  readonly workspace: Workspace;
  readonly results: Results;
  readonly generations: Generations;
  readonly swarm?: BaseDeps['swarm'];
  readonly report: Report;
  readonly signal: AbortSignal;
}

export interface NodeHostDeps extends RemoteDeps, BuildParts, BaseDeps {
  readonly standalone: Pick<Standalone, 'withNetwork'>;
  readonly sources: Pick<Sources, 'files' | 'stampOf'>;
  readonly endpoint: () => Promise<Endpoint>;
  readonly cgroup: string;
}

type NetworkName = NonNullable<BuildahCall['network']>;

function settingsOf(name: NetworkName, wanted: NetworkSettings): NetworkSettings {
  if (name === 'default') return wanted;
  const { hostname, hosts, dns } = wanted;
  return { kind: name, networks: [], isOnBridge: false, ports: [], hostname, hosts, dns };
}

export class NodeHost implements BuildHost {
  readonly scratch: BuildHost['scratch'];
  readonly report: Report;
  readonly signal: AbortSignal;
  readonly #deps: NodeHostDeps;
  readonly #networks = new Map<NetworkName, Promise<LentNetwork>>();
  readonly #agents = new Map<string, string>();
  #count = 0;

  private constructor(deps: NodeHostDeps) {
    const { disk, memory } = deps.workspace;
    this.scratch = { disk: join(disk, 'scratch'), memory: join(memory, 'scratch') };
    this.report = deps.report;
    this.signal = deps.signal;
    this.#deps = deps;
  }

  /** The workspace releases what the host takes. */
  static async create(deps: NodeHostDeps): Promise<NodeHost> {
    const host = new NodeHost(deps);
    const directories = [host.scratch.disk, host.scratch.memory, host.#runtimeState];
    await Promise.all(directories.map((path) => mkdir(path)));
    return host;
  }

  async image(reference: string, platform: Platform | undefined): Promise<string> {
    const { request, buildah, endpoint } = this.#deps;
    const built = [...request.namedContexts.values()].some(
      (each) => each.kind === 'built' && each.id === reference,
    );
    if (built) return reference.replace('sha256:', '');
    await this.report({ kind: 'work', title: `load metadata for ${reference}` });
    const image = await findBaseImage({ reference, platform }, request, this.#deps, this.signal);
    const id = image.configDigest.replace('sha256:', '');
    if (!(await buildah.has(id))) await buildah.pull(id, await endpoint(), this.signal);
    return id;
  }

  files(name: string | undefined, paths: readonly string[]): Promise<BuildContext> {
    return this.#deps.sources.files(name, paths);
  }

  async agent(id: string): Promise<string | undefined> {
    const { request, workspace } = this.#deps;
    const known = this.#agents.get(id);
    const connect = known === undefined ? await request.client.agent(id, this.signal) : undefined;
    if (connect === undefined) return known;
    const path = join(workspace.memory, `ssh-${this.#count++}`);
    workspace.defer(await serveAgent(path, connect));
    this.#agents.set(id, path);
    return path;
  }

  async generation(step: string, renews: boolean): Promise<string | undefined> {
    const { generations, workspace } = this.#deps;
    if (!renews) return generations.get(step);
    await generations.set(step, workspace.id);
    return workspace.id;
  }

  async build(call: BuildahCall): Promise<string> {
    const { request, buildah, results, sources } = this.#deps;
    // Without layers, buildah has no cache.
    if (request.squashes) return this.#runBuildah(call);
    const key = await callKey(
      call,
      this.scratch.disk,
      (path) => sources.stampOf(path),
      this.signal,
    );
    let id = key === undefined ? undefined : results.get(key);
    if (id !== undefined && (await buildah.has(id))) {
      for (const event of call.output.cached(id)) await this.report(event);
    } else {
      id = await this.#runBuildah(call);
      if (!(await call.review())) return id;
    }
    if (key !== undefined) results.set(key, id);
    return id;
  }

  async #runBuildah(call: BuildahCall): Promise<string> {
    const { request, buildah, workspace, cgroup } = this.#deps;
    const places: BuildPlaces = {
      ...call,
      dockerfile: await workspace.write(`Dockerfile-${this.#count++}`, call.text),
      runtimeState: this.#runtimeState,
      cgroup,
      network: call.network === undefined ? undefined : await this.#network(call.network),
    };
    const command = {
      args: buildArguments({ ...request, ...call }, places),
      shared: [...sharedPaths(places), ...call.shared],
    };
    return buildah.build(command, call.output, this.report, this.signal);
  }

  layersOf(ids: readonly string[]): Promise<readonly (ImageLayers | undefined)[]> {
    return this.#deps.buildah.layers(ids);
  }

  async documentOf(id: string): Promise<ImageDocument> {
    return JSON.parse(await this.#deps.buildah.config(id, this.signal));
  }

  store(document: ImageDocument): Promise<string> {
    const { buildah, workspace } = this.#deps;
    const scratch = join(workspace.memory, `image-${this.#count++}`);
    const diffIds = document.rootfs.diff_ids ?? [];
    return buildah.store(JSON.stringify(document), diffIds, scratch, this.signal);
  }

  withFiles<T>(id: string, work: (files: BuildContext) => Promise<T>): Promise<T> {
    return this.#deps.buildah.withFiles(id, (path) => work(new BuildContext(path)), this.signal);
  }

  clone(repository: Repository, path: string): Promise<string> {
    return checkOut(repository, path, this.#deps.startProgram, this.signal);
  }

  download(url: string): AsyncIterable<Uint8Array> {
    return this.#deps.download(url, this.signal);
  }

  get #runtimeState(): string {
    return join(this.#deps.workspace.memory, 'runc');
  }

  /** All steps of a build share each network. */
  #network(name: NetworkName): Promise<LentNetwork> {
    const known = this.#networks.get(name);
    if (known !== undefined) return known;
    const { request, standalone, workspace } = this.#deps;
    const lent = Promise.withResolvers<LentNetwork>();
    const returned = Promise.withResolvers<void>();
    const holder = `build-${workspace.id}${name === 'default' ? '' : `-${name}`}`;
    const held = standalone
      .withNetwork(holder, settingsOf(name, request.network), (network) => {
        lent.resolve(network);
        return returned.promise;
      })
      .catch(lent.reject);
    workspace.defer(() => {
      returned.resolve();
      return held;
    });
    this.#networks.set(name, lent.promise);
    return lent.promise;
  }
}
