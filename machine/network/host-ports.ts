/**
 * Records which container uses which port of the node. A port has one owner. A request for a used
 * port is refused with the owner's name, also if a process of the node listens on it.
 */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { TaskError } from '#model/reasons/task';
import { everyIpv6, hostsOverlap } from './host-addresses.ts';
import type { HostListener } from './listeners.ts';
import { canonicalIp } from './sandbox/state.ts';
import type { PublishedPort, TransportProtocol } from './types.ts';

/** The kernel's range for outgoing connections. Swarm chooses host ports from it, too. */
const dynamicPortMin = 32768;
const dynamicPortMax = 60999;

export interface PortRequest extends PublishedPort {
  /** Zero asks for any free port. */
  readonly publishedPort: number;
  /** Asks for any free port from `publishedPort` to this one. */
  readonly publishedPortMax?: number;
}

interface Owner {
  readonly containerId: string;
  readonly name: string;
}

/** A port and protocol that a container uses, on one address of the node or on all. */
interface Claim {
  readonly owner: Owner;
  readonly key: string;
  readonly host: string | undefined;
}

export class HostPorts {
  #claims: readonly Claim[] = [];

  /** Takes all ports or none. Throws `failed_precondition` with the name of the other owner. */
  claim(
    owner: Owner,
    requests: readonly PortRequest[],
    listeners: readonly HostListener[],
    random: Random,
  ): PublishedPort[] {
    const newClaims: Claim[] = [];
    const ports = requests.map((request) => {
      const busy = listenersOn(listeners, request.hostIp);
      const host = request.hostIp && canonicalIp(request.hostIp);
      const isFree = (key: string): boolean =>
        !busy.has(key) && !isClaimed(newClaims, key, host) && !isClaimed(this.#claims, key, host);
      const isFixed = request.publishedPort !== 0 && request.publishedPortMax === undefined;
      const publishedPort = isFixed ? request.publishedPort : pickPort(request, isFree, random);
      const key = keyOf(request.protocol, publishedPort);
      const claim = { owner, key, host };
      this.#rejectIfTaken(claim, busy.get(key), isClaimed(newClaims, key, host));
      newClaims.push(claim);
      return { ...request, publishedPort };
    });
    this.#claims = [...this.#claims, ...newClaims];
    return ports;
  }

  /** Sets the name for errors. Ports of an earlier run have only the container's id at first. */
  setName(containerId: string, name: string): void {
    this.#claims = this.#claims.map((claim) =>
      claim.owner.containerId === containerId ? { ...claim, owner: { containerId, name } } : claim,
    );
  }

  /** The names of the containers that have the port, on any address. */
  ownersOf(protocol: TransportProtocol, port: number): string[] {
    const claims = this.#claims.filter(({ key }) => key === keyOf(protocol, port));
    return [...new Set(claims.map(({ owner }) => owner.name))];
  }

  release(containerId: string): void {
    this.#claims = this.#claims.filter(({ owner }) => owner.containerId !== containerId);
  }

  #rejectIfTaken(
    { key, host, owner: requester }: Claim,
    listener: HostListener | undefined,
    isDuplicate: boolean,
  ): void {
    const claims = this.#claims.filter((claim) => isClaimed([claim], key, host));
    const owner = (
      claims.find((claim) => claim.owner.containerId !== requester.containerId) ?? claims[0]
    )?.owner;
    let usedBy: string | undefined;
    if (isDuplicate) usedBy = 'the same task, which publishes it twice';
    else if (owner !== undefined && owner.containerId !== requester.containerId) {
      usedBy = `container ${owner.name}`;
    } else if (owner === undefined && listener !== undefined) {
      usedBy = `a process of the node that listens on ${listener.address}`;
    }
    if (usedBy === undefined) return;
    throw new TaskError(
      'port-taken',
      'failed_precondition',
      `host port ${key} for ${requester.name} is already used by ${usedBy}: ` +
        'publish another port or free this one',
    );
  }
}

/** Whether one of the claims conflicts. Claims of one port on different addresses do not. */
function isClaimed(claims: readonly Claim[], key: string, host: string | undefined): boolean {
  return claims.some((claim) => claim.key === key && hostsOverlap(claim.host, host));
}

/** The listeners that conflict with ports on this address, by port and protocol. */
export function listenersOn(
  listeners: readonly HostListener[],
  hostIp: string | undefined,
): ReadonlyMap<string, HostListener> {
  // A process that listens on `::` usually takes IPv4 connections, too.
  const conflicting = listeners.filter(
    ({ host }) => host === everyIpv6 || hostsOverlap(host, hostIp),
  );
  return new Map(conflicting.map((each) => [keyOf(each.protocol, each.port), each]));
}

export function keyOf(protocol: TransportProtocol, port: number): string {
  return `${port}/${protocol}`;
}

function pickPort(
  { protocol, publishedPort, publishedPortMax = dynamicPortMax }: PortRequest,
  isFree: (key: string) => boolean,
  random: Random,
): number {
  const first = publishedPort || dynamicPortMin;
  const count = publishedPortMax - first + 1;
  const start = random.integer(count);
  for (let tried = 0; tried < count; tried++) {
    const port = first + ((start + tried) % count);
    if (isFree(keyOf(protocol, port))) return port;
  }
  throw new ShoalError(
    'resource_exhausted',
    `all ${protocol} ports from ${first} to ${publishedPortMax} of the node are in use`,
  );
}

/** Whether the ports are the requested ones. Any port satisfies a request for port zero. */
export function areSatisfied(
  requests: readonly PortRequest[],
  ports: readonly PublishedPort[],
): boolean {
  if (requests.length !== ports.length) return false;
  return requests.every((request) =>
    ports.some(
      (port) =>
        port.protocol === request.protocol &&
        port.targetPort === request.targetPort &&
        port.hostIp === request.hostIp &&
        (request.publishedPort === 0 ||
          (port.publishedPort >= request.publishedPort &&
            port.publishedPort <= (request.publishedPortMax ?? request.publishedPort))),
    ),
  );
}
