import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { AgentService, createTaskUsage } from '#proto/gen/shoal';
import { TaskState } from '#proto/gen/swarm';
import { shoal } from '#services/cli/testing/shoal';
import { Site, serviceOf } from '../../access/testing/site.ts';
import type { Loose } from '../../testing/harness.ts';
import { makeTask, managerId, workerId } from '../../testing/objects.ts';

const mebibyte = 1024 * 1024;
const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;

/** Starts a swarm of two nodes. `calls` has the node of each question about usage. */
async function startSwarm(t: TestContext) {
  const site = await Site.start();
  t.after(() => site.stop());
  const { store, agents } = site.api.backend;
  const calls: string[] = [];
  const sizes = new Map<string, number>();
  for (const nodeId of [managerId, workerId]) {
    const agent = new LocalLink(peer, site.clock).client(AgentService, {
      async *watchTaskUsage({ taskIds }) {
        calls.push(nodeId);
        const usages = taskIds.map((taskId) => {
          const size = must(sizes.get(taskId), 'it was added');
          const memory = { memoryBytes: size * mebibyte, memoryLimitBytes: 100 * mebibyte };
          const counts = { receivedBytes: 1, sentBytes: 2, readBytes: 3, writtenBytes: 4 };
          return createTaskUsage({ taskId, cpuNs: 6e8 / size, processes: 1, ...memory, ...counts });
        });
        yield { usages };
      },
    });
    agents.set(nodeId, agent);
  }
  /** The tasks take turns between the nodes. A larger one uses less CPU. */
  const add = async (spec: Loose, size: number, ...states: readonly TaskState[]): Promise<void> => {
    const { ID } = await site.post('/services/create', spec);
    const service = must(store.view.service.get(ID), 'it was created');
    for (const [at, state] of states.entries()) {
      const task = makeTask(service, at + 1, state, site.clock.now());
      sizes.set(task.id, size);
      const nodeId = at % 2 === 0 ? managerId : workerId;
      await store.update((tx) => tx.create('task', { ...task, nodeId }));
    }
  };
  const { RUNNING, STARTING, FAILED, PENDING } = TaskState;
  const limited = { Resources: { Limits: { MemoryBytes: 100 * mebibyte } } };
  await add(serviceOf('shop', 'web', {}, limited), 20, RUNNING, STARTING, FAILED, PENDING);
  await add(serviceOf('shop', 'idle'), 1);
  await add(serviceOf('blog', 'db'), 30, RUNNING);
  await add({ ...serviceOf('', ''), Name: 'alone', Labels: {} }, 5, FAILED, RUNNING);
  const run = async (...words: readonly string[]) => {
    const socket = site.api.socketPath;
    const outcome = await shoal(['stack', 'stats', '--no-stream', ...words], { socket });
    const rows = outcome.out.split('\n').slice(1, -1);
    return { ...outcome, rows: rows.map((row) => row.replace(/ {3,}/g, '|')) };
  };
  return { site, calls, run };
}

const namesIn = (rows: readonly string[]): string => rows.map((row) => row.split('|')[0]).join();

test('stack stats: services on two nodes → their sums, the largest first; one call for each node', async (t) => {
  const { calls, run } = await startSwarm(t);
  assert.deepEqual((await run()).rows, [
    'shop_web|2|6.00%|40MiB / 200MiB|20.00%|2B / 4B|6B / 8B|2',
    'blog_db|1|2.00%|30MiB / --|--|1B / 2B|3B / 4B|1',
    'alone|1|12.00%|5MiB / --|--|1B / 2B|3B / 4B|1',
    'shop_idle|0|--|--|--|--|--|--',
  ]);
  assert.deepEqual(calls.sort(), [managerId, workerId].sort());
  assert.equal(namesIn((await run('--sort', 'cpu')).rows), 'alone,shop_web,blog_db,shop_idle');
  assert.equal(namesIn((await run('shop')).rows), 'shop_web,shop_idle');
  const { Name, Stack, Usage } = JSON.parse((await run('--format=json', 'blog')).out);
  assert.deepEqual([Name, Stack, Usage.Memory], ['blog_db', 'blog', 30 * mebibyte]);
  assert.match((await run('none')).err, /nothing found in stack: none/);
  assert.equal((await run('')).code, 1);
});

test('stack stats: a node does not answer → it is named, and the rows say what they lack', async (t) => {
  const { site, run } = await startSwarm(t);
  site.api.backend.agents.delete(workerId);
  const { rows, err } = await run();
  assert.match(rows.join('\n'), /^blog_db\|1\|.*\nshop_web\|1 of 2\|.*\nalone\|0 of 1\|--/);
  assert.equal(err, `node ${workerId} is down\n`);
});

test('stack stats: a user of one stack → only its services, and no question about others', async (t) => {
  const { site, calls } = await startSwarm(t);
  const bea = await site.user('bea', 'viewer', ['blog']);
  const { Services } = await bea.ok('GET /shoal/v1/stats?stream=false');
  assert.deepEqual([Services.map(({ Name }: Loose) => Name), calls], [['blog_db'], [managerId]]);
  await bea.refused(404, /nothing found in stack: shop/, 'GET /shoal/v1/stats?stack=shop');
  const nina = await site.user('nina', 'viewer', ['none']);
  assert.deepEqual((await nina.ok('GET /shoal/v1/stats?stream=false')).Services, []);
});
