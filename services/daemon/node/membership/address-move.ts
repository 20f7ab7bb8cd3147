/** Brings the saved state of a node in line with the addresses that its machine has now. */
import type { Disk } from '#lib/disk/disk';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { type Interfaces, parseHostPort } from '#services/shared/host/address';
import type { Paths } from '#services/shared/host/paths';
import { type NodeState, writeNodeState } from '../node-state.ts';
import { currentHost, withHost } from './own-address.ts';

export interface AddressMoveOptions {
  readonly paths: Paths;
  readonly defaultAdvertiseAddr: string;
}

export interface AddressMoveDeps {
  readonly disk: Disk;
  readonly log: Logger;
  readonly networkInterfaces: () => Interfaces;
}

export class AddressMove {
  readonly #options: AddressMoveOptions;
  readonly #deps: AddressMoveDeps;

  constructor(options: AddressMoveOptions, deps: AddressMoveDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  isDue(state: NodeState): boolean {
    return this.#host(state) !== parseHostPort(state.advertiseAddr).host;
  }

  /** Returns `state` with the present address, and saves it if that has changed. */
  async apply(state: NodeState, nodeId: string): Promise<NodeState> {
    const { disk, log } = this.#deps;
    const moved = withHost(state, nodeId, this.#host(state));
    const [from, to] = [state.advertiseAddr, moved.advertiseAddr];
    if (from === to) return moved;
    log.warn('this machine has another address, which the node announces now', { from, to });
    try {
      await writeNodeState(disk, this.#options.paths.nodeState, moved);
    } catch (error) {
      // A full disk must not stop the node: the next start detects the new address again.
      if (!isShoalError(error)) throw error;
      log.warn('the new address was not saved', { reason: explain(error) });
    }
    return moved;
  }

  #host(state: NodeState): string {
    return currentHost(state, this.#options.defaultAdvertiseAddr, this.#deps.networkInterfaces());
  }
}
