/**
 * Checks the order of an assignments stream: a complete set first, then changes. Each change names
 * the set that it applies to; if that is not the latest one, a change was missed.
 */
import { type AssignmentsMessage, AssignmentsMessageType } from '#proto/gen/swarm';

export class AssignmentSequence {
  /** Undefined before the first complete set. */
  #current: string | undefined;

  /** Takes the next message. Returns false, and ignores it, if a change was missed before it. */
  accept(message: AssignmentsMessage): boolean {
    const isComplete = message.type === AssignmentsMessageType.COMPLETE;
    if (!isComplete && (this.#current === undefined || message.appliesTo !== this.#current)) {
      return false;
    }
    this.#current = message.resultsIn;
    return true;
  }
}
