import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import { type AgentService, ReadUsageHistoryResponse } from '#proto/gen/shoal';
import { Site } from '../../access/testing/site.ts';

test('usage: nodes answer, are old or away → sums with gaps, and who is missing', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  for (const stack of ['shop', 'bank']) await site.deploy(stack);
  const viewer = await site.user('vic', 'viewer', ['shop']);
  const { store, agents } = site.api.backend;
  const [a = '', b = ''] = store.view.node.all().map(({ id }) => id);
  const answer = (id: string, cpus: number[] | Error): void => {
    const readUsageHistory = async () => {
      if (cpus instanceof Error) throw cpus;
      return ReadUsageHistoryResponse.create({ cpus, cpuCount: 2 });
    };
    agents.set(id, { readUsageHistory } as unknown as Client<typeof AgentService>);
  };
  const get = (path: string) => viewer.ok(`GET /shoal/v1/${path}/usage`);
  answer(a, [1, Number.NaN, 0, Number.NaN]);
  answer(b, [0.5, 2, Number.NaN, Number.NaN]);
  const both = await get('services/shop_app');
  assert.deepEqual([both.CPUs.slice(0, 4), both.Missing], [[1.5, 2, 0, null], []]);
  assert.equal((await get(`nodes/${b}`)).Capacity.CPUs, 2);
  await viewer.refused(404, /not found/, 'GET /shoal/v1/services/bank_app/usage');

  answer(b, new ShoalError('unavailable', 'no answer'));
  const part = await get('services/shop_app');
  assert.deepEqual([part.CPUs.slice(0, 2), part.Missing[0].NodeID], [[1, null], b]);
  assert.match(part.Missing[0].Reason, /no answer/);
  agents.delete(b);
  const lost = await get(`nodes/${b}`);
  assert.deepEqual([new Set(lost.CPUs), lost.Capacity], [new Set([null]), undefined]);
  assert.match(lost.Missing[0].Reason, /is down/);
});
