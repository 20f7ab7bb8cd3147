import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { NodeVerification, VerificationsResponse } from '#proto/gen/shoal';
import { Harness, type Loose } from '../../testing/harness.ts';

describe('network verify', () => {
  let harness: Harness;
  before(async () => {
    harness = await Harness.start(new FakeClock());
  });
  after(() => harness.stop());
  beforeEach(() => {
    harness.backend.swarmRole = 'manager';
  });

  test('reports of nodes → grouped by network, with the differences of each node', async () => {
    const body = { Name: 'backend', Driver: 'overlay' };
    const created = await harness.call('POST', '/networks/create', { body });
    const id = (created.value as Loose).Id;
    const base = {
      networkId: id,
      networkName: 'backend',
      tableVersion: 7,
      reportedAt: 1_767_225_600,
      current: true,
    };
    const requestedIds: string[] = [];
    harness.backend.networks = {
      verifications: async (networkId) => {
        requestedIds.push(networkId);
        return VerificationsResponse.create({
          nodes: [
            NodeVerification.create({ ...base, nodeId: 'b', hostname: 'w10', appliedVersion: 7 }),
            NodeVerification.create({ ...base, nodeId: 'a', hostname: 'w2', appliedVersion: 6 }),
            NodeVerification.create({
              ...base,
              nodeId: 'c',
              hostname: 'w1',
              appliedVersion: 7,
              differences: 'route 10.0.1.5 is missing',
              silentNodes: ['w2'],
            }),
            NodeVerification.create({
              ...base,
              nodeId: 'd',
              hostname: 'w3',
              reportedAt: 0,
              current: false,
            }),
            NodeVerification.create({
              ...base,
              nodeId: 'e',
              hostname: 'w4',
              appliedVersion: 7,
              current: false,
            }),
          ],
        });
      },
    };
    const report = await harness.get('/shoal/v1/networks/verify?network=backend');
    assert.deepEqual(requestedIds, [id]);
    assert.equal(report.Healthy, false);
    const [network] = report.Networks;
    assert.deepEqual(
      network.Nodes.map((node: Loose) => [node.Hostname, node.Healthy]),
      [
        ['w1', false],
        ['w2', false],
        ['w3', false],
        ['w4', false],
        ['w10', true],
      ],
    );
    assert.equal(network.Nodes[0].Differences, 'route 10.0.1.5 is missing');
    assert.equal(network.Nodes[4].ReportedAt, '2026-01-01T00:00:00Z');
    assert.equal(network.Nodes[2].ReportedAt, null);
  });

  test('on a worker, an unknown network → refused with the reason', async () => {
    harness.backend.networks = { verifications: async () => VerificationsResponse.create() };
    const missing = await harness.call('GET', '/shoal/v1/networks/verify?network=nope');
    assert.equal(missing.status, 404);
    harness.backend.swarmRole = 'worker';
    assert.equal((await harness.call('GET', '/shoal/v1/networks/verify')).status, 503);
  });
});
