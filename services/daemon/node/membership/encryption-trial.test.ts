import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Lack } from '#model/reasons/lacks';
import { createTableNode } from '#proto/gen/shoal';
import type { SwarmNode } from '../swarm-node.ts';
import { tryEncryption } from './encryption-trial.ts';

/** The leader is m1. Each round names the nodes that do not answer its probes. */
function trial(rounds: string[][], warnings: readonly Lack[] = []): Promise<readonly string[]> {
  const address = '203.0.113.1:2377';
  const silentPeers = async () =>
    (rounds.shift() ?? assert.fail('one round too many')).map((name) =>
      createTableNode({ nodeId: name, hostname: name }),
    );
  const agent = {
    session: { manager: address },
    managers: [
      { nodeId: 'm2', address: '203.0.113.2:2377' },
      { nodeId: 'm1', address },
    ],
    tables: { recentGatewayRow: () => createTableNode({ address: '203.0.113.9' }) },
    networks: { encryption: { silentPeers } },
  };
  const node = { agent, material: { nodeId: 'new' }, problem: '' } as unknown as SwarmNode;
  return tryEncryption(node, { clock: new FakeClock(), machine: { networks: { warnings } } });
}

test('encryption trial: the leader answers, at once or in a second round → no warning', async () => {
  assert.deepEqual(await trial([[]]), []);
  assert.deepEqual(await trial([['m1'], []]), []);
});

test('encryption trial: the leader stays silent → refused, with the port', () =>
  assert.rejects(trial([['m1'], ['m1']]), {
    code: 'failed_precondition',
    message: /node m1 does not answer there: open UDP port 51821/,
  }));

test('encryption trial: only another node is silent → a warning that names it', async () => {
  const [warning = '', ...others] = await trial([['m2']]);
  assert.match(warning, /^node m2 does not answer through WireGuard/);
  assert.deepEqual(others, []);
});

test('encryption trial: this machine lacks WireGuard → refused before any probe, with the cause', () =>
  assert.rejects(trial([], [{ code: 'no-wireguard', subject: '', peerId: '', message: 'No wg' }]), {
    code: 'failed_precondition',
    message: /this machine lacks it\. No wg\./,
  }));
