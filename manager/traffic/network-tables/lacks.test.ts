import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { describeLacks } from '#model/node/conditions';
import { missingFeature } from '#model/reasons/lacks';
import { withCluster } from './testing/small-cluster.ts';
import { FakeAgent } from './testing/tables-bench.ts';

test('network tables: a node connects again and again → each text is logged once, by its weight', () =>
  withCluster(async (bench) => {
    const lines: string[] = [];
    await bench.stop();
    bench.log = {
      ...nullLogger,
      info: (_message, fields) => void lines.push(`info ${fields?.text}`),
      warn: (_message, fields) => void lines.push(`warn ${fields?.text}`),
    };
    bench.lead();
    const agent = new FakeAgent(bench, 'n1');
    const feature = missingFeature('no-sctp', 'no module');
    await bench.describeNode('n1', describeLacks([feature]));
    const [sctp, cutOff] = [feature.message, 'Containers here do not reach those of node n2'];
    for (const lacks of [[sctp], [sctp], [sctp, cutOff], [sctp, cutOff]]) {
      await agent.open({ lacks });
      await agent.close();
    }
    assert.deepEqual(lines, [`info ${sctp}`, `warn ${cutOff}`]);
  }));
