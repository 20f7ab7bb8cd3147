/** Reads the machine's properties for `docker info` and `docker version`, once at start. */
import { arch, cpus, hostname, release, totalmem } from 'node:os';
import type { Clock } from '#lib/clock';
import { writeDurable } from '#lib/disk/durable';
import { diskProblemOf } from '#lib/disk/problem';
import { systemDisk } from '#lib/disk/system-disk';
import type { Random } from '#lib/random';
import type { EngineInfo } from '#services/daemon/api/backend';
import type { Flags } from '#services/daemon/options/flags';
import { pathsOf } from '#services/shared/host/paths';

/** Node.js names for x86_64 and aarch64. */
const architectures: Readonly<Record<string, string>> = { x64: 'x86_64', arm64: 'aarch64' };

const idBytes = 16;

/** PRETTY_NAME of os-release, or `Linux`. */
export function operatingSystemOf(osRelease: string): string {
  return /^PRETTY_NAME="?([^"\n]*)"?$/m.exec(osRelease)?.[1] ?? 'Linux';
}

/** The id of this data directory, created on first use and when its file is damaged. */
async function daemonIdAt(path: string, random: Random): Promise<string> {
  const saved = (await systemDisk.read(path))?.toString().trim();
  if (saved !== undefined && /^[\w:-]+$/.test(saved)) return saved;
  const hex = Buffer.from(random.bytes(idBytes)).toString('hex');
  const id = hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
  await writeDurable(systemDisk, path, `${id}\n`).catch((error: unknown) => {
    // The node reports such a disk, and the next start creates another id.
    if (diskProblemOf(error) === undefined) throw error;
  });
  return id;
}

async function cgroupVersion(): Promise<string> {
  const controllers = await systemDisk.read('/sys/fs/cgroup/cgroup.controllers');
  return controllers === undefined ? '1' : '2';
}

export async function readMachine(
  flags: Flags,
  version: string,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): Promise<EngineInfo> {
  const { dataRoot, execRoot, labels, registries, defaults } = flags;
  const startedAtMs = clock.now();
  const osRelease = await systemDisk.read('/etc/os-release');
  return {
    ...{ dataRoot, labels, registries, defaults, version, startedAtMs },
    gitCommit: '',
    debug: flags.logLevel === 'debug',
    warnings: [],
    daemonId: await daemonIdAt(pathsOf(dataRoot, execRoot).daemonId, random),
    hostname: hostname(),
    cpus: cpus().length,
    memoryBytes: totalmem(),
    kernelVersion: release(),
    operatingSystem: operatingSystemOf(osRelease?.toString() ?? ''),
    architecture: architectures[arch()] ?? arch(),
    cgroupVersion: await cgroupVersion(),
  };
}
