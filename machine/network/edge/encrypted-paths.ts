/**
 * Knows whether the edge reaches the tasks of another node through WireGuard, and if not, why. It
 * probes each path, because a firewall may pass the plain tunnel and block WireGuard.
 */
import type { Clock } from '#lib/clock';
import { requireIpv4Block } from '#lib/ip/ip-block';
import { wireguardSilenceText } from '#model/reasons/lacks';
import type { TableNode } from '#proto/gen/shoal';
import { ownAddress } from '../addresses/address-pool.ts';
import { type OpenProbe, TunnelProber } from '../mesh/prober.ts';
import type { WireguardPeer } from '../wireguard/desired.ts';
import type { NodeWireguard } from '../wireguard/wireguard.ts';

export interface EncryptedPathsDeps {
  readonly clock: Clock;
  readonly openProbe: OpenProbe;
  readonly wireguard: Pick<NodeWireguard, 'applied' | 'problem'>;
}

export class EncryptedPaths {
  readonly #deps: EncryptedPathsDeps;
  readonly #prober: TunnelProber;
  #applied: NodeWireguard['applied'];
  #problem = '';
  #source = '';
  /** By the block of addresses that they have. */
  #peers: ReadonlyMap<string, WireguardPeer> = new Map();

  constructor(deps: EncryptedPathsDeps, onChange: () => void) {
    this.#deps = deps;
    const open: OpenProbe = (address, onAnswer) => deps.openProbe(address, onAnswer, this.#source);
    this.#prober = new TunnelProber({ clock: deps.clock, open, onChange });
    this.#prober.start();
  }

  stop(): void {
    this.#prober.stop();
  }

  /** Call after each write of the WireGuard interface. Returns whether a path may have changed. */
  update(): boolean {
    const { applied, problem } = this.#deps.wireguard;
    if (applied === this.#applied && problem === this.#problem) return false;
    this.#applied = applied;
    this.#problem = problem;
    const { address = '', peers = [] } = applied ?? {};
    this.#peers = new Map(peers.flatMap((peer) => (peer.block ? [[peer.block, peer]] : [])));
    // Sockets keep their source address.
    if (address !== this.#source) this.#prober.setTargets(new Map());
    this.#source = address;
    const blocks = [...this.#peers.keys()];
    this.#prober.setTargets(new Map(blocks.map((b) => [b, ownAddress(requireIpv4Block(b))])));
    return true;
  }

  /** The source address that leads to the node's tasks, or why there is none. */
  sourceFor(node: TableNode): { readonly source: string } | { readonly reason: string } {
    const peer = this.#peers.get(node.gatewaySubnet);
    if (peer === undefined) return { reason: this.#whyNoPeer(node) };
    if (this.isSilent(node)) return { reason: wireguardSilenceText(peer.hostname) };
    return { source: this.#source };
  }

  isSilent({ gatewaySubnet }: TableNode): boolean {
    return this.#prober.silent.has(gatewaySubnet);
  }

  /** Whether the node may not answer through WireGuard. */
  isInDoubt(node: TableNode): boolean {
    return this.isSilent(node) || this.#prober.verdicts.isAwaited(node.gatewaySubnet);
  }

  #whyNoPeer({ hostname, wireguardKey }: TableNode): string {
    const { problem } = this.#deps.wireguard;
    if (problem !== '') return `this node ${problem}`;
    return wireguardKey === ''
      ? `node ${hostname} has not reported a WireGuard key`
      : `node ${hostname} is not a WireGuard peer of this node yet`;
  }
}
