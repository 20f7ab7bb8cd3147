/** The real machine behind `Host`. */
import { once } from 'node:events';
import { readdir, readlink, realpath, rename, rm, stat, symlink } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { hasCode, unlessMissing } from '#lib/errors';
import { readKernelFile, readProcNet } from '#lib/linux/kernel-files';
import { deleteNamespace } from '#lib/linux/namespaces';
import { commandOptions, commandRunner } from '#lib/process/command';
import { signalProcess } from '#lib/process/start';
import { hasChain } from '#machine/network/kernel/open';
import { listeningSockets, plainSocketPath } from '#services/daemon/api/http/unix-table';
import type { EngineProcess, Host } from './host.ts';

/** systemd gives a service 90 s to stop, and then kills it. */
const programDeadlineMs = 240_000;
const pingDeadlineMs = 30_000;
const executableBits = 0o111;

export function systemHost(clock: Clock, keepAddresses: Host['keepAddresses']): Host {
  return {
    ...{ clock, readProcNet, hasChain, engines, serverAt, keepAddresses },
    runCommand: commandRunner({ ...commandOptions, deadlineMs: programDeadlineMs }),
    signal: signalProcess,
    realPath: (path) => unlessMissing(realpath(path)),
    isExecutable: async (path) =>
      (((await unlessMissing(stat(path)))?.mode ?? 0) & executableBits) !== 0,
    filesIn,
    deleteNamespace,
    link: async (target, path) => {
      await rm(`${path}~`, { force: true });
      await symlink(target, `${path}~`);
      await rename(`${path}~`, path);
    },
  };
}

async function filesIn(directory: string): Promise<string[]> {
  const listing = readdir(directory, { recursive: true, withFileTypes: true });
  const files = ((await unlessMissing(listing)) ?? []).filter((entry) => !entry.isDirectory());
  return files.map(({ parentPath, name }) => join(parentPath, name));
}

async function engines(): Promise<EngineProcess[]> {
  const namespace = await readlink('/proc/thread-self/ns/net');
  const sockets = new Map(
    (await listeningSockets()).map(({ inode, path }) => [`socket:[${inode}]`, path]),
  );
  const found: EngineProcess[] = [];
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    if (readKernelFile(`/proc/${pid}/comm`) !== 'dockerd\n') continue;
    // An Engine in a container has another namespace, and a process that has ended has none.
    if ((await unlessMissing(readlink(`/proc/${pid}/ns/net`), 'ESRCH')) !== namespace) continue;
    const paths: string[] = [];
    for (const fd of (await unlessMissing(readdir(`/proc/${pid}/fd`), 'ESRCH')) ?? []) {
      const file = await unlessMissing(readlink(`/proc/${pid}/fd/${fd}`), 'ESRCH');
      if (file !== undefined) paths.push(plainSocketPath(sockets.get(file) ?? file));
    }
    found.push({ pid: Number(pid), paths });
  }
  return found;
}

async function serverAt(socketPath: string): Promise<string | undefined> {
  const signal = AbortSignal.timeout(pingDeadlineMs);
  try {
    const call = get({ socketPath, path: '/_ping', agent: false, signal });
    const [answer] = (await once(call, 'response')) as [IncomingMessage];
    answer.destroy();
    return String(answer.headers.server ?? '');
  } catch (error) {
    // Any other error means that a program is there.
    return hasCode(error, 'ENOENT', 'ECONNREFUSED') ? undefined : '';
  }
}
