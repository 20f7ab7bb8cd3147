/** A node with volume plugins in memory, whose containers go through the real code for mounts. */
import assert from 'node:assert/strict';
import { must } from '#lib/assert';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { Driver, Mount, MountType, MountVolumeOptions, type TaskVolumes } from '#proto/gen/swarm';
import { NodeConditions } from '../../../conditions/node-conditions.ts';
import {
  type MountParts,
  mountDepsOf,
  prepareMounts,
  removeAnonymousVolumes,
  startWithVolumes,
} from '../../../containers/mounts.ts';
import { plainRequest } from '../../../oci/testing/inputs.ts';
import { FakeRuntime } from '../../../runtime/testing/fake.ts';
import { LocalVolumes } from '../../volumes.ts';
import { PluginVolumes } from '../plugin-volumes.ts';
import type { PluginSource } from '../source.ts';
import { type ModelMount, ModelPlugin, ModelPluginHost } from './model-plugin.ts';

export const remote = { remote: 's3:bucket' };

export function mountOf(
  source: string,
  name = '',
  options: Readonly<Record<string, string>> = {},
  more: Partial<MountVolumeOptions> = {},
): Mount {
  const driverConfig = Driver.create({ name, options });
  const volumeOptions = MountVolumeOptions.create({ driverConfig, ...more });
  return Mount.create({ type: MountType.VOLUME, source, target: '/data', volumeOptions });
}

export class PluginNode {
  readonly clock = new FakeClock();
  readonly random = seededRandom(1);
  readonly memory = new MemoryDisk({ tmpfs: '/run' });
  readonly conditions = new NodeConditions({ log: nullLogger });
  readonly host = new ModelPluginHost();
  /** What each container got at its last start; undefined for a plain directory. */
  readonly mounted = new Map<string, ModelMount | undefined>();
  disk = this.memory.mount();
  readonly runtime = new FakeRuntime({}, this);
  pluginSource: PluginSource | undefined;
  volumes!: LocalVolumes;
  pluginVolumes!: PluginVolumes;

  static async open(pluginSource?: PluginSource): Promise<PluginNode> {
    const node = new PluginNode();
    node.pluginSource = pluginSource;
    node.runtime.addImage('busybox');
    await node.#start();
    return node;
  }

  async #start(): Promise<void> {
    const { clock, random, disk, runtime, host, pluginSource, conditions } = this;
    host.disk = disk;
    const readMounts = async (): Promise<string> => '';
    const volumes = new LocalVolumes({ directory: '/data/volumes' }, { clock, disk, readMounts });
    this.volumes = volumes;
    this.pluginVolumes = await PluginVolumes.open(
      { dataRoot: '/data', execRoot: '/run' },
      {
        ...{ clock, random, disk, runtime, volumes, conditions },
        log: nullLogger,
        pluginHost: host,
        pluginSource,
      },
    );
    await settle();
  }

  get #parts(): MountParts {
    const { disk, runtime, volumes, pluginVolumes } = this;
    return { disk, runtime, volumes, pluginVolumes };
  }

  async install(name: string, style: ModelPlugin['style'] = 'ids'): Promise<ModelPlugin> {
    const plugin = new ModelPlugin(name, style, this.host.table);
    this.host.plugins.set(`/sockets/${name}.sock`, plugin);
    this.memory.place(`/sockets/${name}.sock`, '');
    for (const listener of [...this.host.watchers]) listener();
    await this.clock.advanceAsync(1);
    return plugin;
  }

  async restartDaemon(): Promise<void> {
    await this.finish(this.pluginVolumes.stop());
    await this.#start();
  }

  async reboot(): Promise<void> {
    for (const plugin of this.host.plugins.values()) plugin.kill();
    await this.finish(this.pluginVolumes.stop());
    for (const { id } of await this.runtime.containers.list()) await this.stop(id);
    this.host.table.clear();
    this.memory.powerCut(this.random);
    this.disk = this.memory.mount();
    for (const plugin of this.host.plugins.values()) plugin.restart();
    await this.#start();
  }

  /** Lets time pass until the work has ended. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    ignoreRejection(
      work.finally(() => {
        isDone = true;
      }),
    );
    for (let timers = 0; ; timers++) {
      await settle();
      if (isDone) return work;
      assert.ok(timers < 1_000, 'the work ends');
      this.clock.advance(this.clock.nextDelayMs ?? 0);
    }
  }

  async create(id: string, mount: Mount, localVolumes?: TaskVolumes): Promise<void> {
    const image = must(await this.runtime.images.find('busybox'), 'the node has the image');
    const deps = mountDepsOf(image, this.#parts, new AbortController().signal, async () => image);
    const input = { mounts: [mount], imageVolumes: [], taskId: id, context: undefined };
    const mounts = await this.finish(prepareMounts({ ...input, localVolumes }, deps));
    await this.runtime.containers.create(
      plainRequest({ id, name: id, image: image.name, mounts, isRestartable: true }),
    );
  }

  start(id: string, signal?: AbortSignal): Promise<void> {
    const start = async (): Promise<void> => {
      const info = await this.runtime.containers.inspect(id);
      this.mounted.set(id, this.host.table.get(info?.request.mounts[0]?.source ?? ''));
      await this.runtime.containers.start(id);
    };
    return startWithVolumes(id, this.#parts, start, signal);
  }

  async run(id: string, mount: Mount): Promise<void> {
    await this.create(id, mount);
    await this.finish(this.start(id));
  }

  async stop(id: string): Promise<void> {
    if ((await this.runtime.containers.inspect(id))?.state !== 'running') return;
    await this.finish(this.runtime.containers.stop(id, 0, 'kill'));
    await this.clock.advanceAsync(1);
  }

  async remove(id: string): Promise<void> {
    await this.stop(id);
    await this.runtime.containers.remove(id);
    await this.finish(removeAnonymousVolumes(id, this.#parts));
  }

  /** Why the container's task would fail now; undefined if it would not. */
  async brokenReason(id: string): Promise<string | undefined> {
    const end = new AbortController();
    const reason = this.pluginVolumes.whenBroken(id, end.signal).catch(() => undefined);
    await settle();
    end.abort();
    return reason;
  }
}
