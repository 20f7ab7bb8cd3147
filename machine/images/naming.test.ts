import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type NamedRecord, planNaming } from './naming.ts';

const hex = (digit: string): string => `sha256:${digit.repeat(64)}`;

const naming = fc
  .tuple(fc.constantFrom('r.io/a:1', 'r.io/a:2', 'r.io/b:1', ''), fc.nat(2), fc.boolean())
  .map(([name, image, isPulled]): NamedRecord => {
    const configDigest = hex(String(image));
    const digest = isPulled && name !== '' ? hex(String(image + 5)) : '';
    return {
      name: name || configDigest,
      digest,
      configDigest,
      targetDigest: digest || configDigest,
    };
  });

test('naming: any sequence → no image is lost, and only one without a name has a record by id', async () => {
  const property = fc.property(fc.array(naming, { minLength: 12, maxLength: 30 }), (steps) => {
    const records = new Map<string, NamedRecord>();
    const ids = new Set<string>();
    for (const step of steps) {
      const { name, configDigest } = step;
      const { keep, writes, dropsId } = planNaming([...records.values()], step);
      if (keep !== undefined) records.set(keep.name, keep);
      if (writes) records.set(name, step);
      if (dropsId) records.delete(configDigest);
      for (const id of ids.add(configDigest)) {
        const own = [...records.values()].filter((record) => record.configDigest === id);
        assert.ok(records.has(id) ? own.length === 1 : own.length > 0);
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('naming: a tag moves to another image or manifest → the old digest stays', () => {
  const old = {
    name: 'r.io/a:1',
    digest: hex('5'),
    targetDigest: hex('5'),
    configDigest: hex('0'),
  };
  const moved = { ...old, targetDigest: hex('6') };
  const kept = `r.io/a@${hex('5')}`;
  assert.equal(planNaming([old], { ...moved, configDigest: hex('1') }).keep?.name, kept);
  assert.equal(planNaming([{ ...old, digest: '' }], moved).keep?.name, kept);
  assert.equal(planNaming([old], old).keep, undefined);
});
