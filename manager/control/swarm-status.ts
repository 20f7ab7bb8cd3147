/** Answers `shoal status`. */

import { sum } from '#lib/collections';
import { adviceOf } from '#manager/health/problems/advice';
import { stalledWrites } from '#manager/health/problems/stalled-writes';
import { countsForQuorum } from '#manager/model/voters';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { openProblems } from '#model/problems/open';
import { isJob } from '#model/service/iteration';
import { GetStatusResponse, NodeStatusState, type StackCounts } from '#proto/gen/swarm';
import { floatingStatusOf } from './floating.ts';
import type { Forecasts } from './node/forecasts.ts';
import { listStatusesInTurns } from './service/status.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

async function countStacks(view: ReadTx): Promise<StackCounts[]> {
  const groups = Map.groupBy(view.service.all(), ({ spec }) => stackOf(spec?.annotations));
  const stacks: StackCounts[] = [];
  const lasting = view.service.all().flatMap(({ id, spec }) => (isJob(spec) ? [] : id));
  const { statuses } = await listStatusesInTurns(view, { services: lasting });
  const byId = new Map(statuses.map((status) => [status.serviceId, status]));
  for (const [name, services] of groups) {
    const counts = services.flatMap(({ id }) => byId.get(id) ?? []);
    stacks.push({
      name,
      services: services.length,
      // The surplus task of an update must not make up for a missing one of another service.
      runningTasks: sum(counts.map((one) => Math.min(one.runningTasks, one.desiredTasks))),
      desiredTasks: sum(counts.map((one) => one.desiredTasks)),
      finishedTasks: sum(counts.map((one) => one.finishedTasks)),
    });
  }
  return stacks.sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function statusHandlers(
  deps: ControlDeps,
  forecasts: Forecasts,
): Pick<ControlHandlers, 'getForecast' | 'getStatus'> {
  return {
    getForecast: async ({ node }, { signal }) => ({
      forecasts: await (node === '' ? forecasts.ofAll(signal) : forecasts.of(node, signal)),
    }),
    getStatus: async ({ onlyProblems }) => {
      const { view } = deps.store;
      const progress = deps.writeProgress?.();
      const stalled = progress ? stalledWrites(view, progress, deps.clock.now()) : [];
      const problems = [...stalled, ...openProblems(view)];
      if (onlyProblems) return GetStatusResponse.create({ problems });
      const voters = deps.membership().members.filter(({ learner }) => learner !== true);
      const nodes = view.node.all();
      return {
        problems,
        advice: [
          ...adviceOf(view, deps.clock.now(), voters, await forecasts.neededNodeIds()),
          ...(deps.nodesAdvice?.() ?? []),
        ],
        stacks: await countStacks(view),
        nodes: nodes.length,
        floating: floatingStatusOf(view),
        readyNodes: nodes.filter(({ status }) => status?.state === NodeStatusState.READY).length,
        managers: voters.length,
        reachableManagers: voters.filter(countsForQuorum).length,
      };
    },
  };
}
