/**
 * Runs the filters that apply to a task, and keeps their refusals. These explain to the user why a
 * task is pending.
 */

import { addCount } from '#lib/collections';
import type { Reason } from '#model/reasons/sentences';
import type { BlockedVolumes } from '#model/volumes/blocked';
import type { Task } from '#proto/gen/swarm';
import {
  carriedFilesFilter,
  copyFilter,
  encryptionFilter,
  hostAccessFilter,
  httpCheckFilter,
  imageMountsFilter,
  lanFilter,
  oneOffFilter,
  primaryCheckFilter,
  publicPathsFilter,
  readyCheckFilter,
  routesFilter,
  secretEnvFilter,
  signaturesFilter,
  swapFilter,
  tablesFilter,
} from './filters/abilities.ts';
import { blockedVolumeFilter } from './filters/blocked-volume.ts';
import { conditionFilter } from './filters/condition.ts';
import { constraintFilter } from './filters/constraint.ts';
import type { Filter } from './filters/filter.ts';
import { gpuFilter } from './filters/gpu.ts';
import { hostPortFilter } from './filters/host-port.ts';
import { maxReplicasFilter } from './filters/max-replicas.ts';
import { platformFilter } from './filters/platform.ts';
import { pluginFilter } from './filters/plugin.ts';
import { aliveFilter, readyFilter } from './filters/ready.ts';
import { resourceFilter } from './filters/resource.ts';
import { runtimeFilter, usernsFilter } from './filters/runtime.ts';
import type { NodeInfo } from './node-info.ts';

/** In the order in which they are asked. Each returns undefined if it does not apply to the task. */
export const filterMakers = {
  availability: (_task: Task): Filter => readyFilter,
  condition: (_task: Task): Filter => conditionFilter,
  resources: resourceFilter,
  plugin: pluginFilter,
  networks: tablesFilter,
  routes: routesFilter,
  encryption: encryptionFilter,
  'public-paths': publicPathsFilter,
  macvlan: lanFilter,
  'image-mounts': imageMountsFilter,
  swap: swapFilter,
  'one-off': oneOffFilter,
  copy: copyFilter,
  constraint: constraintFilter,
  'host-access': hostAccessFilter,
  gpus: gpuFilter,
  'secret-env': secretEnvFilter,
  'carried-files': carriedFilesFilter,
  'http-check': httpCheckFilter,
  'primary-check': primaryCheckFilter,
  'ready-check': readyCheckFilter,
  signatures: signaturesFilter,
  platform: platformFilter,
  runtime: runtimeFilter,
  userns: usernsFilter,
  'host-port': hostPortFilter,
  'max-replicas': maxReplicasFilter,
} as const;

export type FilterName = keyof typeof filterMakers;

const makers = Object.values(filterMakers);

export interface PipelineOptions {
  readonly blocked?: BlockedVolumes | undefined;
  /** Accepts paused and drained nodes. */
  readonly mayStay?: boolean;
}

/** The first filter that a node fails, and what the node lacks for it. */
interface Refusal {
  readonly filter: Filter;
  readonly lacking: string;
}

export class Pipeline {
  readonly #filters: readonly Filter[];
  readonly #refusals: Refusal[] = [];

  constructor(task: Task, { blocked, mayStay = false }: PipelineOptions = {}) {
    this.#filters = [...makers.map((make) => make(task)), blockedVolumeFilter(task, blocked)]
      .filter((filter) => filter !== undefined)
      .map((filter) => (mayStay && filter === readyFilter ? aliveFilter : filter));
  }

  /** Whether the node may run the task. A refused node counts for the first filter that refuses. */
  passes(info: NodeInfo): boolean {
    const refusal = this.#refusalOf(info);
    if (refusal !== undefined) this.#refusals.push(refusal);
    return refusal === undefined;
  }

  /** Like `passes`, but a refused node does not count for the explanation. */
  allows(info: NodeInfo): boolean {
    return this.#refusalOf(info) === undefined;
  }

  /** Why the task must wait for this node, which has its volumes; undefined if it can run there. */
  awaited(info: NodeInfo, task: Task): string | undefined {
    const refusal = this.#refusalOf(info);
    if (refusal === undefined) return undefined;
    const { filter, lacking } = refusal;
    const general = `which cannot run the task: ${summary(filter, [refusal])}`;
    return filter.awaited?.(lacking, info, task) ?? general;
  }

  /** The same reason as a sentence about the node. */
  objection(info: NodeInfo, task: Task): string | undefined {
    return this.awaited(info, task)
      ?.replace(/^which /, 'it ')
      .replace(/^where (.*)/, '$1 there');
  }

  /** The filters that have refused most nodes come first. */
  explain(): Reason {
    const reasons = this.#filters
      .map((filter) => this.#refusals.filter((refusal) => refusal.filter === filter))
      .sort((a, b) => b.length - a.length)
      .flatMap((group) => (group[0] === undefined ? [] : summary(group[0].filter, group)));
    return { code: 'no-node', detail: reasons.join('; ') };
  }

  #refusalOf(info: NodeInfo): Refusal | undefined {
    for (const filter of this.#filters) {
      const lacking = filter.lacks(info);
      if (lacking !== undefined) return { filter, lacking };
    }
    return undefined;
  }
}

function summary(filter: Filter, refusals: readonly Refusal[]): string {
  const nodes = new Map<string, number>();
  for (const { lacking } of refusals) addCount(nodes, lacking, 1);
  return filter.explain(refusals.length) + detail([...nodes]);
}

/** Details shown per filter: enough to act on, short enough for a line of a table. */
const detailsMax = 3;

/** Formats what nodes lack, such as `: node.role==boss`. Adds node counts if there are several. */
function detail(lacking: readonly (readonly [string, number])[]): string {
  const named = lacking.filter(([what]) => what !== '');
  named.sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1));
  const [only, ...others] = named;
  if (only === undefined) return '';
  if (others.length === 0) return `: ${only[0]}`;
  const shown = named.slice(0, detailsMax).map(([what, nodes]) => `${what} (${nodes})`);
  return `: ${shown.join(', ')}${named.length > detailsMax ? ', …' : ''}`;
}
