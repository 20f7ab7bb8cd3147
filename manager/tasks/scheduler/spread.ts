/**
 * Placement preferences: spreads tasks evenly over the values of a label, within each value over
 * the values of the next label, and so on. At each level, a task goes to the branch with the fewest
 * tasks of the service that still has a suitable node.
 */

import { actualValue, isLabelKey } from '#model/base/constraint';
import type { PlacementPreference } from '#proto/gen/swarm';
import { Candidates, type Group } from './candidates.ts';
import type { NodeInfo } from './node-info.ts';
import type { NodeSet } from './node-set.ts';
import type { Pipeline } from './pipeline.ts';

/** Picks the node for the next task of a group. See `Candidates` for the methods. */
export interface Picker {
  take(): NodeInfo | undefined;
  putBack(info: NodeInfo): void;
}

type LabelOf = (info: NodeInfo) => string;

/** Leaves out preferences without a known label. */
export function spreadLevels(preferences: readonly PlacementPreference[]): LabelOf[] {
  const keys = preferences.map(({ spread }) => spread?.spreadDescriptor ?? '').filter(isLabelKey);
  return keys.map((key) => (info) => actualValue(key, info.node) ?? '');
}

class Branch {
  /** Active tasks of the service in this branch, also on nodes that are not suitable. */
  tasks = 0;
  usable = true;
  readonly #children: readonly Branch[];
  readonly #leaf: Candidates | undefined;
  readonly #childOf = new Map<NodeInfo, Branch>();

  constructor(group: Group, pipeline: Pipeline, infos: NodeInfo[], levels: readonly LabelOf[]) {
    const [level, ...deeper] = levels;
    for (const info of infos) this.tasks += info.activeOf(group.serviceId);
    if (level === undefined) {
      this.#children = [];
      this.#leaf = new Candidates(group, pipeline, infos, []);
      return;
    }
    const byValue = Map.groupBy(infos, level);
    this.#children = [...byValue.keys()].sort().map((value) => {
      const members = byValue.get(value) ?? [];
      const child = new Branch(group, pipeline, members, deeper);
      for (const info of members) this.#childOf.set(info, child);
      return child;
    });
  }

  take(): NodeInfo | undefined {
    if (this.#leaf !== undefined) {
      const info = this.#leaf.take();
      this.usable = info !== undefined;
      return info;
    }
    for (let child = this.#emptiest(); child !== undefined; child = this.#emptiest()) {
      const info = child.take();
      if (info !== undefined) return info;
    }
    this.usable = false;
    return undefined;
  }

  putBack(info: NodeInfo): void {
    this.tasks++;
    if (this.#leaf !== undefined) this.#leaf.putBack(info);
    else this.#childOf.get(info)?.putBack(info);
  }

  #emptiest(): Branch | undefined {
    let best: Branch | undefined;
    for (const child of this.#children) {
      if (child.usable && (best === undefined || child.tasks < best.tasks)) best = child;
    }
    return best;
  }
}

/** Spreads by the preferences with a known label, or only by load if there are none. */
export function makePicker(
  group: Group,
  pipeline: Pipeline,
  nodes: NodeSet,
  preferences: readonly PlacementPreference[],
): Picker {
  const levels = spreadLevels(preferences);
  if (levels.length > 0) return new Branch(group, pipeline, [...nodes.all()], levels);
  return new Candidates(group, pipeline, nodes.withService(group.serviceId), nodes.byLoad());
}
