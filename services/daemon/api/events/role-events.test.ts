import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { stackLabel } from '#model/access/roles';
import { recordRoleMove, roleOwner } from '#model/events/role-changes';
import { Annotations, Service, ServiceSpec, UserSpec } from '#proto/gen/swarm';
import { eventFor } from '../access/confine/events.ts';
import { Harness, type Loose } from '../testing/harness.ts';
import { filters, lines } from '../testing/reading.ts';

test('events of roles: a past failover → only for clients that ask, and may see the stack', async (t) => {
  const clock = new FakeClock();
  const harness = await Harness.start(clock);
  t.after(() => harness.stop());
  await harness.backend.store.update((tx) => {
    const annotations = Annotations.create({ name: 'db', labels: { [stackLabel]: 'shop' } });
    tx.create('service', Service.create({ id: 's', spec: ServiceSpec.create({ annotations }) }));
    const [from, to] = [roleOwner(tx, 'w1', 'db.1'), roleOwner(tx, 'w2', 'db.2')];
    recordRoleMove(tx, { role: 'primary', serviceId: 's', from, to, reason: 'check-failed' });
  });
  clock.advance(5_000);
  const past = async (query: string): Promise<Loose[]> => {
    const until = Math.floor(clock.now() / 1_000) - 1;
    const response = await harness.open('GET', `/events?until=${until}&${query}`);
    return lines((await response.toArray()).join('')).filter(({ Type }) => Type === 'role');
  };
  assert.deepEqual(await past(''), []);
  const [event] = await past(filters({ type: ['role'], service: ['db'] }));
  assert.equal(
    event.Actor.Attributes.message,
    'db.2 on w2 is the primary: db.1 on w1 failed the primary check',
  );
  const sees = (stack: string): boolean =>
    eventFor(UserSpec.create({ role: 'viewer', stacks: [stack] }), event) !== undefined;
  assert.deepEqual(['shop', 'blog'].map(sees), [true, false]);
});
