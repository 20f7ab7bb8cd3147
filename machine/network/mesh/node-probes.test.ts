import assert from 'node:assert/strict';
import { it } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { peerReturnMs } from '#model/node/conditions';
import { messagesOf } from '#model/reasons/lacks';
import { NetworkTable, TableEndpoint, TableNode } from '#proto/gen/shoal';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { NodeProbes } from './node-probes.ts';
import { missesMax, probePeriodMs, TunnelProber } from './prober.ts';

it('probes: 100 silent nodes → probed a few at a time, and the warnings stay short', () => {
  const clock = new FakeClock();
  const ids = Array.from({ length: 100 }, (_, at) => String(at));
  const table = NetworkTable.create({
    gateway: true,
    mtu: 1_450,
    nodes: ids.map((nodeId) =>
      TableNode.create({
        nodeId,
        address: `10.0.0.${nodeId}`,
        gatewaySubnet: `10.240.${nodeId}.0/24`,
      }),
    ),
    endpoints: ids.map((nodeId) =>
      TableEndpoint.create({ taskId: nodeId, nodeId, serviceId: 'web' }),
    ),
  });
  const sentAt = new Map<number, number>();
  const ask = (): void => void sentAt.set(clock.now(), (sentAt.get(clock.now()) ?? 0) + 1);
  const options = { nodeId: 'own', namespacePrefix: '', hasConntrack: true };
  const probes = new NodeProbes(options, {
    log: nullLogger,
    kernel: new ModelKernel(),
    tables: { tables: () => [table] },
    clock,
    openProbe: () => ({ ask, close: () => {} }),
    onSilentChange: () => {},
    onPathsChange: () => {},
  });
  probes.setTables([table]);
  probes.setWritten([table]);
  probes.start();
  clock.advance((missesMax + 2) * probePeriodMs);
  assert.equal(probes.silent.size, 100);
  assert.ok(Math.max(...sentAt.values()) < 20);
  assert.deepEqual(messagesOf(probes.warnings(table)).slice(5), [
    'The same holds for 95 more nodes',
  ]);
  probes.stop();
});

it('probes: a new daemon, or a silent node loses its tasks → no verdict until an answer, or for a while', () => {
  const clock = new FakeClock();
  const prober = new TunnelProber({
    clock,
    open: (address, onAnswer) => ({ ask: () => address === 'open' && onAnswer(), close: () => {} }),
    onChange: () => {},
  });
  const awaited = (): string[] => ['a', 'b', 'idle'].filter((id) => prober.verdicts.isAwaited(id));
  prober.setTargets(new Map(Object.entries({ a: 'open', b: 'blocked' })));
  prober.start();
  assert.deepEqual(awaited(), ['a', 'b', 'idle']);
  clock.advance(probePeriodMs);
  assert.deepEqual(awaited(), ['b', 'idle']);
  clock.advance(peerReturnMs);
  prober.setTargets(new Map());
  assert.deepEqual(awaited(), ['b']);
  clock.advance(peerReturnMs);
  assert.deepEqual(awaited(), []);
  prober.stop();
});

it('probes: 20% of the packets are lost each way for an hour → no silence lasts four seconds', () => {
  const [clock, random] = [new FakeClock(), seededRandom(1)];
  const prober = new TunnelProber({
    clock,
    open: (_address, onAnswer) => ({
      ask: () => random.fraction() < 0.8 * 0.8 && onAnswer(),
      close: () => {},
    }),
    onChange: () => {},
  });
  prober.setTargets(new Map([['b', '10.240.1.1']]));
  prober.start();
  for (let second = 0, silentFor = 0; second < 3_600; second++) {
    clock.advance(probePeriodMs);
    silentFor = prober.silent.has('b') ? silentFor + 1 : 0;
    assert.ok(silentFor < 4);
  }
  prober.stop();
});
