/** Finds the published ports whose clients reach a protected route's tasks past its protections. */
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import { isFallback } from './fallback.ts';
import { isProtectionLabel } from './lost-protections.ts';
import { defaultPortAmong } from './route.ts';

export interface TcpPort {
  readonly targetPort: number;
  /** Empty for all addresses of the node. */
  readonly hostIp: string;
}

function isLoopback({ hostIp }: TcpPort): boolean {
  return hostIp === '::1' || hostIp.startsWith('127.');
}

/** Returns the ports of the tasks, given the service's labels and its published TCP ports. */
export function bypassedPorts(labels: Labels | undefined, ports: readonly TcpPort[]): number[] {
  if (!Object.keys(labels ?? {}).some(isProtectionLabel)) return [];
  const byDefault = defaultPortAmong(ports.map(({ targetPort }) => targetPort));
  const routed = readStored(labels, settings.route)
    .filter((route) => !isFallback(route))
    .map(({ port }) => port ?? byDefault);
  const open = ports.filter((port) => !isLoopback(port)).map(({ targetPort }) => targetPort);
  return [...new Set(open)].filter((port) => routed.includes(port));
}
