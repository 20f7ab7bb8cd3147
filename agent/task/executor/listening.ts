/**
 * Waits until a task listens on the ports of its routes. It reads the sockets of the task's network
 * namespace instead of connecting, so the application sees no probes, and the status can say where
 * the task listens instead.
 */
import { type Clock, sleep } from '#lib/clock';
import { type HostListener, parseListeners } from '#machine/network/listeners';
import type { StartObserver } from '../types.ts';

/** Most servers listen within a second. The pause grows with the time that has passed. */
const pauseMsMin = 25;
const pauseMsMax = 1_000;
const pauseShare = 0.1;
/** A normal start should not show an error in `service ps`. */
const explainAfterMs = 3_000;
const portsShownMax = 5;

export interface ListeningDeps {
  readonly clock: Clock;
  /** Reads a file in /proc; empty if it does not exist. */
  readKernelFile(path: string): string;
}

/** Rejects when the signal aborts. Reads the ports again each time: a user may correct them. */
export async function untilListening(
  pid: number,
  observer: StartObserver,
  { clock, readKernelFile }: ListeningDeps,
  signal: AbortSignal,
): Promise<void> {
  const startMs = clock.monotonic();
  for (;;) {
    const listeners = ['tcp', 'tcp6'].flatMap((name) =>
      parseListeners(readKernelFile(`/proc/${pid}/net/${name}`), 'tcp'),
    );
    const reason = whyNotListening(Object.values(observer.task().routePorts), listeners);
    if (reason === '') return;
    const waitedMs = clock.monotonic() - startMs;
    if (waitedMs >= explainAfterMs) observer.onWait(reason);
    await sleep(clock, Math.min(pauseMsMax, Math.max(pauseMsMin, waitedMs * pauseShare)), signal);
  }
}

/** Empty if the edge can connect to all `ports`. */
export function whyNotListening(
  ports: readonly number[],
  listeners: readonly HostListener[],
): string {
  const open = new Set(listeners.filter(isOnAllAddresses).map(({ port }) => port));
  const missing = ports.find((port) => !open.has(port));
  if (missing === undefined) return '';
  const waiting = `waiting for the task to listen on port ${missing} of its route`;
  const bound = listeners.find(({ port }) => port === missing);
  if (bound !== undefined) {
    return `${waiting}: it listens only on ${bound.address}; make it listen on 0.0.0.0`;
  }
  const others = [...open].filter((port) => !ports.includes(port)).sort((a, b) => a - b);
  if (others.length === 0) return waiting;
  const shown = others.slice(0, portsShownMax).join(', ');
  return `${waiting}: it listens on ${shown}; name the port in the route, as in HOST:${others[0]}`;
}

/** The edge connects to the task's gateway address, which the application does not know. */
function isOnAllAddresses({ host }: HostListener): boolean {
  return host === '0.0.0.0' || host === '::';
}
