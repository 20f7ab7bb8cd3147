/**
 * Brings a restarted replica back to the node that has its anonymous volumes. Unlike named volumes,
 * they hold it only for a short time: then it runs elsewhere, and the node sets the files aside.
 */
import type { MayWait } from '#manager/state/places/homes';
import { hostnameOf, isDown } from '#model/node/basics';
import { isActive } from '#model/node/occupancy';
import { filesMatter } from '#model/volumes/anonymous';
import { NodeStatus, NodeStatusState, type Task } from '#proto/gen/swarm';
import { assign, type Decision } from '../decision.ts';
import { failuresMax, NodeInfo } from '../node-info.ts';
import type { VolumeFinderInput } from './volume-finder.ts';

/** Enough for a restart of the daemon, the stop of the former task, or a quick power cycle. */
export const heirWaitMsMax = 30_000;
/** A machine that has announced its shutdown is most likely rebooting. */
export const rebootWaitMsMax = 120_000;

/** Measures the waits of tasks on the monotonic clock. Under a new leader, they begin again. */
export class HeirWaits {
  readonly #waits = new Map<string, { readonly limitMs: number; readonly untilMs: number }>();
  #checkedAtMs = 0;

  at(nowMs: number): MayWait {
    return ({ id }, limitMs) => {
      // Another limit is another wait: after a reboot, the former task has yet to leave its room.
      const known = this.#waits.get(id);
      const untilMs = known?.limitMs === limitMs ? known.untilMs : nowMs + limitMs;
      this.#waits.set(id, { limitMs, untilMs });
      return nowMs < untilMs;
    };
  }

  /** When the next wait ends. */
  get dueAtMs(): number {
    const ends = this.#waits.values().map(({ untilMs }) => untilMs);
    return ends.reduce(
      (first, endMs) => (endMs > this.#checkedAtMs ? Math.min(first, endMs) : first),
      Number.POSITIVE_INFINITY,
    );
  }

  /** Forgets the tasks that are no longer pending. Says whether a wait has ended since the last call. */
  check(nowMs: number, pending: ReadonlyMap<string, Task>): boolean {
    for (const id of this.#waits.keys()) if (!pending.has(id)) this.#waits.delete(id);
    const hasEnded = this.dueAtMs <= nowMs;
    this.#checkedAtMs = nowMs;
    return hasEnded;
  }
}

/** The node once it is back, and its stopping tasks have ended. */
function recovered(info: NodeInfo): NodeInfo {
  const status = NodeStatus.create({ ...info.node.status, state: NodeStatusState.READY });
  const copy = new NodeInfo({ ...info.node, status }, info.swarm);
  for (const task of info.tasks()) if (isActive(task)) copy.set(task);
  return copy;
}

/** Undefined if the task may run on any node. */
export function planHeir(task: Task, input: VolumeFinderInput): Decision | undefined {
  const { nodes, homes, pipeline, group } = input;
  const { inheritance } = task;
  const info = inheritance && nodes.get(inheritance.nodeId);
  if (inheritance === undefined || info === undefined) return undefined;
  const hasFiles = inheritance.writtenPaths.some((path) => filesMatter(homes.specOf(task), path));
  if (!hasFiles && info.recentFailures(group.revision, group.now) >= failuresMax) return undefined;
  if (pipeline.allows(info)) return assign(task, info, nodes);
  const { node } = info;
  // Only a loss that is known delays a failover.
  if (isDown(node) && (!hasFiles || homes.mayMove(task))) return undefined;
  const isRebooting = hasFiles && node.status?.shutdownAt !== undefined;
  const limitMs = isRebooting ? rebootWaitMsMax : heirWaitMsMax;
  if (!pipeline.allows(recovered(info)) || !homes.mayWait?.(task, limitMs)) return undefined;
  const place = { nodeId: node.id, hostname: hostnameOf(node) };
  const reason = { code: 'node-awaited', ...place, detail: `${limitMs / 1000}s` } as const;
  return { kind: 'explain', task, reason };
}
