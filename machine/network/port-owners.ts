/** Finds the process that listens on a port of the node. */
import { readdir, readFile, readlink } from 'node:fs/promises';
import { unlessMissing } from '#lib/errors';
import { type HostListener, parseListeners, type ReadProcNet } from './listeners.ts';

/** The column of /proc/net/tcp and udp with the socket's inode. */
const inodeColumn = 9;

export async function listenersOn(
  protocol: 'tcp' | 'udp',
  ports: readonly number[],
  read: ReadProcNet,
): Promise<(HostListener & { inode: string })[]> {
  const tables = await Promise.all([read(protocol), read(`${protocol}6`)]);
  return tables
    .flatMap((table = '') => table.split('\n').slice(1))
    .flatMap((line) =>
      // The parser skips a header.
      parseListeners(`\n${line}`, protocol)
        .filter(({ port }) => ports.includes(port))
        .map((each) => ({ ...each, inode: line.trim().split(/\s+/)[inodeColumn] ?? '' })),
    );
}

/** The search reads every descriptor of the machine, and the agent asks at each retry. */
let lastFound: { readonly inode: string; readonly owner: string } | undefined;

/** Such as `nginx (process 12)`. */
export async function ownerOf(inode: string): Promise<string> {
  if (lastFound?.inode === inode) return lastFound.owner;
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  let owner = 'another program';
  for (const pid of pids) {
    const descriptors = (await whileAlive(readdir(`/proc/${pid}/fd`))) ?? [];
    const targets = await Promise.all(
      descriptors.map((fd) => whileAlive(readlink(`/proc/${pid}/fd/${fd}`))),
    );
    if (!targets.includes(`socket:[${inode}]`)) continue;
    const name = (await whileAlive(readFile(`/proc/${pid}/comm`, 'utf8'))) ?? '';
    owner = `${name.trim().replace(/[^ -~]/g, '?')} (process ${pid})`;
    break;
  }
  lastFound = { inode, owner };
  return owner;
}

export function whileAlive<T>(reading: Promise<T>): Promise<T | undefined> {
  return unlessMissing(reading, 'ESRCH', 'EACCES', 'EPERM');
}
