/**
 * The conditions of this node. Any part of the daemon sets and clears its own. They appear in
 * `info`, the log and the events, and reach `node ls` and the scheduler with the node's description.
 */
import type { Logger } from '#lib/log';
import { type ConditionType, nodeCondition, unchecked } from '#model/node/conditions';
import type { NodeCondition, NodeFinding } from '#proto/gen/swarm';

/** Each condition is part of the node's object in the cluster state, which must stay small. */
export const conditionsShownMax = 10;

export interface ConditionChange {
  readonly condition: NodeCondition;
  readonly hasEnded: boolean;
}

export class NodeConditions {
  readonly #log: Logger;
  readonly #byKey = new Map<string, NodeCondition>();
  readonly #expected = new Map<string, ConditionType>();
  readonly #listeners = new Set<(change: ConditionChange) => void>();

  constructor({ log }: { readonly log: Logger }) {
    this.#log = log;
  }

  /** Those that refuse tasks come first. The log has the ones beyond the limit. */
  get all(): readonly NodeCondition[] {
    const all = [...this.#byKey.values()];
    all.sort((a, b) => Number(b.refusesTasks) - Number(a.refusesTasks));
    if (all.length <= conditionsShownMax) return all;
    const summary = `${all.length - conditionsShownMax} more problems`;
    const message = `This node has ${summary}: see the log of shoald`;
    const more = nodeCondition({ type: 'more', summary, message });
    return [...all.slice(0, conditionsShownMax), more];
  }

  get unchecked(): readonly NodeFinding[] {
    return [...this.#expected.values()].map((type) => unchecked(type));
  }

  /**
   * Announces a check that may end after the node has registered. Until the next `set` of `key`, a
   * problem of this type that an earlier daemon has reported stays listed.
   */
  expect(key: string, type: ConditionType): void {
    this.#expected.set(key, type);
  }

  /**
   * Replaces the condition under `key`; undefined ends it. Each change makes the node register
   * again, so the texts must not contain values that keep changing.
   */
  set(key: string, condition: NodeCondition | undefined): void {
    this.#expected.delete(key);
    const before = this.#byKey.get(key);
    if (before?.message === condition?.message) return;
    this.#byKey.delete(key);
    if (before !== undefined) {
      this.#log.info('a condition of this node has ended', { condition: before.summary });
      this.#notify({ condition: before, hasEnded: true });
    }
    if (condition !== undefined) {
      this.#byKey.set(key, condition);
      this.#log.error(condition.message, { condition: condition.type });
      this.#notify({ condition, hasEnded: false });
    }
  }

  /** Calls `listener` after each change, until the returned function is called. */
  watch(listener: (change: ConditionChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #notify(change: ConditionChange): void {
    for (const listener of this.#listeners) listener(change);
  }
}
