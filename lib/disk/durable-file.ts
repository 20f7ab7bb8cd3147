/** The operations of durable.ts on the real disk, for code that is not given a `Disk`. */
import type { Logger } from '../log.ts';
import * as durable from './durable.ts';
import { systemDisk } from './system-disk.ts';

export const { read: readIfExists, makeDirectory, syncDirectory } = systemDisk;
export const { damagedPath } = durable;

export function writeDurable(
  path: string,
  content: string | Uint8Array,
  permissions?: number,
): Promise<void> {
  return durable.writeDurable(systemDisk, path, content, permissions);
}

export function removeDurable(path: string): Promise<void> {
  return durable.removeDurable(systemDisk, path);
}

export function setAside(path: string, log: Logger): Promise<void> {
  return durable.setAside(systemDisk, path, log);
}
