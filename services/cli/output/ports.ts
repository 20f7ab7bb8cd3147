/** The PORTS column of services: ports published on every node, with adjacent ones merged. */

import { isIPv6 } from 'node:net';
import { compareNatural } from '#lib/text/natural';
import type { PortStateJson } from '#services/shared/api-types/cluster';

interface PortRange {
  readonly protocol: string;
  readonly published: readonly [number, number];
  readonly target: readonly [number, number];
  readonly hostIp: string;
}

function rangeText({ protocol, published, target, hostIp }: PortRange): string {
  const text = ([from, to]: readonly [number, number]): string =>
    from === to ? String(from) : `${from}-${to}`;
  const host = isIPv6(hostIp) ? `[${hostIp}]` : hostIp || '*';
  return `${host}:${text(published)}->${text(target)}/${protocol}`;
}

function rangeOf(port: PortStateJson): PortRange {
  const { Protocol = '', PublishedPort = 0, TargetPort = 0, HostIP = '' } = port;
  return {
    protocol: Protocol,
    published: [PublishedPort, PublishedPort],
    target: [TargetPort, TargetPort],
    hostIp: HostIP,
  };
}

/** Extends `range` by the port; returns undefined if the port starts a new range. */
function extended(range: PortRange, port: PortRange): PortRange | undefined {
  const isRange = range.target[0] !== range.target[1];
  const step = port.target[0] - range.target[1];
  const follows = port.published[0] - range.published[1] === 1 && (step === 1 || step === 0);
  const isSame = port.protocol === range.protocol && port.hostIp === range.hostIp;
  if (!isSame || !follows || (isRange && step === 0)) return undefined;
  return {
    ...range,
    published: [range.published[0], port.published[0]],
    target: [range.target[0], port.target[0]],
  };
}

/** Renders published ports, adjacent ones merged: `*:80-81->80-81/tcp`. */
export function meshPorts(ports: readonly PortStateJson[]): string {
  const ranges: PortRange[] = [];
  const sorted = ports
    .filter((port) => port.PublishMode === 'ingress')
    .map(rangeOf)
    .sort((a, b) =>
      a.protocol === b.protocol
        ? a.published[0] - b.published[0]
        : compareNatural(a.protocol, b.protocol),
    );
  for (const port of sorted) {
    const last = ranges.at(-1);
    const longer = last === undefined ? undefined : extended(last, port);
    if (longer !== undefined) ranges.pop();
    ranges.push(longer ?? port);
  }
  return ranges.map(rangeText).join(', ');
}
