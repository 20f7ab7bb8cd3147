/** For the tests of the list of problems: a keeper beside the loops of a test cluster. */
import type { TestContext } from 'node:test';
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import type { Voter } from '#manager/model/voters';
import type { Store } from '#manager/state/store/types';
import { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { timestampOfMs } from '#model/base/time';
import { openProblems, severityText } from '#model/problems/open';
import { type Node, TaskState, TaskStatus } from '#proto/gen/swarm';
import { ProblemKeeper } from '../keeper.ts';
import type { FindAgent } from '../ports.ts';

export interface Watched {
  readonly voters: Voter[];
  /** The ids of all problems that have ever been stored. */
  readonly begun: string[];
  /** Such as `warning node-down n1`, with ` <` in front of those that have a root. */
  list(): string[];
  /** The causes of the keeper's advice. */
  advice(): string[];
  /** Replaces the keeper, as a change of the leader does. */
  restart(): Promise<void>;
}

export function watch(
  t: TestContext,
  { store, clock }: { store: Store; clock: Clock },
  agentOf: FindAgent = () => undefined,
): Watched {
  const [voters, begun]: [Voter[], string[]] = [[], []];
  const edge = {
    statusOf: () => undefined,
    expiredHoldOf: () => undefined,
    troubledServices: () => [],
    historyOf: () => [],
    lags: () => [],
    silentNodes: () => [],
    recentOf: () => ({ periodMs: 0, totals: [] }),
  };
  const deps = { store, clock, log: nullLogger, edge, agentOf, voters: () => voters };
  let keeper = new ProblemKeeper(deps);
  keeper.start();
  const restart = async (): Promise<void> => {
    await keeper.stop();
    keeper = new ProblemKeeper(deps);
    keeper.start();
  };
  t.after(() => keeper.stop());
  store.watch(({ changes }) => {
    for (const { kind, object } of changes) {
      if (kind === 'create' && object.id.startsWith('shoal.problem/')) begun.push(object.id);
    }
  });
  const list = (): string[] =>
    openProblems(store.view).map((one) =>
      `${one.rootId && '< '}${severityText(one)} ${one.kind} ${one.objectName}`.trim(),
    );
  const advice = (): string[] => keeper.advice.map(({ cause }) => cause);
  return { voters, begun, list, advice, restart };
}

export async function started(
  t: TestContext,
  agentOf?: FindAgent,
): Promise<[TestCluster, Watched]> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2');
  return [cluster, watch(t, cluster, agentOf)];
}

export const pass = (cluster: TestCluster, seconds: number, stepMs = 500): Promise<void> =>
  cluster.run(seconds * 1_000, stepMs);

export async function crash(cluster: TestCluster, err: string): Promise<void> {
  const task = must(cluster.running('web')[0], 'a task runs');
  const timestamp = timestampOfMs(cluster.clock.now());
  const status = TaskStatus.create({ state: TaskState.FAILED, err, timestamp });
  await cluster.store.update((tx) => tx.update('task', { ...task, status }));
}

export async function changeNode(store: Store, id: string, change: Partial<Node>): Promise<void> {
  await store.update((tx) =>
    tx.update('node', { ...must(tx.node.get(id), 'it exists'), ...change }),
  );
}
