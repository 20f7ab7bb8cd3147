import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { ModelHost } from '#machine/testing/model-host';
import { MembershipChanges } from './changes.ts';
import { useLateFeatures } from './late-features.ts';

test('late features: outside a swarm, IPv6 answers after 20 s → one restart; the container gets it', async (t) => {
  const clock = new FakeClock();
  const host = new ModelHost(clock);
  const readSysctl = host.kernel.readSysctl.bind(host.kernel);
  let isFailing = true;
  host.kernel.readSysctl = (namespace, key) =>
    isFailing && key === 'net.ipv6.conf.default.disable_ipv6'
      ? Promise.reject(new ShoalError('unavailable', 'Cannot allocate memory'))
      : readSysctl(namespace, key);
  const machine = await host.open();
  t.after(() => machine.stop());
  const { networks } = machine;
  const id = 'a'.repeat(64);
  const place = { taskId: '', kind: 'own', networks: [], isInternal: false } as const;
  const hadIpv6: boolean[] = [];
  networks.watch(async (state) => {
    if (typeof state === 'string') return;
    hadIpv6.push((await state.network.attach(id, place)).address.v6 !== undefined);
  });
  const changes = new MembershipChanges(clock, async () => undefined);
  const starting = changes.startFinished().then(() => networks.leave());
  await clock.advanceAsync(20_000);
  await starting;
  isFailing = false;
  for (let round = 0; round < 3; round++) {
    const using = useLateFeatures(undefined, changes, { machine, log: nullLogger });
    await clock.advanceAsync(60_000);
    await using;
  }
  assert.deepEqual(hadIpv6, [false, true]);
});

test('late features: a member → its agent restarts, but not while the daemon starts', async () => {
  const changes = new MembershipChanges(new FakeClock(), async () => undefined);
  const networks = {
    hasLateFeature: true,
    suspend: () => assert.fail(),
    leave: () => assert.fail(),
  };
  const deps = { machine: { networks }, log: nullLogger };
  let restarts = 0;
  const restartAgent = async (): Promise<void> => {
    restarts++;
    throw new ShoalError('unavailable', 'Cannot allocate memory');
  };
  await useLateFeatures({ restartAgent }, changes, deps);
  assert.equal(restarts, 0);
  await changes.startFinished();
  await useLateFeatures({ restartAgent }, changes, deps);
  assert.deepEqual([restarts, changes.isRunning], [1, false]);
});
