import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { updatedRootCa } from '#manager/nodes/ca/rotation/next-root';
import { timestampOfMs } from '#model/base/time';
import { expectedTlsInfo } from '#model/cluster/tls-info';
import {
  CAConfig,
  Cluster,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
} from '#proto/gen/swarm';
import { rootWarnings } from './root-warnings.ts';

const nowMs = Date.UTC(2026, 0, 1);
const dayMs = 86_400_000;
const random = seededRandom(1);

test('root certificate: expires soon → a warning with the date and the command', () => {
  const of = (lifeMs: number) => {
    const rootCa = rootCaOf(createClusterSecurity(random, nowMs, lifeMs));
    return rootWarnings(Cluster.create({ rootCa }), [], nowMs);
  };
  assert.deepEqual(of(91 * dayMs), []);
  assert.match(of(89 * dayMs).join(), /ends on 2026-03-31.*swarm ca --rotate/);
  assert.deepEqual(rootWarnings(undefined, [], nowMs), []);
});

test('root rotation: nodes that are down → named; other nodes renew without a warning', () => {
  const before = rootCaOf(createClusterSecurity(random, nowMs));
  const unset = CAConfig.create();
  const rootCa = updatedRootCa(before, unset, { ...unset, forceRotate: 1 }, nowMs, random);
  const tlsInfo = expectedTlsInfo(before);
  const node = (hostname: string, state: NodeStatusState) =>
    Node.create({
      id: hostname,
      meta: {
        version: undefined,
        createdAt: undefined,
        updatedAt: timestampOfMs(nowMs),
        createdVersion: 0,
      },
      description: NodeDescription.create({ hostname, tlsInfo }),
      status: NodeStatus.create({ state }),
    });
  const here = node('here', NodeStatusState.READY);
  const away = Array.from({ length: 7 }, (_, n) => node(`w${n}`, NodeStatusState.DOWN));
  const told = (nodes: readonly Node[]) => rootWarnings(Cluster.create({ rootCa }), nodes, nowMs);
  assert.deepEqual(told([here]), []);
  const text = must(told([here, ...away])[0], 'a warning');
  assert.match(text, /: w0, w1, w2, w3, w4 and 2 more; start them/);
});
