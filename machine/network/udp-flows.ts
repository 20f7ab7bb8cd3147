/**
 * Deletes the conntrack entries of UDP ports of the node that get or lose an owner. The kernel
 * translates only the first packet of a flow, so a client that keeps sending from one port would
 * never reach the new owner.
 */
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Kernel } from './kernel/kernel.ts';

export interface UdpFlowsDeps {
  readonly kernel: Pick<Kernel, 'read' | 'apply'>;
  readonly log: Logger;
}

export class UdpFlows {
  readonly #deps: UdpFlowsDeps;
  #ports: ReadonlySet<number> = new Set();

  constructor(deps: UdpFlowsDeps) {
    this.#deps = deps;
  }

  /**
   * Call it when the rules translate exactly these ports, to the addresses `targets`. Flows that
   * lead there stay, as after a restart of the daemon. A failure is logged and left to the next call.
   */
  async follow(ports: readonly number[], targets: readonly string[]): Promise<void> {
    const now = new Set(ports);
    const added = [...now].filter((port) => !this.#ports.has(port));
    const removed = [...this.#ports].filter((port) => !now.has(port));
    try {
      await this.#delete(added, targets);
      await this.#delete(removed, []);
      this.#ports = now;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const fields = { ports: [...added, ...removed], reason: explain(error) };
      this.#deps.log.warn('UDP clients that keep sending may miss the new owner of a port', fields);
    }
  }

  async #delete(ports: readonly number[], spared: readonly string[]): Promise<void> {
    if (ports.length === 0) return;
    const { kernel } = this.#deps;
    const own = (await kernel.read(undefined))?.addresses ?? [];
    const addresses = own.map(({ address }) => address.replace(/\/\d+$/, ''));
    await kernel.apply(undefined, [{ kind: 'delete-udp-flows', ports, addresses, spared }]);
  }
}
