/** A carried volume on the real disk, with the containers of a fake runtime. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { type ArchiveEntry, type Owner, packArchive } from '#model/files/archive';
import type { ContainerRequest, MountRequest } from '../../runtime/types.ts';
import { CarriedVolumes, type VolumeUse } from '../carried/carried-volumes.ts';
import { Fences } from '../work/fences.ts';
import { VolumeWork } from '../work/volume-work.ts';
import type { ArchiveBench } from './archive-bench.ts';

export type Files = Readonly<Record<string, string>>;

const own: Owner = [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
export const asRoot = { skip: own[0] !== 0 && 'only root can give files away' };

export function archiveOf(files: Files): Buffer {
  const folders = new Set(['.', ...Object.keys(files).map(posix.dirname)]);
  const entry = (path: string, kind: ArchiveEntry['kind'], text = ''): ArchiveEntry => ({
    ...{ path, kind, mode: kind === 'file' ? 0o640 : 0o750 },
    data: Buffer.from(text),
  });
  return packArchive([
    ...[...folders].map((path) => entry(path === '.' ? '' : path, 'folder')),
    ...Object.entries(files).map(([path, text]) => entry(path, 'file', text)),
  ]);
}

export async function runContainer(
  { runtime }: ArchiveBench,
  id: string,
  mounts: readonly MountRequest[],
): Promise<void> {
  const request = { id, name: id, image: 'app', labels: {}, mounts, command: [], args: [] };
  runtime.addImage('app');
  await runtime.containers.create(request as unknown as ContainerRequest);
  await runtime.containers.start(id);
}

export async function volumeIn(bench: ArchiveBench, name = 'html') {
  const volume = await bench.create(name);
  const { mountpoint } = volume;
  const disk = { syncDirectory: systemDisk.syncDirectory, syncFileSystem: async () => {} };
  const { volumes, runtime } = bench;
  const deps = { clock: new FakeClock(), disk: systemDisk, log: nullLogger };
  const fences = await Fences.open(join(bench.directory, 'volumes'), deps);
  const volumeWork = await VolumeWork.open({
    ...deps,
    fences,
    volumes,
    runtime,
    hostname: () => 'w1',
  });
  const open = (): CarriedVolumes => new CarriedVolumes({ disk, runtime, volumes, volumeWork });
  let carried = open();
  const mounts = [{ subpath: '', writes: true }];
  const at = (path: string): string => join(mountpoint, path);
  const mountOf = (path: string, options: readonly string[]): MountRequest => ({
    type: 'bind',
    source: at(path),
    target: '/data',
    options,
    volume: name,
  });
  return {
    at,
    disk,
    fences,
    /** Starts a container that mounts this path of the volume. */
    run: (id: string, path = '', options: readonly string[] = []): Promise<void> =>
      runContainer(bench, id, [mountOf(path, options)]),
    /** The mounts of a container that has the volume at /data, and a file at each of these paths in it. */
    mountsWith: (paths: readonly string[]): MountRequest[] => [
      mountOf('', []),
      ...paths.map(
        (path): MountRequest => ({
          type: 'bind',
          source: import.meta.filename,
          target: `/data/${path}`,
          options: [],
        }),
      ),
    ],
    provide: (all: readonly MountRequest[]) => carried.provideMountPoints(name, all),
    restartDaemon: (): void => {
      carried = open();
    },
    start: (files: Files | undefined, use: Partial<VolumeUse> = {}) =>
      carried.ready({ name, archive: files && archiveOf(files), user: own, mounts, ...use }),
    restore: (files: Files, overrulesJob = false) =>
      carried.restore(name, archiveOf(files), overrulesJob),
    state: () => carried.stateOf(name),
    isUnwritten: () => carried.isUnwritten(volume),
    files: async (): Promise<Files> => {
      const found: Record<string, string> = {};
      for (const path of await readdir(mountpoint, { recursive: true })) {
        if ((await stat(at(path))).isFile()) found[path] = await readFile(at(path), 'utf8');
      }
      return found;
    },
  };
}
