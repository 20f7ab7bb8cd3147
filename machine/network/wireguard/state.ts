/**
 * Reads the WireGuard interface with `wg`, and describes the faults of its keys and peers, which
 * `wg syncconf` repairs.
 */
import type { RunCommand } from '#lib/process/command';
import { wireguardPort } from '#model/network/tunnel-ports';
import { isSameList } from '../sandbox/nft-table.ts';
import { allowedIps, type DesiredWireguard, type WireguardPeer } from './desired.ts';

/** The interface as `wg` shows it, without the private key. */
export interface WireguardDevice {
  readonly publicKey: string;
  readonly port: number;
  /** By public key. */
  readonly peers: ReadonlyMap<string, { readonly hasEndpoint: boolean; readonly allowed: string }>;
}

/** Undefined when neither kernel nor `wireguard-go` answers for the interface. */
export async function observeDevice(
  run: RunCommand,
  link: string,
): Promise<WireguardDevice | undefined> {
  const { code, stdout } = await run('wg', ['show', link, 'dump'], '');
  return code === 0 ? parseDump(stdout) : undefined;
}

/** Lines with tabs: first the interface, starting with its private key, then the peers. */
export function parseDump(text: string): WireguardDevice | undefined {
  const [own, ...peers] = text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.split('\t'));
  if (own === undefined) return undefined;
  const [, publicKey = '', port = ''] = own;
  return {
    publicKey,
    port: Number(port),
    peers: new Map(
      peers.map(([key = '', , endpoint = '', allowed = '']) => [
        key,
        { hasEndpoint: endpoint !== '(none)', allowed },
      ]),
    ),
  };
}

/** The peer's own address among its allowed ones; empty if it has none. */
export function meshAddressIn(allowed: string): string {
  return /(?:^|,)(169\.254\.[\d.]+)\/32/.exec(allowed)?.[1] ?? '';
}

/** Describes the difference from the desired state; empty when there is none. */
export function describeDevice(
  device: WireguardDevice,
  desired: DesiredWireguard,
  publicKey: string,
  link: string,
): string[] {
  const found: string[] = [];
  if (device.publicKey !== publicKey) found.push(`wrong WireGuard key of ${link}`);
  if (device.port !== wireguardPort) found.push(`wrong WireGuard port ${device.port}`);
  for (const wants of desired.peers) {
    const { hostname, publicKey: key } = wants;
    const peer = device.peers.get(key);
    // The endpoint may differ: WireGuard follows a peer to its current address.
    const allowed = peer?.allowed.split(',').sort();
    const isRight = peer?.hasEndpoint === true && isSameList(allowed, allowedIps(wants).sort());
    if (!isRight)
      found.push(`${peer === undefined ? 'missing' : 'wrong'} WireGuard peer ${hostname}`);
  }
  const wanted = new Set(desired.peers.map((peer) => peer.publicKey));
  for (const key of device.peers.keys()) {
    if (!wanted.has(key)) found.push(`extra WireGuard peer ${key}`);
  }
  return found;
}

/**
 * Peers that need a new handshake. They may still have session keys of a previous interface, and
 * would send with them for 15 seconds before they notice.
 */
export function newPeers(
  device: WireguardDevice | undefined,
  { peers }: DesiredWireguard,
  publicKey: string,
): readonly WireguardPeer[] {
  if (device?.publicKey !== publicKey) return peers;
  return peers.filter((peer) => !device.peers.has(peer.publicKey));
}
