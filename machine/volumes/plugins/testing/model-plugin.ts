/** Volume plugins and the kernel's mounts in memory, with the habits of real plugins. */
import { dirname } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import type { PathState, PluginAddress, PluginHost, PluginPaths, PluginReply } from '../host.ts';

/** One mounted file system. Its bind mounts share this object. */
export interface ModelMount {
  readonly plugin: ModelPlugin;
  readonly volume: string;
  isDead: boolean;
}

interface Request {
  readonly Name: string;
  readonly ID: string;
  readonly Opts: Readonly<Record<string, string>>;
}

interface ModelVolume {
  readonly options: Readonly<Record<string, string>>;
  readonly ids: Set<string>;
  count: number;
}

export class ModelPlugin {
  readonly name: string;
  /**
   * `ids` is like rclone: it saves its ids, mounts them again after a kill, and forgets a volume whose
   * path is a dead mount. `count` ignores ids, loses its count in a kill, and can count below zero.
   */
  readonly style: 'ids' | 'count';
  scope = 'local';
  kinds = ['VolumeDriver'];
  state: 'running' | 'dead' = 'running';
  readonly volumes = new Map<string, ModelVolume>();
  /** The files on the server, by volume. */
  readonly files = new Map<string, string[]>();
  /** Such as `Mount data`. */
  readonly calls: string[] = [];
  /** Replaces the answer to a call, by its name such as `Mount`. */
  readonly overrides = new Map<string, PluginReply>();
  /** Pending while the plugin hangs. */
  awake: Promise<void> = Promise.resolve();
  resume: () => void = () => undefined;
  readonly #table: Map<string, ModelMount>;

  constructor(name: string, style: ModelPlugin['style'], table: Map<string, ModelMount>) {
    this.name = name;
    this.style = style;
    this.#table = table;
  }

  pathOf(volume: string): string {
    return `/mnt/${this.name}/${volume}`;
  }

  hang(): void {
    this.resume();
    ({ promise: this.awake, resolve: this.resume } = Promise.withResolvers<void>());
  }

  kill(): void {
    this.state = 'dead';
    for (const mount of this.#table.values()) if (mount.plugin === this) mount.isDead = true;
    this.resume();
  }

  restart(): void {
    if (this.state === 'running') return;
    this.state = 'running';
    for (const [name, volume] of this.volumes) {
      volume.count = 0;
      if (this.style === 'count') continue;
      if (this.#table.has(this.pathOf(name))) this.volumes.delete(name);
      else if (volume.ids.size > 0) this.#attach(name);
    }
  }

  answer(verb: string, request: Request): PluginReply {
    this.calls.push(`${verb} ${request.Name ?? ''}`.trim());
    const override = this.overrides.get(verb);
    if (override !== undefined) return override;
    const result = this.#perform(verb, request);
    if (typeof result !== 'string') return { status: 200, body: JSON.stringify(result) };
    return { status: 500, body: JSON.stringify({ Err: result }) };
  }

  /** A string is an error. */
  #perform(verb: string, { Name, ID, Opts }: Request): object | string {
    if (verb === 'Activate') return { Implements: this.kinds };
    if (verb === 'Capabilities') return { Capabilities: { Scope: this.scope } };
    if (verb === 'List') return { Volumes: [...this.volumes.keys()].map((Name) => ({ Name })) };
    const volume = this.volumes.get(Name);
    const Mountpoint = this.pathOf(Name);
    if (verb === 'Create') {
      if (volume !== undefined) return 'volume already exists';
      if (this.#table.get(Mountpoint)?.isDead) return 'transport endpoint is not connected';
      this.volumes.set(Name, { options: Opts, ids: new Set(), count: 0 });
      return {};
    }
    if (volume === undefined) return 'volume not found';
    if (verb === 'Get') return { Volume: { Name, Mountpoint, Status: { Size: 1 } } };
    if (verb === 'Path') return { Mountpoint };
    if (verb === 'Unmount') return this.#unmount(Name, volume, ID);
    const users = this.style === 'ids' ? volume.ids.size : volume.count;
    if (verb === 'Remove')
      return users > 0 ? 'volume is in use' : { Ok: this.volumes.delete(Name) };
    if (users === 0 && this.#table.has(Mountpoint)) return 'the mount point is taken';
    if (users === 0) this.#attach(Name);
    volume.count++;
    if (this.style === 'ids') volume.ids.add(ID);
    return { Mountpoint };
  }

  #unmount(name: string, volume: ModelVolume, id: string): object | string {
    if (this.style === 'ids' && !volume.ids.delete(id)) return 'not mounted by this id';
    if (this.style === 'ids' ? volume.ids.size > 0 : --volume.count > 0) return {};
    if (!this.#table.delete(this.pathOf(name))) return 'umount: not mounted';
    volume.count = 0;
    return {};
  }

  #attach(volume: string): void {
    this.#table.set(this.pathOf(volume), { plugin: this, volume, isDead: false });
  }
}

export class ModelPluginHost implements PluginHost {
  readonly socketDirectory = '/sockets';
  readonly specDirectories = ['/etc/plugins', '/lib/plugins'];
  /** By mount point. */
  readonly table = new Map<string, ModelMount>();
  /** By socket. */
  readonly plugins = new Map<string, ModelPlugin>();
  readonly watchers = new Set<() => void>();
  /** Set by the test, which replaces the disk at each boot. */
  disk!: Disk;

  async send(
    address: PluginAddress,
    method: string,
    body: string,
    signal: AbortSignal,
  ): Promise<PluginReply> {
    const plugin = 'socket' in address ? this.plugins.get(address.socket) : undefined;
    if (plugin?.state !== 'running') return { failure: 'nothing listens', isUnsent: true };
    const lost = { failure: 'it has closed the connection', isUnsent: false };
    // A plugin that wakes up carries out the call, even if the daemon no longer waits.
    const answer = plugin.awake.then(() =>
      plugin.state === 'running'
        ? plugin.answer(method.split('.')[1] ?? '', JSON.parse(body))
        : lost,
    );
    return abortable(answer, signal).catch(() => lost);
  }

  watch(_directories: readonly string[], listener: () => void): () => void {
    this.watchers.add(listener);
    return () => this.watchers.delete(listener);
  }

  /** Waits like a call on the files of a plugin that hangs. */
  async #reach(path: string): Promise<ModelMount | undefined> {
    const mount = this.table.get(path);
    if (mount?.isDead === false) await mount.plugin.awake;
    return mount;
  }

  async #filesAt(path: string): Promise<string[]> {
    const mount = await this.#reach(path);
    if (mount === undefined) return [];
    if (mount.isDead) throw new ShoalError('unavailable', 'Transport endpoint is not connected');
    const files = mount.plugin.files.get(mount.volume) ?? [];
    mount.plugin.files.set(mount.volume, files);
    return files;
  }

  readonly paths: PluginPaths = {
    mountPoints: async () => new Map([...this.table.keys()].map((point) => [point, 'fuse.model'])),
    probe: async (path): Promise<PathState> =>
      (await this.#reach(path))?.isDead ? { kind: 'dead' } : { kind: 'directory', realPath: path },
    resolve: async (path) => {
      const entry = path.slice(dirname(path).length + 1);
      const found = (await this.#filesAt(dirname(path))).find((each) => each.startsWith(entry));
      return found && (found.split(' -> ')[1] ?? path);
    },
    isEmpty: async (path) => (await this.#filesAt(path)).length === 0,
    bind: async (source, target, signal) => {
      const mount = await this.#reach(source);
      if (signal.aborted) return;
      await this.disk.makeDirectory(target, 0o755);
      if (mount !== undefined) this.table.set(target, mount);
    },
    detach: async (point) => void this.table.delete(point),
    removeEmpty: (directory) => this.disk.removeTree(directory),
    fill: async (source, target) => {
      (await this.#filesAt(target)).push(...(await this.disk.list(source)));
    },
  };
}
