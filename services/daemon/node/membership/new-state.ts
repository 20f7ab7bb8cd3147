/**
 * The first saved state of a node that enters a swarm: its listen, advertised and data path
 * addresses. Pure.
 */
import { ShoalError } from '#lib/errors';
import { isPublicAddress } from '#lib/ip/public-address';
import type { InitRequest } from '#services/daemon/api/backend';
import {
  advertiseAddress,
  dataPathAddress,
  formatHostPort,
  type Interfaces,
  isLocal,
  listenAddress,
  parseHostPort,
} from '#services/shared/host/address';
import type { NodeState } from '../node-state.ts';
import { originOf, seenChoice } from './own-address.ts';

export type AddressFlags = Pick<InitRequest, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr'>;

/**
 * Checks the addresses that the operator has named, before a manager has seen this node. Returns the
 * end of its tunnels, or nothing if that is the advertised address. Throws `invalid_argument`.
 */
export function namedTunnelEnd(
  request: AddressFlags,
  fallback: string,
  interfaces: Interfaces,
): string {
  listenAddress(request.listenAddr, interfaces);
  const named = request.advertiseAddr || fallback;
  const host = named === '' ? '' : advertiseAddress(named, '', interfaces).host;
  const end = dataPathAddress(request.dataPathAddr, host, interfaces);
  return end === host ? '' : end;
}

/**
 * `fallback` is the daemon's default advertised address, and `seenAddress` is where the leader has
 * seen a joining node. Throws `invalid_argument`.
 */
export function newNodeState(
  request: AddressFlags,
  fallback: string,
  interfaces: Interfaces,
  seenAddress = '',
): NodeState {
  const listen = listenAddress(request.listenAddr, interfaces);
  const named = request.advertiseAddr || fallback;
  const seen = named === '' ? seenChoice(seenAddress, interfaces) : undefined;
  const advertise = advertiseAddress(seen?.host ?? named, '', interfaces, listen.port);
  return {
    listenAddr: formatHostPort(listen),
    advertiseAddr: formatHostPort(advertise),
    advertiseOrigin: seen?.origin ?? originOf(request.advertiseAddr, advertise.host, interfaces),
    dataPathAddr: dataPathAddress(request.dataPathAddr, advertise.host, interfaces),
    raftId: 0,
    managers: [],
  };
}

/** Users copy the flag from `swarm init`. Throws `invalid_argument`. */
export function refuseLeadersAddress({ advertiseAddr }: NodeState, leader?: string): void {
  if (advertiseAddr !== leader) return;
  throw new ShoalError(
    'invalid_argument',
    `this node cannot advertise ${leader}, which is the leader's address: leave out ` +
      "--advertise-addr, or name this machine's own address",
  );
}

/**
 * Advice if the operator has named a public address and the leader sees a private one, or the other
 * way round, or an address that the machine lacks and the leader does not see. That matters once the
 * node leads: all others then dial it there.
 */
export function addressAdvice(
  { advertiseAddr }: NodeState,
  seenAddress: string,
  interfaces: Interfaces,
): string[] {
  const seen = seenChoice(seenAddress, interfaces)?.host;
  const { host } = parseHostPort(advertiseAddr);
  if (seen === undefined || seen === host) return [];
  if (isPublicAddress(seen) === isPublicAddress(host) && isLocal(host, interfaces)) return [];
  const risk =
    isPublicAddress(host) && !isPublicAddress(seen)
      ? "If it leads as a manager, the swarm's traffic moves to public addresses"
      : `It can be a manager only if all nodes reach it at ${host}`;
  return [
    `this node advertises ${host}, but the leader sees it at ${seen}. ${risk}. To avoid that, ` +
      `let it leave, and join with --advertise-addr ${seen}`,
  ];
}
