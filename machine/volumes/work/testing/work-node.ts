/** A node in memory that moves, restores and backs up volumes. It outlives its daemons. */
import { dirname } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { type DiskOperation, MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { ModelStorage } from '#lib/restic/testing/model';
import { FakeClock } from '#lib/testing/fake-clock';
import { taskIdLabel } from '#model/base/task-name';
import { startWithVolumes } from '../../../containers/mounts.ts';
import { FakeRuntime } from '../../../runtime/testing/fake.ts';
import type { ContainerRequest } from '../../../runtime/types.ts';
import { ModelCopier } from '../../copy/testing/model-copier.ts';
import { LocalVolumes } from '../../volumes.ts';
import { Fences } from '../fences.ts';
import type { VolumeHost, Work } from '../types.ts';
import { VolumeWork } from '../volume-work.ts';

export const never: AbortSignal = new AbortController().signal;
export const db = { name: 'db', id: 'v1', generation: 1 };
export const facts = { labels: { tier: 'data' }, sizeBytes: 0 };
export type Files = Readonly<Record<string, string>>;

export function workOf(changes: Partial<Work> = {}): Work {
  return { operationId: 'op1', term: 1, volumes: [db], ...changes };
}

export function requestOf(name: string) {
  return { name, labels: {}, options: {}, ownerTaskId: '' };
}

interface Daemon {
  readonly disk: Disk;
  readonly copier: ModelCopier;
  readonly volumes: LocalVolumes;
  readonly work: VolumeWork;
}

export class WorkNode {
  readonly clock = new FakeClock();
  readonly storage = new ModelStorage();
  readonly memory = new MemoryDisk({ delay: async (...args) => this.onDisk(...args) });
  readonly runtime = new FakeRuntime({}, { clock: this.clock, disk: this.memory.mount() });
  /** The containers that each guard would thaw now. */
  readonly guards = new Set<readonly string[]>();
  readonly killed: number[] = [];
  /** Called before each operation of the disk. What it throws fails the operation. */
  onDisk: (operation: DiskOperation, path: string) => void = () => undefined;
  availableBytes = 1e9;
  /** What every volume measures. */
  sizeBytes = 1e6;
  mounts = '';
  daemon!: Daemon;

  /** Starts with these files in the volume `db`, which has the id of `db`. */
  static async boot(files?: Files): Promise<WorkNode> {
    const node = new WorkNode();
    node.runtime.addImage('app');
    await node.restart();
    if (files === undefined) return node;
    await node.create('db', files);
    await node.work.adopt(
      workOf({ operationId: 'op0' }),
      { newIds: [db.id], isExclusive: false },
      never,
    );
    return node;
  }

  get work(): VolumeWork {
    return this.daemon.work;
  }

  get volumes(): LocalVolumes {
    return this.daemon.volumes;
  }

  /** Starts another daemon without stopping the one before. */
  async restart(): Promise<void> {
    const disk = this.memory.mount();
    const { clock, runtime } = this;
    const shared = { clock, disk, runtime, log: nullLogger, hostname: () => 'w1' };
    const fences = await Fences.open('/volumes', shared);
    const runCommand = async () => ({ code: 0, stdout: '', stderr: '' });
    const kernel = { runCommand, readMounts: async () => this.mounts };
    const volumes = new LocalVolumes({ directory: '/volumes' }, { ...shared, ...kernel, fences });
    const copier = new ModelCopier(disk);
    const space = async () => {
      const { availableBytes } = this;
      return { sizeBytes: 2e9, availableBytes, freeBytes: availableBytes, freeInodes: 1e6 };
    };
    const tools = { treeCopier: copier, repositories: this.storage.on(disk), disks: { space } };
    const work = await VolumeWork.open({
      ...shared,
      ...tools,
      fences,
      volumes,
      volumeHost: this.#host,
    });
    this.daemon = { disk, copier, volumes, work };
  }

  readonly #host: VolumeHost = {
    measure: async () => this.sizeBytes,
    guardFreeze: async (ids) => {
      this.guards.add(ids);
      return () => void this.guards.delete(ids);
    },
    killProcess: (pid) => void this.killed.push(pid),
  };

  async reboot(seed = 1): Promise<void> {
    this.memory.powerCut(seededRandom(seed));
    await this.restart();
  }

  async create(name: string, files: Files): Promise<void> {
    const { mountpoint } = await this.volumes.create(requestOf(name));
    for (const [file, text] of Object.entries(files))
      this.memory.place(`${mountpoint}/${file}`, text);
  }

  /** Makes a pass into the staged copy, without syncing it. */
  pass(work: Work, name: string, files: Files): Promise<void> {
    const { disk } = this.daemon;
    return this.work.stagedDirectory(work, name, never, async (directory) => {
      for (const [file, text] of Object.entries(files)) {
        await disk.overwrite(`${directory}/${file}`, text, 0o644);
      }
    });
  }

  /** The files of the volume. */
  files(name: string): Files {
    const directory = `/volumes/${name}/_data`;
    const paths = this.memory.paths().filter((path) => dirname(path) === directory);
    const textOf = (path: string): string => Buffer.from(this.memory.contentOf(path)).toString();
    return Object.fromEntries(
      paths.map((path) => [path.slice(directory.length + 1), textOf(path)]),
    );
  }

  async names(): Promise<readonly string[]> {
    return (await this.volumes.list()).map(({ name }) => name);
  }

  /** Creates a container with the volume. That of a task has the task's id. */
  async add(id: string, volume = 'db', kind: 'task' | 'own' = 'task'): Promise<void> {
    const { mountpoint } = await this.volumes.provide(requestOf(volume));
    const mounts = [{ type: 'bind', source: mountpoint, target: '/data', options: [], volume }];
    const labels = kind === 'task' ? { [taskIdLabel]: id } : {};
    const request = { id, name: id, image: 'app', labels, mounts, command: [], args: [] };
    await this.runtime.containers.create(request as unknown as ContainerRequest);
  }

  async start(id: string): Promise<void> {
    const { runtime } = this;
    await startWithVolumes(id, { ...this.daemon, runtime }, () => runtime.containers.start(id));
  }

  async run(id: string, volume = 'db', kind: 'task' | 'own' = 'task'): Promise<void> {
    await this.add(id, volume, kind);
    await this.start(id);
  }

  stateOf(id: string): string {
    return this.runtime.container(id).state;
  }
}
