/**
 * The nodes that have just gone down although their machines are up. Their daemons may only lack CPU
 * time, and their proxies and kernels still send connections to the tasks that they knew last.
 */
import type { Clock, Timer } from '#lib/clock';
import { type MachineProbe, machineAnswers } from '#manager/nodes/dispatcher/machine-answers';
import { msOfTimestamp } from '#model/base/time';
import { replacedDrainMs } from '#model/edge/drain';
import { isDown } from '#model/node/basics';
import type { Node } from '#proto/gen/swarm';

export interface StalledNodesDeps extends MachineProbe {
  readonly clock: Clock;
  /** Called when a node no longer counts as stalled. */
  readonly onEnd: () => void;
}

export class StalledNodes {
  readonly #deps: StalledNodesDeps;
  /** By node id. A node counts while its machine is being asked, too. */
  readonly #ends = new Map<string, Timer>();

  constructor(deps: StalledNodesDeps) {
    this.#deps = deps;
  }

  get ids(): readonly string[] {
    return [...this.#ends.keys()];
  }

  /** Call when a node goes down, and on a new leader for all nodes. */
  examine(node: Node): void {
    const { clock, onEnd } = this.#deps;
    const leftMs = replacedDrainMs - Math.abs(clock.now() - msOfTimestamp(node.meta?.updatedAt));
    if (!isDown(node) || node.status?.shutdownAt !== undefined || leftMs <= 0) return;
    const end = (): void => {
      timer.cancel();
      if (this.#ends.get(node.id) !== timer) return;
      this.#ends.delete(node.id);
      onEnd();
    };
    const timer = clock.schedule(leftMs, end);
    this.#ends.get(node.id)?.cancel();
    this.#ends.set(node.id, timer);
    machineAnswers(this.#deps, node).then((isUp) => isUp || end(), end);
  }

  stop(): void {
    for (const timer of this.#ends.values()) timer.cancel();
    this.#ends.clear();
  }
}
