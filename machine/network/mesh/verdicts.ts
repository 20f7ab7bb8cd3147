/** Knows on which other nodes a prober has no verdict, so that their problems do not end too early. */
import type { Clock } from '#lib/clock';
import { type FindingCode, peerReturnMs, unchecked } from '#model/node/conditions';
import type { TableNode } from '#proto/gen/shoal';
import type { NodeFinding } from '#proto/gen/swarm';

/** A longer list would burden each registration in a large swarm, so it stands for all nodes. */
const peersNamedMax = 32;

export function uncheckedPeers(code: FindingCode, peers: readonly TableNode[]): NodeFinding[] {
  if (peers.length > peersNamedMax) return [unchecked(code)];
  return peers.map(({ nodeId }) => unchecked(code, nodeId));
}

export class Verdicts {
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** By peer: until when its verdict is awaited, on the monotonic clock. */
  readonly #untilMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedMs = clock.monotonic();
  }

  reached(peer: string): void {
    this.#untilMs.set(peer, Number.NEGATIVE_INFINITY);
  }

  /** Call when a peer that fails its probes is no longer probed. */
  suspended(peer: string): void {
    this.#untilMs.set(peer, this.#clock.monotonic() + peerReturnMs);
  }

  /** Turns false after `peerReturnMs` without a verdict: there is nothing to check any more. */
  isAwaited(peer: string): boolean {
    return this.#clock.monotonic() < (this.#untilMs.get(peer) ?? this.#startedMs + peerReturnMs);
  }
}
