/** Reads the small files that describe the history of logs. */
import { systemDisk } from '#lib/disk/system-disk';
import { isObject } from '#lib/objects';

/** The files are replaced atomically, so one that has the version is whole. */
export async function readJson<T extends { readonly version: 1 }>(
  path: string,
): Promise<T | 'missing' | 'damaged'> {
  try {
    const bytes = await systemDisk.read(path);
    if (bytes === undefined) return 'missing';
    const value: unknown = JSON.parse(bytes.toString());
    return isObject(value) && value.version === 1 ? (value as unknown as T) : 'damaged';
  } catch {
    return 'damaged';
  }
}
