/** Finds the process that listens on a port of the edge. */
import { readdir, readFile, readlink } from 'node:fs/promises';
import { ShoalError, unlessMissing } from '#lib/errors';
import { type HostListener, parseListeners } from '#machine/network/listeners';
import type { Listen } from './config.ts';

/** The column of /proc/net/tcp with the socket's inode. */
const inodeColumn = 9;
const anyAddress = ['0.0.0.0', '::'];

/** Throws `failed_precondition` if a port is taken. */
export async function requireFreePorts({ addresses, ports }: Listen): Promise<void> {
  const isEverywhere = addresses.some((address) => anyAddress.includes(address));
  const conflict = (await listenersOn(Object.values(ports))).find(
    ({ host }) => isEverywhere || [...addresses, ...anyAddress].includes(host),
  );
  if (conflict === undefined) return;
  const { port, inode, address } = conflict;
  throw new ShoalError(
    'failed_precondition',
    `port ${port} is taken by ${await ownerOf(inode)}, which listens on ${address}: ` +
      'stop that program or move it to another port',
  );
}

/** Such as `nginx (process 12)`. Undefined if nothing listens on the TCP port. */
export async function portOwner(port: number): Promise<string | undefined> {
  const [listener] = await listenersOn([port]);
  return listener && ownerOf(listener.inode);
}

async function listenersOn(
  ports: readonly number[],
): Promise<(HostListener & { inode: string })[]> {
  const tables = await Promise.all(['tcp', 'tcp6'].map((name) => readProc(`net/${name}`)));
  return tables
    .flatMap((table) => table.split('\n').slice(1))
    .flatMap((line) =>
      // The parser skips a header.
      parseListeners(`\n${line}`, 'tcp')
        .filter(({ port }) => ports.includes(port))
        .map((each) => ({ ...each, inode: line.trim().split(/\s+/)[inodeColumn] ?? '' })),
    );
}

/** The search reads every descriptor of the machine, and the agent asks at each retry. */
let lastFound: { readonly inode: string; readonly owner: string } | undefined;

async function ownerOf(inode: string): Promise<string> {
  if (lastFound?.inode === inode) return lastFound.owner;
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  let owner = 'another program';
  for (const pid of pids) {
    const descriptors = (await whileAlive(readdir(`/proc/${pid}/fd`))) ?? [];
    const targets = await Promise.all(
      descriptors.map((fd) => whileAlive(readlink(`/proc/${pid}/fd/${fd}`))),
    );
    if (!targets.includes(`socket:[${inode}]`)) continue;
    const name = (await readProc(`${pid}/comm`)).trim().replace(/[^ -~]/g, '?');
    owner = `${name} (process ${pid})`;
    break;
  }
  lastFound = { inode, owner };
  return owner;
}

async function readProc(name: string): Promise<string> {
  return (await whileAlive(readFile(`/proc/${name}`, 'utf8'))) ?? '';
}

export function whileAlive<T>(reading: Promise<T>): Promise<T | undefined> {
  return unlessMissing(reading, 'ESRCH', 'EACCES', 'EPERM');
}
