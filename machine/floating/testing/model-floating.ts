/** A `FloatingHost` in memory. It speaks no VRRP, so it holds only a provider's addresses. */
import type { Address } from '../../network/kernel/objects.ts';
import {
  type FloatingDesired,
  type FloatingFacts,
  type FloatingHost,
  noAddresses,
} from '../types.ts';

export class ModelFloating implements FloatingHost {
  applied = noAddresses;
  own: readonly Address[] = [];

  async read(): Promise<FloatingFacts> {
    const { addresses, vrrp } = this.applied;
    const held = vrrp === undefined ? addresses : [];
    return { own: this.own, held, hasKeepalived: true, isActive: addresses.length > 0 };
  }

  async hearsVrrp(): Promise<boolean> {
    return false;
  }

  async apply(desired: FloatingDesired): Promise<void> {
    this.applied = desired;
  }
}
