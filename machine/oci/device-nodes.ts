/** Looks up devices of the node by their paths. Their numbers may change with each boot. */
import type { BigIntStats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError, unlessMissing } from '#lib/errors';
import type { DeviceMapping } from '#model/kernel/devices';
import type { GrantedDevice } from './edits.ts';
import type { OciDevice } from './oci.ts';

/** Each container has its own of these. */
const ownPaths = new Set(['/dev/console', '/dev/mqueue', '/dev/ptmx', '/dev/pts', '/dev/shm']);

/** Splits a `dev_t` as major(3) and minor(3) do. */
export function deviceNumbers(rdev: bigint): Pick<OciDevice, 'major' | 'minor'> {
  return {
    major: Number(((rdev >> 8n) & 0xfffn) | ((rdev >> 32n) & 0xfffff000n)),
    minor: Number((rdev & 0xffn) | ((rdev >> 12n) & 0xffffff00n)),
  };
}

/** Resolves to undefined for a path that does not exist: devices come and go. */
export function unlessAbsent<T>(reading: Promise<T>): Promise<T | undefined> {
  return unlessMissing(reading, 'ENOTDIR', 'ELOOP');
}

function nodeOf(path: string, stats: BigIntStats | undefined): OciDevice | undefined {
  if (stats === undefined || !(stats.isCharacterDevice() || stats.isBlockDevice()))
    return undefined;
  return {
    path,
    type: stats.isBlockDevice() ? 'b' : 'c',
    ...deviceNumbers(stats.rdev),
    fileMode: Number(stats.mode & 0o777n),
    uid: Number(stats.uid),
    gid: Number(stats.gid),
  };
}

/** Follows links. Errors: failed_precondition. */
export async function requireDevice(path: string): Promise<OciDevice> {
  const stats = await unlessAbsent(stat(path, { bigint: true }));
  const node = nodeOf(path, stats);
  if (node !== undefined) return node;
  const reason = stats === undefined ? 'no such file or directory' : 'not a device node';
  throw new ShoalError('failed_precondition', `device ${path} of this node: ${reason}`);
}

/** The devices in `source` and below it, with paths below `target`. Links are left out. */
export async function devicesBelow(source: string, target: string): Promise<OciDevice[]> {
  const entries = (await unlessAbsent(readdir(source, { withFileTypes: true }))) ?? [];
  const found = entries.map(async (entry): Promise<OciDevice[]> => {
    const [from, to] = [join(source, entry.name), join(target, entry.name)];
    if (ownPaths.has(from) || entry.name.startsWith('.') || entry.isSymbolicLink()) return [];
    if (entry.isDirectory()) return devicesBelow(from, to);
    const node = nodeOf(to, await unlessAbsent(stat(from, { bigint: true })));
    return node === undefined ? [] : [node];
  });
  return (await Promise.all(found)).flat();
}

/** Errors: failed_precondition if the source has no device. */
export async function mapDevices(mapping: DeviceMapping): Promise<readonly GrantedDevice[]> {
  const { source, target, permissions } = mapping;
  const below = await devicesBelow(source, target);
  const nodes = below.length > 0 ? below : [{ ...(await requireDevice(source)), path: target }];
  return nodes.map((node) => ({ node, permissions }));
}
