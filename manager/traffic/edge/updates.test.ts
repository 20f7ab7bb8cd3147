import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { noKeys, withUpdate } from '#agent/edge/keys';
import { ownLevel } from '#model/levels/table';
import { EdgeUpdate } from '#proto/gen/shoal';
import {
  Annotations,
  Node,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
} from '#proto/gen/swarm';
import { updateBytesMax } from './limits.ts';
import { type EdgeState, notServing, stateFor, updatesBetween } from './updates.ts';

const names = fc.constantFrom('a', 'b', 'c', 'd', 'constructor');
const chains = fc.constantFrom('one', 'two', 'x'.repeat(updateBytesMax / 3));
const serving: fc.Arbitrary<EdgeState> = fc.record({
  settings: fc
    .record({
      isServing: fc.constant(true),
      trustedProxies: fc.subarray(['10.0.0.0/8']),
      isLeaving: fc.boolean(),
      usersKey: names,
      ownConnections: fc.array(names.map((serviceId) => ({ serviceId, port: 1, address: '::1' }))),
    })
    .map((settings) => ({ ...settings })),
  certificates: fc
    .array(fc.record({ host: names, chain: chains, key: names }))
    .map((all) => new Map(all.map((each) => [each.host, { ...each }]))),
  challenges: fc.array(fc.tuple(names, names)).map((entries) => new Map(entries)),
});

test('edge updates: any sequence of states → the node has each one, from small messages', async () => {
  const states = fc.array(fc.oneof(serving, fc.constant(notServing)), { maxLength: 5 });
  const property = fc.property(states, (all) => {
    let keys = noKeys;
    let sent: EdgeState | undefined;
    for (const wanted of all) {
      const updates = updatesBetween(sent, wanted);
      assert.equal(updates.at(-1)?.isComplete === true, sent === undefined);
      for (const bytes of updates.map((update) => EdgeUpdate.encode(update))) {
        assert.ok(bytes.length <= updateBytesMax);
        keys = withUpdate(keys, EdgeUpdate.decode(bytes));
      }
      const certificates = new Map(
        [...keys.certificates].map(([host, it]) => [host, { host, ...it }]),
      );
      const { isServing, trustedProxies, isLeaving, usersKey, challenges } = keys;
      const { ownConnections } = keys;
      assert.deepEqual(
        {
          settings: { isServing, trustedProxies, isLeaving, usersKey, ownConnections },
          certificates,
          challenges,
        },
        { ...wanted },
      );
      assert.deepEqual(updatesBetween(wanted, wanted), []);
      sent = wanted;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('edge state: a node → leaves only by its label, or while it is drained for a reboot', () => {
  const { ACTIVE, DRAIN } = NodeSpecAvailability;
  const isLeaving = (
    labels: Record<string, string>,
    availability: NodeSpecAvailability = DRAIN,
  ): boolean => {
    const annotations = Annotations.create({ labels });
    const node = Node.create({
      spec: NodeSpec.create({ annotations, availability }),
      description: NodeDescription.create({ level: ownLevel, edge: { haproxyVersion: '2.6.12' } }),
    });
    const state = { ...notServing, settings: { ...notServing.settings, isServing: true } };
    return stateFor(node, undefined, state).settings.isLeaving;
  };
  assert.equal(isLeaving({}), false);
  assert.equal(isLeaving({ 'shoal.edge.health': 'fail' }, ACTIVE), true);
  assert.equal(isLeaving({ 'shoal.edge.health': 'pass', 'shoal.reboot': 'drain:1' }), true);
  assert.equal(isLeaving({ 'shoal.reboot': 'active:1' }, ACTIVE), false);
  assert.equal(isLeaving({ 'shoal.reboot': 'drain:1' }), true);
  assert.equal(isLeaving({ 'shoal.reboot': 'done:1:2026-01-01T00:00:00.000Z' }), false);
});
