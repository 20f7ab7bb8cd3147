import assert from 'node:assert/strict';
import { test } from 'node:test';
import { elect, startMembers } from '#manager/tasks/orchestrator/testing/primary';
import { openProblems } from '#model/problems/open';
import { pass, started } from './testing/watch.ts';

test('primary problems: none for a minute, then two → each is listed once, with its tasks', async (t) => {
  const [cluster, { list, begun, restart }] = await started(t);
  const [first, second] = await startMembers(cluster);
  const cause = (): string => openProblems(cluster.store.view)[0]?.cause ?? '';
  await pass(cluster, 45);
  assert.deepEqual(list(), []);
  await pass(cluster, 30);
  assert.deepEqual(list(), ['critical no-primary db']);
  assert.match(cause(), /db\.1 on .*db\.2 on .*db\.3 on /);
  await elect(cluster, second);
  await pass(cluster, 20);
  assert.deepEqual(list(), []);
  await elect(cluster, second, first);
  await pass(cluster, 25);
  await restart();
  await pass(cluster, 40);
  assert.deepEqual([list(), begun.length], [['critical several-primaries db'], 2]);
  assert.match(cause(), /^task db\.2 on \S+ gets the connections.* task db\.1 on /);
});

test('primary problems: only a former primary passes → the problem says why it gets no clients', async (t) => {
  const [cluster, { list }] = await started(t);
  const [first, second] = await startMembers(cluster);
  await elect(cluster, second, first);
  await cluster.store.update((tx) => {
    for (const { primary, ...service } of tx.service.all())
      tx.update('service', { ...service, primary: primary && { ...primary, isVacant: true } });
  });
  await pass(cluster, 75);
  assert.deepEqual(list(), ['critical no-primary db']);
  const [problem] = openProblems(cluster.store.view);
  assert.match(problem?.cause ?? '', /passes only in task db\.1 on \S+, which was not promoted/);
});
