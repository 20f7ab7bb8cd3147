/** A `FloatingHost` in memory. It speaks no VRRP, so it holds only a provider's addresses. */
import type { Address } from '../../network/kernel/objects.ts';
import {
  type FloatingDesired,
  type FloatingFacts,
  type FloatingHost,
  noAddresses,
  type Outbidding,
} from '../types.ts';

export class ModelFloating implements FloatingHost {
  applied = noAddresses;
  own: readonly Address[] = [];
  /** The receiver of each packet. */
  readonly outbidden: string[] = [];

  async read(): Promise<FloatingFacts> {
    const { addresses, vrrp } = this.applied;
    const held = vrrp === undefined ? addresses : [];
    return { own: this.own, held, hasKeepalived: true, isActive: addresses.length > 0 };
  }

  async hearsVrrp(): Promise<boolean> {
    return false;
  }

  async outbid({ peers }: Outbidding): Promise<void> {
    this.outbidden.push(...peers);
  }

  async apply(desired: FloatingDesired): Promise<void> {
    this.applied = desired;
  }
}
