import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EngineDescription, NodeDescription, NodeVolume } from '#proto/gen/swarm';
import { validateNodeDescription } from './node-description.ts';

test('node description: usual → accepted; too long, or with control characters → refused by field', () => {
  const described = (hostname: string, labels: Readonly<Record<string, string>> = {}) =>
    NodeDescription.create({ hostname, engine: EngineDescription.create({ labels }) });
  validateNodeDescription(undefined);
  validateNodeDescription(described('web-1.example.com', { rack: 'x'.repeat(10_000) }));
  const long = described('w1', { rack: 'x'.repeat(13_000) });
  validateNodeDescription(long, long);
  const withVolumes = (...names: string[]): NodeDescription => {
    const volumes = names.map((name) => NodeVolume.create({ name }));
    return NodeDescription.create({ ...described('w1', { rack: 'x'.repeat(10_000) }), volumes });
  };
  validateNodeDescription(withVolumes(...Array.from({ length: 100 }, () => 'x'.repeat(100))));
  const refused: readonly [NodeDescription, RegExp][] = [
    [described('a'.repeat(1_400_000)), /hostname has 1400000 characters, 253 are allowed/],
    [described('w1\u001b]0;owned\u0007'), /control characters/],
    [long, /fewer or shorter labels/],
    [withVolumes(...Array.from({ length: 200 }, () => 'x'.repeat(100))), /Description\.Volumes/],
    [withVolumes('data\n'), /control characters \(Description\.Volumes\)/],
  ];
  for (const [description, message] of refused) {
    assert.throws(() => validateNodeDescription(description), {
      code: 'invalid_argument',
      message,
    });
  }
});
