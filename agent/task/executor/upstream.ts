/**
 * Reads the sockets of a task behind a route. No spec names its ports, so a new task is compared with
 * the earlier ones. As for routes, the program sees no probes.
 */
import { posix } from 'node:path';
import { sleep } from '#lib/clock';
import { formatIp } from '#lib/ip/ip-block';
import { parseTableAddress } from '#lib/ip/tcp-table';
import { isLoopback } from '#machine/images/registry-client/endpoint';
import { containerIdOf } from '#model/base/container-ids';
import { upstreamDrainMs } from '#model/edge/upstreams';
import { isSharedForWriting } from '#model/updates/order';
import type { Listeners, Task } from '#proto/gen/swarm';
import type { StartObserver } from '../types.ts';
import {
  explainAfterMs,
  type Kernel,
  type ListeningDeps,
  openPortsOf,
  pauseAfter,
  unmapped,
} from './listening.ts';

/** From here on, the kernel chooses ports for programs, and another one at each start. */
const ephemeralPortMin = 32_768;
export const listenersMax = 8;
/** A task that listens, but not like the earlier ones, may have another configuration. */
const settleMs = 10_000;
/** A task that has not listened for this long is no longer a server. */
const silenceMs = 300_000;
/** A line of /proc/net/unix with the flag of a listening socket, and its path. */
const unixListener = /^\S+ \S+ \S+ 00010000 \S+ \S+ +\d+ (\/.*)$/gm;
/** The local port, the remote address and the state of a socket in /proc/net/tcp. */
const tcpSocket = /^ *\d+: \w+:(\w+) (\w+):\w+ (\w+) /gm;
const states = { established: '01', listening: '0A' } as const;

/** Most images link `/var/run` to `/run`. */
const resolved = (path: string): string => posix.join(path, '/').replace(/^\/var\/run\//, '/run/');

/** The ports, and the unix sockets in mounts, to which other tasks can connect. */
function listenersOf(task: Task, pid: number, kernel: Kernel): string[] {
  // In the host's network, the sockets of the task cannot be told from those of other programs.
  if (kernel.network.find(containerIdOf(task.id))?.networking.kind === 'host') return [];
  const ports = [...openPortsOf(pid, kernel)].sort((a, b) => a - b);
  const chosen = ports.filter((port) => port < ephemeralPortMin);
  const folders = (task.spec?.container?.mounts ?? [])
    .filter(isSharedForWriting)
    .map(({ target }) => resolved(target));
  const table = folders.length === 0 ? '' : kernel.readKernelFile(`/proc/${pid}/net/unix`);
  const paths = [...table.matchAll(unixListener)]
    .map(([, path = '']) => path)
    .filter((path) => folders.some((folder) => resolved(path).startsWith(folder)));
  return [...(chosen.length > 0 ? chosen : ports).map(String), ...paths].slice(0, listenersMax);
}

/** The connections that these listeners have accepted. A closed one often stays for a minute. */
function connectionsTo(
  listeners: readonly string[],
  pid: number,
  { readKernelFile }: Kernel,
): { readonly client: string; readonly isOpen: boolean }[] {
  if (listeners.length === 0) return [];
  return ['tcp', 'tcp6']
    .flatMap((name) => [...readKernelFile(`/proc/${pid}/net/${name}`).matchAll(tcpSocket)])
    .flatMap(([, port = '', client = '', state]) =>
      state !== states.listening && listeners.includes(String(Number.parseInt(port, 16)))
        ? { client, isOpen: state === states.established }
        : [],
    );
}

export function socketsOf(task: Task, pid: number, kernel: Kernel): Listeners {
  const names = listenersOf(task, pid, kernel);
  const clients = [...new Set(connectionsTo(names, pid, kernel).map(({ client }) => client))]
    .map((client) => unmapped(formatIp(parseTableAddress(client))))
    .filter((client) => !isLoopback(client));
  return { names, clients };
}

/**
 * Resolves when the task listens like the earlier tasks of its service. If it has passed a health check,
 * any listener will do. Rejects when the signal aborts.
 */
export async function untilListeningAsBefore(
  { pid, isHealthy }: { readonly pid: number; readonly isHealthy: boolean },
  observer: StartObserver,
  { clock, ...kernel }: ListeningDeps,
  signal: AbortSignal,
): Promise<void> {
  const task = observer.task();
  const awaited = task.upstream?.awaitedListeners ?? [];
  const startMs = clock.monotonic();
  let last = { count: 0, sinceMs: startMs };
  while (awaited.length > 0) {
    const [open, nowMs] = [listenersOf(task, pid, kernel), clock.monotonic()];
    const missing = awaited.find((name) => !open.includes(name));
    if (missing === undefined || (isHealthy && open.length > 0)) return;
    if (open.length > last.count) last = { count: open.length, sinceMs: nowMs };
    if (nowMs - last.sinceMs >= (last.count === 0 ? silenceMs : settleMs)) return;
    const detail = `${missing.startsWith('/') ? 'socket' : 'port'} ${missing}, as earlier tasks did`;
    if (nowMs - startMs >= explainAfterMs) observer.onWait({ code: 'not-listening', detail });
    await sleep(clock, pauseAfter(nowMs - startMs), signal);
  }
}

/**
 * Resolves when the task's clients have closed their connections, and after `upstreamDrainMs` in any
 * case. No edge knows of the requests that a proxy has passed on to the task.
 */
export async function untilUnused(
  task: Task,
  pid: number,
  { clock, ...kernel }: ListeningDeps,
  signal: AbortSignal,
): Promise<void> {
  const listeners = listenersOf(task, pid, kernel);
  const startMs = clock.monotonic();
  while (clock.monotonic() - startMs < upstreamDrainMs) {
    if (!connectionsTo(listeners, pid, kernel).some(({ isOpen }) => isOpen)) return;
    await sleep(clock, pauseAfter(clock.monotonic() - startMs), signal);
  }
}
