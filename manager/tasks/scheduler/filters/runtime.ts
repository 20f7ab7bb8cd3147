/**
 * The node must have the runtime that the task names, and one for WebAssembly if the image has
 * nothing else for it. Docker Engines report none: they would ignore the label.
 */

import { usernsLackOf } from '#manager/model/userns-nodes';
import { isWasm } from '#model/base/platform';
import { chooseRuntime, needsWasm, runtimeOf } from '#model/service/runtimes';
import { getsOwnUserns } from '#model/userns/mode';
import type { Cluster, Task } from '#proto/gen/swarm';
import { countNodes, type Filter } from './filter.ts';

export function runtimeFilter({ spec }: Task): Filter | undefined {
  const name = runtimeOf(spec);
  if (name === '' && !spec?.placement?.platforms.some(isWasm)) return undefined;
  return {
    lacks: ({ node: { description } }) => {
      const isModule = needsWasm(spec, description?.platform);
      if (name === '' && !isModule) return undefined;
      const chosen = chooseRuntime(
        description?.runtimes ?? [],
        name,
        isModule,
        description?.packageManager,
      );
      return typeof chosen === 'string' ? chosen : undefined;
    },
    explain: (nodes) =>
      `${name === '' ? 'WebAssembly' : `runtime ${name}`} not available on ${countNodes(nodes)}`,
  };
}

/** Whether a task needs one depends on the swarm's default, so this applies to all of them. */
export function usernsFilter(task: Task): Filter {
  let known: { readonly cluster: Cluster | undefined; readonly isNeeded: boolean } | undefined;
  return {
    lacks: ({ node, swarm: { cluster } }) => {
      if (known === undefined || known.cluster !== cluster)
        known = { cluster, isNeeded: getsOwnUserns(task, cluster) };
      return known.isNeeded ? usernsLackOf(node, task.spec) : undefined;
    },
    explain: (nodes) => `user namespaces not possible on ${countNodes(nodes)}`,
  };
}
