import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { byId, nodeRow, problem, serviceRow, taskRow } from '../testing/rows.ts';
import { Cluster } from './cluster.ts';
import { nodeHealth, serviceHealth, stackHealth } from './health.ts';
import { groupsOf, ProblemList } from './problems.ts';

const crashLoop = problem('crash-loop', 'service web', { ServiceID: 'web', Stack: 'shop' });

test('any state → amber or red only if listed, and green only if all runs and the list is known', async () => {
  const world = fc.record({
    node: fc.record({
      State: fc.constantFrom('ready', 'ready', 'down', 'unknown'),
      Availability: fc.constantFrom('active', 'drain'),
      Conditions: fc.subarray(['disk full: /var']),
    }),
    UpdateState: fc.constantFrom('', '', 'paused', 'updating', 'rollback_paused'),
    states: fc.array(fc.constantFrom('running', 'running', 'failed', 'pending'), { maxLength: 3 }),
    listed: fc.constantFrom(undefined, [], [], [crashLoop], [problem('no-leader', 'swarm')]),
  });
  const property = fc.property(world, ({ node, UpdateState, states, listed }) => {
    const cluster = new Cluster();
    const [up, web] = [nodeRow('up', node), serviceRow('web', { UpdateState, Stack: 'shop' })];
    const task = byId(states.map((State, Slot) => taskRow(`t${Slot}`, { State, Slot })));
    cluster.apply({ Rows: { node: byId([up]), service: byId([web]), task } });
    assert.notEqual(serviceHealth(cluster, web).tone, 'good');
    cluster.problems = new ProblemList(listed);
    const { tone, running, desired } = serviceHealth(cluster, web);
    assert.equal(tone === 'warn' || tone === 'bad', listed?.[0] === crashLoop);
    assert.equal(stackHealth(cluster, 'shop').tone, tone);
    if (tone === 'good') assert.ok(running >= desired && listed?.length === 0);
    assert.match(nodeHealth(cluster, up).tone, node.State === 'ready' ? /good|idle/ : /idle/);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(300) });
});

test('several problems → the badge names the worst, and a backup is no problem of its node', () => {
  const cluster = new Cluster();
  const ofWeb = { ServiceID: 'web', NodeID: 'w1' };
  cluster.problems = new ProblemList([
    problem('backup', 'volume db', ofWeb),
    { ...crashLoop, Severity: 'critical' },
    problem('disk-full', 'node w2', { NodeID: 'w2' }),
  ]);
  const { label, tone } = serviceHealth(cluster, serviceRow('web'));
  assert.deepEqual([label, tone], ['Crash loop', 'bad']);
  const labels = ['w1', 'w2'].map((id) => nodeHealth(cluster, nodeRow(id)).label);
  assert.deepEqual(labels, ['Ready', 'Disk full']);
});

test('a problem with a root → shown below that root, without the others that follow from it', () => {
  const root = problem('node-down', 'node w1');
  const waits = (name: string) =>
    problem('waits-for-data', `service ${name}`, { ServiceID: name, RootID: root.ID });
  const list = new ProblemList([root, waits('a'), waits('b'), crashLoop]);
  assert.deepEqual(groupsOf(list.all), [[root, waits('a'), waits('b')], [crashLoop]]);
  assert.deepEqual(groupsOf(list.withRoots(list.ofService('b'))), [[root, waits('b')]]);
});
