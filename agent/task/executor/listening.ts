/**
 * Waits until a task listens on the ports of its routes. It reads the sockets of the task's network
 * namespace instead of connecting, so the application sees no probes, and the status can say where
 * the task listens instead.
 */
import { isIPv4 } from 'node:net';
import { type Clock, sleep } from '#lib/clock';
import { formatIp, parseIp } from '#lib/ip/ip-block';
import { isLoopback } from '#machine/images/registry-client/endpoint';
import { servedAddressesOf } from '#machine/network/attachment/task-attachment';
import type { ContainerNetworks } from '#machine/network/container-networks';
import { type HostListener, parseListeners } from '#machine/network/listeners';
import { containerIdOf } from '#model/base/container-ids';
import { isRouted } from '#model/edge/routes';
import type { CheckTaskPortsResponse } from '#proto/gen/shoal';
import type { StartObserver } from '../types.ts';

/** Most servers listen within a second. The pause grows with the time that has passed. */
const pauseMsMin = 25;
const pauseMsMax = 1_000;
const pauseShare = 0.1;
/** A normal start should not show an error in `service ps`. */
export const explainAfterMs = 3_000;
/** A program may first open a published port, such as that of ssh. Only then may the route's be wrong. */
export const publishedFirstMs = 60_000;
const portsShownMax = 5;

export interface ListeningDeps {
  readonly clock: Clock;
  readonly network: Pick<ContainerNetworks, 'find'>;
  /** Reads a file in /proc; empty if it does not exist. */
  readKernelFile(path: string): string;
}

export function pauseAfter(waitedMs: number): number {
  return Math.min(pauseMsMax, Math.max(pauseMsMin, waitedMs * pauseShare));
}

/** Rejects when the signal aborts. Reads the ports again each time: a user may correct them. */
export async function untilListening(
  pid: number,
  observer: StartObserver,
  { clock, ...kernel }: ListeningDeps,
  signal: AbortSignal,
): Promise<void> {
  const startMs = clock.monotonic();
  while (isRouted(observer.task())) {
    const { id, routePorts, endpoint } = observer.task();
    const waitedMs = clock.monotonic() - startMs;
    const published = waitedMs < publishedFirstMs ? (endpoint?.ports ?? []) : [];
    const unrelated = published.map(({ targetPort }) => targetPort);
    const container = { id: containerIdOf(id), pid };
    const closed = findClosedPort(container, Object.values(routePorts), kernel, unrelated);
    if (closed === undefined) return;
    const code = closed.instead === '' ? 'not-listening' : 'listens-elsewhere';
    const detail = `port ${closed.closedPort} of its route${closed.advice && `: ${closed.advice}`}`;
    if (waitedMs >= explainAfterMs) observer.onWait({ code, detail });
    await sleep(clock, pauseAfter(waitedMs), signal);
  }
}

export type Kernel = Omit<ListeningDeps, 'clock'>;

function tcpListenersOf(pid: number, { readKernelFile }: Kernel): HostListener[] {
  return ['tcp', 'tcp6'].flatMap((name) =>
    parseListeners(readKernelFile(`/proc/${pid}/net/${name}`), 'tcp'),
  );
}

/** The ports to which the edge can connect. */
function servedPorts(id: string, listeners: readonly HostListener[], kernel: Kernel): Set<number> {
  const attachment = kernel.network.find(id);
  const served = ['0.0.0.0', '::', ...(attachment ? servedAddressesOf(attachment) : [])];
  const isServed = ({ host }: HostListener): boolean => served.includes(unmapped(host));
  return new Set(listeners.filter(isServed).map(({ port }) => port));
}

/** The ports to which other tasks can connect, on any of the container's networks. */
export function openPortsOf(pid: number, kernel: Kernel): Set<number> {
  const listeners = tcpListenersOf(pid, kernel);
  return new Set(listeners.flatMap(({ host, port }) => (isLoopback(unmapped(host)) ? [] : port)));
}

type Families = Pick<CheckTaskPortsResponse, 'ipv4OnlyPorts' | 'hasPublicIpv6'>;

/** Finds the ports that refuse IPv6 clients, and whether the node can have such clients. */
export function familiesOf(pid: number, ports: readonly number[], kernel: Kernel): Families {
  const listeners = tcpListenersOf(pid, kernel).filter(({ host }) => !isLoopback(unmapped(host)));
  const ipv4OnlyPorts = ports.filter((port) => {
    const hosts = listeners.flatMap((each) => (each.port === port ? unmapped(each.host) : []));
    return hosts.length > 0 && hosts.every((host) => isIPv4(host));
  });
  // Each line begins with an address. The public ones are in 2000::/3.
  const hasPublicIpv6 = /^[23]/m.test(kernel.readKernelFile('/proc/thread-self/net/if_inet6'));
  return { ipv4OnlyPorts, hasPublicIpv6 };
}

/**
 * The first of `ports` to which the edge could not connect; undefined if there is none. The
 * advice does not suggest the `unrelated` ports.
 */
export function findClosedPort(
  { id, pid }: { readonly id: string; readonly pid: number },
  ports: readonly number[],
  kernel: Kernel,
  unrelated: readonly number[] = [],
): Omit<CheckTaskPortsResponse, keyof Families> | undefined {
  const listeners = tcpListenersOf(pid, kernel);
  const open = servedPorts(id, listeners, kernel);
  const closedPort = ports.find((port) => !open.has(port));
  if (closedPort === undefined) return undefined;
  const areAllClosed = listeners.every(
    ({ host, port }) => isLoopback(host) || !ports.includes(port),
  );
  const bound = listeners.find(({ port }) => port === closedPort);
  if (bound !== undefined) {
    const instead = `only on ${bound.address}`;
    const advice = `it listens ${instead}; make it listen on 0.0.0.0`;
    return { closedPort, instead, advice, areAllClosed };
  }
  const others = [...open]
    .filter((port) => ![...ports, ...unrelated].includes(port))
    .sort((a, b) => a - b);
  const shown = others.slice(0, portsShownMax).join(', ');
  const advice =
    shown &&
    `it listens on ${shown}; if that is the right port, name it in the route, as in HOST:${others[0]}`;
  return { closedPort, instead: shown && `on ${shown}`, advice, areAllClosed };
}

/** Java binds an IPv4 address with a socket of IPv6, which has it in the last 32 bits. */
export function unmapped(host: string): string {
  const value = parseIp(host)?.value ?? 0n;
  return value >> 32n === 0xffffn ? formatIp({ family: 4, value: value & 0xffff_ffffn }) : host;
}
