/**
 * Finds the shims of a containerd by their command lines, even if containerd is not running. A shim
 * works in the bundle of its first container, and each bundle has the address of its shim.
 */

import { readdir, readFile, readlink, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { hasCode, unlessMissing } from '#lib/errors';

export interface Shim {
  /** The container's id. */
  readonly id: string;
  readonly socketPath: string;
  /** The version of the task service: 2 before containerd 2.0, then 3. */
  readonly version: number;
}

interface ShimArguments {
  /** That of its first container. */
  readonly id: string;
  readonly namespace: string;
  /** containerd's socket. */
  readonly address: string;
}

export interface ShimProcess extends ShimArguments {
  readonly pid: number;
  /** The directory with the bundles of its namespace. */
  readonly bundles: string;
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
async function readProcess(pid: number): Promise<ShimProcess | undefined> {
  try {
    const found = parseShimArguments(await readFile(`/proc/${pid}/cmdline`, 'utf8'));
    if (found === undefined) return undefined;
    // The link keeps its text after the bundle is deleted.
    return { ...found, pid, bundles: dirname(await readlink(`/proc/${pid}/cwd`)) };
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ESRCH')) return undefined;
    throw error;
  }
}

/** Returns undefined if the bundle names no shim. */
async function readBundle(bundles: string, id: string): Promise<Shim | undefined> {
  try {
    const address = parseShimAddress(
      await readText(join(bundles, id, 'bootstrap.json')),
      await readText(join(bundles, id, 'address')),
    );
    return address && { id, ...address };
  } catch (error) {
    if (hasCode(error, 'ENOTDIR') || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Resolves symbolic links, because paths may differ: /var/run is a link to /run. */
async function resolved(path: string): Promise<string> {
  return realpath(path).catch(() => path);
}

export async function listProcesses(): Promise<number[]> {
  return (await readdir('/proc')).filter((name) => /^\d+$/.test(name)).map(Number);
}

/** Without `namespace`, finds those of all namespaces. */
export async function findShimProcesses(
  containerdSocket: string,
  namespace?: string,
): Promise<readonly ShimProcess[]> {
  const all = await Promise.all((await listProcesses()).map(readProcess));
  const socket = await resolved(containerdSocket);
  const shims: ShimProcess[] = [];
  for (const shim of all) {
    if (shim === undefined || shim.namespace !== (namespace ?? shim.namespace)) continue;
    if (shim.address !== containerdSocket && (await resolved(shim.address)) !== socket) continue;
    shims.push(shim);
  }
  return shims;
}

/** Returns an entry for each container in the namespaces of these shims. */
export async function readBundles(processes: readonly ShimProcess[]): Promise<readonly Shim[]> {
  const shims: (Shim | undefined)[] = [];
  for (const bundles of new Set(processes.map((one) => one.bundles))) {
    const ids = (await unlessMissing(readdir(bundles))) ?? [];
    shims.push(...(await Promise.all(ids.map((id) => readBundle(bundles, id)))));
  }
  return shims.filter((shim) => shim !== undefined);
}

/** Returns an entry for each container. Without `namespace`, finds those of all namespaces. */
export async function findShims(
  containerdSocket: string,
  namespace?: string,
): Promise<readonly Shim[]> {
  return readBundles(await findShimProcesses(containerdSocket, namespace));
}
