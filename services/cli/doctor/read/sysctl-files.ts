/** Reads the files from which the system sets kernel parameters, in the order in which it does. */
import { realpath } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { explain } from '#lib/errors';
import type { SysctlFile } from '../types.ts';

/** Of two files with one name, the one in the earlier directory counts. */
const directories = ['etc', 'run', 'usr/local/lib', 'usr/lib', 'lib'];

/** Resolves to the reason if they cannot be read. */
export async function readSysctlFiles(root = '/'): Promise<readonly SysctlFile[] | string> {
  const textOf = async (path: string) => (await systemDisk.read(path))?.toString() ?? '';
  try {
    const byName = new Map<string, string>();
    for (const directory of directories.toReversed().map((one) => join(root, one, 'sysctl.d'))) {
      const names = (await systemDisk.list(directory)).filter((name) => name.endsWith('.conf'));
      for (const name of names) byName.set(name, join(directory, name));
    }
    const paths = [...byName.values()].sort((a, b) => (basename(a) < basename(b) ? -1 : 1));
    paths.push(join(root, 'etc/sysctl.conf'));
    if (/^ENABLED=yes/m.test(await textOf(join(root, 'etc/ufw/ufw.conf'))))
      paths.push(join(root, 'etc/ufw/sysctl.conf'));
    // Debian links 99-sysctl.conf to sysctl.conf.
    const real = await Promise.all(paths.map((path) => realpath(path).catch(() => path)));
    const once = real.filter((path, at) => real.lastIndexOf(path) === at);
    return await Promise.all(once.map(async (path) => ({ path, text: await textOf(path) })));
  } catch (error) {
    return explain(error);
  }
}
