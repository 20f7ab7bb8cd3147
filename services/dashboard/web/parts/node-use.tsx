/** How much of its processors and memory a node uses. */
import type { VNode } from 'preact';
import type { NodeUsageJson } from '#services/shared/api-types/usage';
import { currentUse } from '../../model/usage.ts';
import { usePolled } from '../data/live.ts';

/** Half the time between two samples of a node. */
const refreshMs = 30_000;

export function NodeUse({ id }: { readonly id: string }): VNode {
  const { value } = usePolled<NodeUsageJson>(`/shoal/v1/nodes/${id}/usage`, refreshMs);
  return (
    <div class="use detail">
      {(value ? currentUse(value) : []).map(([name, percent]) => (
        <div key={name}>
          {name} {percent}%
          <span class="bar">
            <i class="busy" style={{ width: `${percent}%` }} />
          </span>
        </div>
      ))}
    </div>
  );
}
