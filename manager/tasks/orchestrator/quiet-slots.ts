/**
 * Remembers which slots of a service need no attention, so that a plan looks only at the others. One
 * event then costs the same in a service of any size. This only saves work: a plan that scales or
 * changes the service is made again with all slots, and so is each plan after a change of the
 * service.
 */

import { observedState } from '#model/base/task-state';
import { refusalOf } from '#model/node/conditions';
import { hasReadyCheck } from '#model/probes/ready';
import { isSideBySide, openRelease } from '#model/release/release';
import { dependenciesOf } from '#model/service/depends-on';
import { type Cluster, NodeSpecAvailability, type Service, TaskState } from '#proto/gen/swarm';
import { wasReleased } from './depends-on/wait.ts';
import { Draft } from './draft.ts';
import type { PlanInput } from './plan.ts';
import { activeTasks, type Grouping, type Slot, type SlotKey, slotKeyText } from './slot.ts';
import { hasEnded, mustDrain, mustLeave, specVersionOf } from './task.ts';
import { updateConfig } from './update/config.ts';
import { hasMembers } from './update/members.ts';
import { hasPassedMonitor } from './update/monitor.ts';
import { attemptsOf, progressOf } from './update/progress.ts';
import { isUnderWay } from './update/status.ts';

type Kind =
  /** Each plan looks at the slot. */
  | 'busy'
  /** Nothing happens to the slot until one of its tasks or their node changes. */
  | 'quiet'
  /** Quiet until the update reaches it. */
  | 'pending'
  /** Updated and quiet, but the end of the update has to wait for its monitor period. */
  | 'monitored';

/** Slots by `slotKeyText`. */
type Keys = Map<string, SlotKey>;

export class QuietSlots {
  readonly #service: Service;
  readonly #cluster: Cluster | undefined;
  readonly #grouping: Grouping;
  /** The slots that were busy in the last plan, or have changed since. */
  readonly #busy: Keys = new Map();
  /** In the order of the update. A slot keeps its place while it is also in `#busy`. */
  readonly #pending: Keys = new Map();
  readonly #monitored: Keys = new Map();
  /** All slots that are not in `#busy`. */
  readonly #omitted = new Set<string>();

  /** `service` and `cluster` are the stored objects. */
  private constructor(service: Service, cluster: Cluster | undefined, grouping: Grouping) {
    this.#service = service;
    this.#cluster = cluster;
    this.#grouping = grouping;
  }

  /** Sorts all slots of `info`. Returns undefined if they depend on each other. */
  static of(service: Service, info: PlanInput, grouping: Grouping): QuietSlots | undefined {
    if (!hasIndependentSlots(service)) return undefined;
    if (info.tasks.some((task) => !hasEnded(task) && hasReadyCheck(task.spec))) return undefined;
    const draft = new Draft(info, grouping);
    if (competesForNodes(draft)) return undefined;
    const slots = new QuietSlots(service, info.cluster, grouping);
    for (const slot of draft.slots()) slots.#sort(slot, kindOf(draft, slot));
    return slots;
  }

  isValidFor(service: Service, cluster: Cluster | undefined): boolean {
    return service === this.#service && cluster === this.#cluster;
  }

  /** Call this for each change of a task of the slot, or of the node of such a task. */
  touch(key: SlotKey): void {
    const text = slotKeyText(key);
    this.#busy.set(text, key);
    this.#monitored.delete(text);
    this.#omitted.delete(text);
  }

  /** Returns the slots for the next plan, and the number of the others. Call `update` afterwards. */
  select(): { readonly keys: readonly SlotKey[]; readonly omitted: number } {
    const wanted = updateConfig(this.#service).parallelism || Number.POSITIVE_INFINITY;
    const next: SlotKey[] = [];
    for (const [text, key] of this.#pending) {
      if (next.length >= wanted) break;
      if (!this.#busy.has(text)) next.push(key);
    }
    // The update cannot end while a slot is pending.
    for (const key of next.length > 0 ? next : [...this.#monitored.values()]) this.touch(key);
    return { keys: [...this.#busy.values()], omitted: this.#omitted.size };
  }

  /** Sorts the selected slots again. Returns false if they turn out to depend on others. */
  update(info: PlanInput): boolean {
    const draft = new Draft(info, this.#grouping);
    if (competesForNodes(draft)) return false;
    for (const [text, key] of [...this.#busy]) {
      const slot = draft.slotAt(key);
      const kind = kindOf(draft, slot);
      // A slot that has become pending has no place in the order.
      if (kind === 'pending' && !this.#pending.has(text)) continue;
      this.#busy.delete(text);
      if (kind !== 'pending') this.#pending.delete(text);
      if (slot.tasks.length > 0) this.#sort(slot, kind);
    }
    return true;
  }

  #sort({ key }: Slot, kind: Kind): void {
    const text = slotKeyText(key);
    if (kind === 'busy') this.#busy.set(text, key);
    else this.#omitted.add(text);
    if (kind === 'pending') this.#pending.set(text, key);
    if (kind === 'monitored') this.#monitored.set(text, key);
  }
}

/** Releases, moves, primaries, members, ready checks and waits for other services count over all slots. */
function hasIndependentSlots(service: Service): boolean {
  if (service.primary !== undefined || hasReadyCheck(service.spec?.task)) return false;
  if (service.awaitsData || hasMembers(service)) return false;
  if (service.runsInDocker || openRelease(service) !== undefined || isSideBySide(service))
    return false;
  if ((service.rebalance?.moves.length ?? 0) > 0 || service.earlierRevision) return false;
  return dependenciesOf(service.spec).every(({ restarts }) => !restarts && wasReleased(service));
}

/** Whether a task's adoption of the spec depends on the other tasks of its node. */
function competesForNodes(draft: Draft): boolean {
  const version = specVersionOf(draft.service);
  return draft.info.tasks.some((task) => {
    if (specVersionOf(task) === version || hasEnded(task)) return false;
    const { container, placement, reservations } = draft.differenceOf(task);
    return !container && (placement || reservations);
  });
}

/** A slot for which the plan has steps may be of any kind: writing them touches it. */
function kindOf(draft: Draft, slot: Slot): Kind {
  const { service, info } = draft;
  const [task, ...others] = activeTasks(slot);
  if (task === undefined) {
    const { nodeId } = slot.key;
    return nodeId !== '' && mustDrain(info.nodeOf(nodeId)) ? 'quiet' : 'busy';
  }
  if (others.length > 0 || task.desiredState !== TaskState.RUNNING || hasEnded(task)) return 'busy';
  const node = info.nodeOf(task.nodeId);
  if (mustLeave(task, service, info.nodeOf) || refusalOf(node) !== undefined) return 'busy';
  if (node?.spec?.availability === NodeSpecAvailability.DRAIN) return 'busy';
  if (!isUnderWay(service)) return 'quiet';
  // The update of a global service leaves out paused nodes.
  if (slot.key.nodeId !== '' && node?.spec?.availability === NodeSpecAvailability.PAUSE)
    return 'busy';
  const config = updateConfig(service);
  const { kind } = progressOf(draft, slot, config);
  if (kind === 'pending') return 'pending';
  if (kind !== 'done' || observedState(task) !== TaskState.RUNNING) return 'busy';
  const attempts = attemptsOf(draft, slot);
  if (attempts.some(hasEnded)) return 'busy';
  const hasPassed = attempts.every((one) => hasPassedMonitor(draft, one, config.monitorMs));
  return hasPassed ? 'quiet' : 'monitored';
}
