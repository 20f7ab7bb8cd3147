import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { Harness, type Loose } from '../../testing/harness.ts';
import { managerId } from '../../testing/objects.ts';

describe('swarm membership', () => {
  test('init, leave, join: → passed on to the daemon; invalid fields → 400', async () => {
    const harness = await Harness.start(new FakeClock(), 'outside');
    try {
      const wrong = await harness.call('POST', '/swarm/init', { body: { ListenAddr: 7 } });
      assert.match(wrong.text, /ListenAddr: want a string, got a number/);
      const lazy = await harness.call('POST', '/swarm/init', { body: { Availability: 'lazy' } });
      assert.equal(lazy.status, 400);
      const Spec = { Labels: null, Orchestration: {}, Raft: {}, Dispatcher: {}, CAConfig: {} };
      const body = {
        ListenAddr: '0.0.0.0:2377',
        AdvertiseAddr: '10.0.0.1',
        DataPathPort: 0,
        DefaultAddrPool: null,
        SubnetSize: 24,
        Availability: 'drain',
        AutoLockManagers: true,
        Spec,
      };
      const init = await harness.call('POST', '/swarm/init', { body });
      assert.deepEqual([init.status, init.value], [200, managerId]);
      assert.deepEqual(harness.backend.inits[0], {
        listenAddr: '0.0.0.0:2377',
        advertiseAddr: '10.0.0.1',
        dataPathAddr: '',
        dataPathPort: 0,
        defaultAddrPool: [],
        gatewayRange: '',
        subnetSize: 24,
        forceNewCluster: false,
        autoLockManagers: true,
        availability: 'drain',
        spec: Spec,
      });
      assert.equal((await harness.call('POST', '/swarm/init', { body })).status, 503);
      assert.equal((await harness.call('POST', '/swarm/leave')).status, 503);
      assert.equal((await harness.call('POST', '/swarm/leave?force=1')).status, 200);
      const join = {
        ListenAddr: '0.0.0.0:2377',
        RemoteAddrs: ['10.77.0.11:2377'],
        JoinToken: 'SWMTKN-1-x',
      };
      assert.equal((await harness.call('POST', '/swarm/join', { body: join })).status, 200);
      assert.deepEqual(harness.backend.joins[0]?.remoteAddrs, ['10.77.0.11:2377']);
      assert.equal(harness.backend.joins[0]?.joinToken, 'SWMTKN-1-x');
    } finally {
      await harness.stop();
    }
  });

  test('init with ForceNewCluster → applies the settings that were sent, and keeps the others', async (t) => {
    const harness = await Harness.start();
    t.after(() => harness.stop());
    const force = async (AutoLockManagers: boolean, Spec: object): Promise<Loose> => {
      const body = { ForceNewCluster: true, AutoLockManagers, Spec };
      const { status, text } = await harness.call('POST', '/swarm/init', { body });
      assert.equal(status, 200, text);
      return harness.get('/swarm');
    };
    const sent = { Labels: { site: 'a' }, Orchestration: { TaskHistoryRetentionLimit: 2 } };
    const first = await force(true, sent);
    const { Labels, Orchestration } = first.Spec;
    assert.deepEqual({ Labels, Orchestration }, sent);
    assert.match((await harness.get('/swarm/unlockkey')).UnlockKey, /^SWMKEY-1-/);
    const unnamed = { Labels: null, EncryptionConfig: { AutoLockManagers: false } };
    assert.deepEqual(await force(false, unnamed), first);
  });
});
