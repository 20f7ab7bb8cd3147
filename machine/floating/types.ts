/** What a machine should do about the swarm's floating addresses. */
import type { Address } from '../network/kernel/objects.ts';

export interface Vrrp {
  readonly routerId: number;
  /** The machine's own address on the LAN of the first floating address. */
  readonly source: string;
  /** Those of the other nodes. Packets of other senders are ignored. */
  readonly peers: readonly string[];
  /** A node takes the addresses from a holder with a lower one, but not with the same. */
  readonly priority: number;
  /** What the proxy must do, or the priority falls: pass its health check, or answer it at all. */
  readonly check: 'passes' | 'answers' | 'none';
}

/** `peers` are machines that must not take `address`, which is the first floating address. */
export interface Outbidding extends Pick<Vrrp, 'routerId' | 'source' | 'peers'> {
  readonly address: string;
}

export interface FloatingDesired {
  /** Each with the full prefix length. */
  readonly addresses: readonly Address[];
  /** If undefined, the machine has the addresses all the time. */
  readonly vrrp: Vrrp | undefined;
}

export const noAddresses: FloatingDesired = { addresses: [], vrrp: undefined };

export interface FloatingFacts {
  /** The addresses of the interfaces that are up, without the floating ones. */
  readonly own: readonly Address[];
  /** The floating addresses that the machine has now. */
  readonly held: readonly Address[];
  readonly hasKeepalived: boolean;
  readonly packageManager?: string;
  /** Whether addresses were applied since the boot, and not removed. */
  readonly isActive: boolean;
}

/** What is applied outlives the daemon. */
export interface FloatingHost {
  read(): Promise<FloatingFacts>;
  /** Idempotent, and cheap without a change. Rejects with a message that names the cause. */
  apply(desired: FloatingDesired): Promise<void>;
  /** Listens for a moment. Resolves to whether a holder's packet has reached the address `source`. */
  hearsVrrp(source: string, routerId: number): Promise<boolean>;
  /** A keepalived that has `source` as a peer then gives the addresses up for two minutes. */
  outbid(outbidding: Outbidding): Promise<void>;
}
