/**
 * Chooses the published ports of a service. An ingress port belongs to one service in the whole
 * cluster, per protocol. Host-mode ports are only checked by the scheduler, per node.
 */

import { isMesh } from '#model/network/network';
import { type PortConfig, PortConfigProtocol } from '#proto/gen/swarm';
import type { AddressIndex } from './address/address-index.ts';
import { autoPortMax, autoPortMin } from './limits.ts';

export type Ports =
  | { readonly kind: 'ports'; readonly ports: readonly PortConfig[] }
  | { readonly kind: 'none'; readonly reason: string };

const protocolNames = new Map<PortConfigProtocol, string>([
  [PortConfigProtocol.TCP, 'tcp'],
  [PortConfigProtocol.UDP, 'udp'],
  [PortConfigProtocol.SCTP, 'sctp'],
]);

/**
 * Returns the requested ports with numbers, in the same order. A port without a requested number
 * keeps its previous one, so that an update does not change it. Does not reserve the ports.
 */
export function choosePorts(
  index: AddressIndex,
  serviceId: string,
  requested: readonly PortConfig[],
  before: readonly PortConfig[],
): Ports {
  const chosen = new Set<string>();
  const ports: PortConfig[] = [];
  const isFree = (port: PortConfig): boolean =>
    !chosen.has(portText(port)) && (index.holderOfPort(port) ?? serviceId) === serviceId;
  // Note requested numbers first, so that no automatic one conflicts with them.
  for (const port of requested)
    if (isMesh(port) && port.publishedPort !== 0) chosen.add(portText(port));
  for (const port of requested) {
    if (!isMesh(port)) {
      ports.push(port);
    } else if (port.publishedPort !== 0) {
      const holder = index.holderOfPort(port) ?? serviceId;
      if (holder !== serviceId) return { kind: 'none', reason: conflictReason(port, holder) };
      ports.push(port);
    } else {
      const publishedPort = autoPort(port, before, isFree);
      if (publishedPort === undefined) return { kind: 'none', reason: fullReason(port) };
      const numbered = { ...port, publishedPort };
      chosen.add(portText(numbered));
      ports.push(numbered);
    }
  }
  return { kind: 'ports', ports };
}

/** Whether every requested port has been allocated. */
export function arePortsComplete(
  requested: readonly PortConfig[],
  ports: readonly PortConfig[],
): boolean {
  return (
    requested.length === ports.length &&
    ports.every((port) => !isMesh(port) || port.publishedPort !== 0)
  );
}

function autoPort(
  port: PortConfig,
  before: readonly PortConfig[],
  isFree: (port: PortConfig) => boolean,
): number | undefined {
  const same = before.filter(
    (other) =>
      isMesh(other) &&
      other.name === port.name &&
      other.protocol === port.protocol &&
      other.targetPort === port.targetPort &&
      other.publishedPort >= autoPortMin &&
      other.publishedPort <= autoPortMax,
  );
  const kept = same.find((other) => isFree({ ...port, publishedPort: other.publishedPort }));
  if (kept !== undefined) return kept.publishedPort;
  for (let publishedPort = autoPortMin; publishedPort <= autoPortMax; publishedPort++) {
    if (isFree({ ...port, publishedPort })) return publishedPort;
  }
  return undefined;
}

function portText({ publishedPort, protocol }: PortConfig): string {
  return `${publishedPort}/${protocolNames.get(protocol) ?? protocol}`;
}

function conflictReason(port: PortConfig, holder: string): string {
  return `port ${portText(port)} is already published by service ${holder}: choose another one`;
}

function fullReason({ targetPort, protocol }: PortConfig): string {
  const range = `${autoPortMin} to ${autoPortMax}`;
  const what = `target port ${targetPort}/${protocolNames.get(protocol) ?? protocol}`;
  return `no port from ${range} is free for ${what}: name a published port`;
}
