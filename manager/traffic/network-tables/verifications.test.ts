import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { type NodeVerification, VerifyNetworksResponse } from '#proto/gen/shoal';
import { NodeStatusState } from '#proto/gen/swarm';
import { verificationsMax, verifyCallsMax, verifyDeadlineMs } from './limits.ts';
import { withCluster } from './testing/small-cluster.ts';
import { context, type TablesBench } from './testing/tables-bench.ts';

type Calls = Map<string, PromiseWithResolvers<Partial<VerifyNetworksResponse>>>;

/** Lets the nodes take calls. Returns the calls that they get, by node id. */
function listen(bench: TablesBench, ...nodeIds: readonly string[]): Calls {
  const calls: Calls = new Map();
  for (const id of nodeIds) {
    bench.agents.set(id, {
      verifyNetworks: async ({ tableVersions }, options) => {
        const call = Promise.withResolvers<Partial<VerifyNetworksResponse>>();
        calls.set(id, call);
        const answer = await abortable(call.promise, must(options?.signal, 'calls can be ended'));
        return VerifyNetworksResponse.create({ applied: tableVersions, ...answer });
      },
    });
  }
  return calls;
}

async function verify(
  bench: TablesBench,
  signal?: AbortSignal,
): Promise<readonly NodeVerification[]> {
  return (await bench.handlers.verifications({ networkId: 'a' }, context('n1', signal))).nodes;
}

const wrong = { a: 'route 10.0.1.4 missing' };

describe('network tables: verifications', () => {
  it('one network → its nodes are asked, and their answers replace their reports', () =>
    withCluster(async (bench) => {
      const calls = listen(bench, 'n1', 'n2', 'n3');
      await bench.report('n2', { verifications: { a: 'what was found before' } });
      const answer = verify(bench);
      await settle();
      assert.deepEqual([...calls.keys()], ['n1', 'n2']);
      calls.get('n1')?.resolve({ differences: wrong, silentNodes: ['n2'] });
      calls.get('n2')?.resolve({});
      const nodes = await answer;
      assert.deepEqual(
        nodes.map((each) => [each.nodeId, each.differences, each.silentNodes, each.current]),
        [
          ['n1', wrong.a, ['n2'], true],
          ['n2', '', [], true],
        ],
      );
      assert.ok(
        nodes.every((each) => each.reportedAt > 0 && each.appliedVersion === each.tableVersion),
      );
    }));

  it('a node is not connected, or its call fails → its last report and the reason, at once', () =>
    withCluster(async (bench) => {
      const calls = listen(bench, 'n2');
      await bench.report('n1', { verifications: wrong });
      const answer = verify(bench);
      await settle();
      calls.get('n2')?.reject(new ShoalError('unavailable', 'connection lost'));
      const [absent, lost] = await answer;
      assert.deepEqual([absent?.current, absent?.differences], [false, wrong.a]);
      assert.match(absent?.error ?? '', /not connected/);
      assert.deepEqual(
        [lost?.current, lost?.reportedAt, lost?.error],
        [false, 0, 'connection lost'],
      );
    }));

  it('the table changes while the nodes answer → only a node without the former one is behind', () =>
    withCluster(async (bench) => {
      const calls = listen(bench, 'n1', 'n2');
      const answer = verify(bench);
      await settle();
      await bench.addTask('late', 'web', 'n3', '10.0.1.99');
      await bench.clock.advanceAsync(1_000);
      calls.get('n1')?.resolve({});
      calls.get('n2')?.resolve({ applied: {} });
      const nodes = await answer;
      assert.deepEqual(
        nodes.map((each) => `${each.nodeId} ${each.appliedVersion === each.tableVersion}`),
        ['n1 true', 'n2 false'],
      );
    }));

  it('a node is down → neither asked nor listed', () =>
    withCluster(async (bench) => {
      const calls = listen(bench, 'n2');
      await bench.report('n1', { silentNodes: ['n2'] });
      await bench.setNodeState('n2', NodeStatusState.DOWN);
      const nodes = await verify(bench);
      assert.deepEqual(
        nodes.map((each) => [each.nodeId, each.silentNodes]),
        [['n1', []]],
      );
      assert.equal(calls.size, 0);
    }));
});

describe('network tables: limits of verifications', () => {
  it('many silent nodes → a limited number of calls, and all are named at the deadline', () =>
    withCluster(async (bench) => {
      const more = Array.from({ length: verifyCallsMax }, (_, index) => `more${index}`);
      for (const [index, id] of more.entries()) {
        await bench.addNode(id, 10 + index);
        await bench.addTask(id, 'web', id, `10.0.1.${10 + index}`);
      }
      const calls = listen(bench, 'n1', 'n2', ...more);
      const answer = verify(bench);
      await settle();
      assert.equal(calls.size, verifyCallsMax);
      [...calls.values()][0]?.resolve({});
      await settle();
      assert.equal(calls.size, verifyCallsMax + 1);
      await bench.clock.advanceAsync(verifyDeadlineMs);
      const nodes = await answer;
      const count = (reason: RegExp): number =>
        nodes.filter(({ error }) => reason.test(error)).length;
      assert.deepEqual([/^$/, /did not answer/, /not asked/].map(count), [1, verifyCallsMax, 1]);
    }));

  it('too many requests → refused; a client leaves or the leader steps down → they end', () =>
    withCluster(async (bench) => {
      listen(bench, 'n1');
      const client = new AbortController();
      const waiting = Array.from({ length: verificationsMax }, () =>
        assert.rejects(verify(bench, client.signal), { code: 'cancelled' }),
      );
      await assert.rejects(verify(bench), { code: 'resource_exhausted' });
      client.abort(new ShoalError('cancelled', 'the client left'));
      await Promise.all(waiting);
      const last = assert.rejects(verify(bench), { code: 'unavailable' });
      await bench.stop();
      await last;
    }));
});
