/**
 * Decides which address a node advertises when its machine gets new addresses, by DHCP or a move.
 * The node keeps its id and certificate, so the other nodes accept the new address without
 * configuration. Pure.
 */
import { isIP, isIPv4, isIPv6 } from 'node:net';
import { unlessInvalid } from '#lib/errors';
import { parseSubnet, withoutIpv4Mapping } from '#lib/ip/ip-address';
import {
  advertiseAddress,
  formatHostPort,
  type Interfaces,
  isLocal,
  isTranslated,
  parseHostPort,
} from '#services/shared/host/address';
import type { AdvertiseOrigin, NodeState } from '../node-state.ts';

/** How the advertised address was chosen; saved when the node joins. */
export function originOf(wanted: string, advertiseAddr: string, interfaces: Interfaces) {
  // Behind NAT the machine does not have the address by which others reach it.
  const { host } = parseHostPort(advertiseAddr);
  if (!isLocal(host, interfaces)) return 'foreign' satisfies AdvertiseOrigin;
  return (wanted === '' ? 'automatic' : 'local') satisfies AdvertiseOrigin;
}

/**
 * What a node advertises if the operator has named no address, and the leader sees it at
 * `seenAddress`. Undefined for an IPv6 address that may be temporary, and for a private address of
 * another machine, which may be a proxy or a router that many share.
 */
export function seenChoice(
  seenAddress: string,
  interfaces: Interfaces,
): { readonly host: string; readonly origin: AdvertiseOrigin } | undefined {
  const host = withoutIpv4Mapping(seenAddress);
  if (isLastingIpv6(host, interfaces)) return { host, origin: 'automatic' };
  if (!isIPv4(host) || host.startsWith('127.')) return undefined;
  if (isTranslated(host, interfaces)) return { host, origin: 'observed' };
  return isLocal(host, interfaces) ? { host, origin: 'automatic' } : undefined;
}

/** A temporary address always has a lasting one beside it, with the same first 64 bits. */
function isLastingIpv6(host: string, interfaces: Interfaces): boolean {
  if (!isIPv6(host) || host === '::1' || !isLocal(host, interfaces)) return false;
  const subnet = parseSubnet(`${host}/64`);
  const all = Object.values(interfaces).flatMap((infos) => infos ?? []);
  return all.filter(({ address }) => subnet?.contains(address)).length === 1;
}

/**
 * Lets a worker behind NAT follow the address at which the leader sees it, so that the other managers
 * reach it after a promotion. Returns `state` itself if nothing changes.
 */
export function withSeenAddress(
  state: NodeState,
  seenAddress: string,
  fallback: string,
  interfaces: Interfaces,
): NodeState {
  const seen = seenChoice(seenAddress, interfaces);
  const isOwnChoice = fallback === '' && ['automatic', 'observed'].includes(state.advertiseOrigin);
  if (!isOwnChoice || seen === undefined) return state;
  const isBehindNat = [seen.origin, state.advertiseOrigin].includes('observed');
  if (!isBehindNat || seen.host === parseHostPort(state.advertiseAddr).host) return state;
  const { advertiseAddr, dataPathAddr } = withHost(state, '', seen.host);
  return { ...state, advertiseAddr, dataPathAddr, advertiseOrigin: seen.origin };
}

/**
 * The daemon's default address, if this machine has it now. If the default is an interface, only
 * its addresses in `sameFamily` count.
 */
function hostOfDefault(
  fallback: string,
  interfaces: Interfaces,
  sameFamily: Interfaces,
): string | undefined {
  if (fallback === '') return undefined;
  const host = resolved(fallback, sameFamily);
  return host !== undefined && isLocal(host, interfaces) ? host : undefined;
}

/** Returns undefined if there is no address, or more than one. */
function resolved(fallback: string, interfaces: Interfaces): string | undefined {
  return unlessInvalid(() => advertiseAddress('', fallback, interfaces).host);
}

/** The interfaces with their addresses of one family, 4 or 6. */
function ofFamily(interfaces: Interfaces, family: number): Interfaces {
  return Object.fromEntries(
    Object.entries(interfaces).map(([name, infos]) => [
      name,
      (infos ?? []).filter(({ address }) => isIP(address) === family),
    ]),
  );
}

/**
 * The host to advertise now. The present one stays while the machine has it, unless the daemon's
 * default changed and the operator had not chosen an address; it also stays while there is no clear
 * replacement. An address of the other family never replaces it: at boot, or while a lease is
 * renewed, a machine may briefly have only those, and other nodes may not reach them.
 */
export function currentHost(
  { advertiseAddr, advertiseOrigin }: Pick<NodeState, 'advertiseAddr' | 'advertiseOrigin'>,
  fallback: string,
  interfaces: Interfaces,
): string {
  const { host } = parseHostPort(advertiseAddr);
  if (advertiseOrigin === 'foreign' || advertiseOrigin === 'observed' || isIP(host) === 0)
    return host;
  const sameFamily = ofFamily(interfaces, isIP(host));
  const preferred = hostOfDefault(fallback, interfaces, sameFamily);
  if (advertiseOrigin === 'automatic' && preferred !== undefined) return preferred;
  if (isLocal(host, interfaces)) return host;
  return preferred ?? resolved('', sameFamily) ?? host;
}

/**
 * Returns the state with the address that the operator chose, an IP address or interface with
 * optional port. Throws `invalid_argument`.
 */
export function withAdvertiseAddress(
  state: NodeState,
  nodeId: string,
  wanted: string,
  interfaces: Interfaces,
): NodeState {
  const { port: portNow } = parseHostPort(state.advertiseAddr);
  const { host, port } = advertiseAddress(wanted, '', interfaces, portNow);
  return {
    ...withHost(state, nodeId, host),
    ...(!isLocal(host, interfaces) && { listenAddr: state.listenAddr }),
    advertiseAddr: formatHostPort({ host, port }),
    advertiseOrigin: originOf(wanted, host, interfaces),
  };
}

/** Returns the state with `host` in place of the node's old host; ports stay. */
export function withHost(state: NodeState, nodeId: string, host: string): NodeState {
  const old = parseHostPort(state.advertiseAddr).host;
  const move = (text: string): string => {
    const { host: had, port } = parseHostPort(text);
    return had === old ? formatHostPort({ host, port }) : text;
  };
  return {
    ...state,
    listenAddr: move(state.listenAddr),
    advertiseAddr: move(state.advertiseAddr),
    dataPathAddr: state.dataPathAddr === old ? host : state.dataPathAddr,
    managers: state.managers.map((known) =>
      known.nodeId === nodeId ? { ...known, addr: move(known.addr) } : known,
    ),
  };
}
