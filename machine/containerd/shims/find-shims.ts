/**
 * Finds the shims of a containerd by their command lines, even if containerd is not running. The
 * working directory of a shim has a file with the address of its socket.
 */

import { readdir, readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { hasCode } from '#lib/errors';

export interface Shim {
  /** The container's id. */
  readonly id: string;
  readonly socketPath: string;
  /** The version of the task service: 2 before containerd 2.0, then 3. */
  readonly version: number;
}

interface ShimArguments {
  readonly id: string;
  readonly namespace: string;
  /** containerd's socket. */
  readonly address: string;
}

/** Parses /proc/<pid>/cmdline. Returns undefined for programs other than shims. */
export function parseShimArguments(commandLine: string): ShimArguments | undefined {
  const [program = '', ...words] = commandLine.split('\0');
  if (!program.includes('containerd-shim')) return undefined;
  const argument = (flag: string): string => {
    const at = words.indexOf(flag);
    return at < 0 ? '' : (words[at + 1] ?? '');
  };
  const found = {
    id: argument('-id'),
    namespace: argument('-namespace'),
    address: argument('-address'),
  };
  return found.id === '' || found.address === '' ? undefined : found;
}

/** containerd 2.x writes bootstrap.json, earlier versions a file with only the address. */
export function parseShimAddress(
  bootstrap: string | undefined,
  address: string | undefined,
): Omit<Shim, 'id'> | undefined {
  const { version = 2, address: url = address ?? '' } =
    bootstrap === undefined
      ? {}
      : (JSON.parse(bootstrap) as { version?: number; address?: string });
  const path = /^unix:\/\/(.+)$/.exec(url.trim())?.[1];
  return path === undefined ? undefined : { socketPath: path, version };
}

async function readText(path: string): Promise<string | undefined> {
  return (await systemDisk.read(path))?.toString('utf8');
}

/** Returns undefined if the process is not a shim or has ended. */
async function readShim(pid: string): Promise<(ShimArguments & Shim) | undefined> {
  try {
    const found = parseShimArguments(await readFile(`/proc/${pid}/cmdline`, 'utf8'));
    if (found === undefined) return undefined;
    const folder = `/proc/${pid}/cwd`;
    const address = parseShimAddress(
      await readText(join(folder, 'bootstrap.json')),
      await readText(join(folder, 'address')),
    );
    return address === undefined ? undefined : { ...found, ...address };
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ESRCH') || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Resolves symbolic links, because paths may differ: /var/run is a link to /run. */
async function resolved(path: string): Promise<string> {
  return realpath(path).catch(() => path);
}

/** Without `namespace`, finds those of all namespaces. */
export async function findShims(
  containerdSocket: string,
  namespace?: string,
): Promise<readonly Shim[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const all = await Promise.all(pids.map(readShim));
  const socket = await resolved(containerdSocket);
  const shims: Shim[] = [];
  for (const shim of all) {
    if (shim === undefined || shim.namespace !== (namespace ?? shim.namespace)) continue;
    if (shim.address !== containerdSocket && (await resolved(shim.address)) !== socket) continue;
    shims.push({ id: shim.id, socketPath: shim.socketPath, version: shim.version });
  }
  return shims;
}
