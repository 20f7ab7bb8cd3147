/** The calls of `shoal takeover`: its records, and the changes that Docker makes meanwhile. */
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { compare } from './compare.ts';
import { getTakeover, removeTakeoverGroup, saveTakeover, saveTakeoverGroup } from './records.ts';
import { sync } from './sync.ts';

type TakeoverMethods =
  `${'get' | 'save' | 'sync' | 'compare'}Takeover` | `${'save' | 'remove'}TakeoverGroup`;

export function takeoverHandlers(deps: ControlDeps): Pick<ControlHandlers, TakeoverMethods> {
  return {
    getTakeover: async () => getTakeover(deps.store.view),
    saveTakeover: async ({ takeover }) => ({ version: await saveTakeover(deps, takeover) }),
    saveTakeoverGroup: async ({ group }, { signal }) => ({
      version: await saveTakeoverGroup(deps, group, signal),
    }),
    removeTakeoverGroup: async (request, { signal }) => {
      await removeTakeoverGroup(deps, request, signal);
      return {};
    },
    syncTakeover: async (part) => ({ results: await sync(deps, part) }),
    compareTakeover: async (part) => ({ results: compare(deps.store.view, part) }),
  };
}
