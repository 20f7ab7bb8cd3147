import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { dispatcherConfigOf, formerHeartbeatMs } from '#model/cluster/heartbeat';
import { managerSubsystem } from '#model/cluster/unlock-key';
import {
  Annotations,
  CAConfig,
  type Cluster,
  EncryptionConfig,
  ExternalCA,
  GetClusterRequest,
  KeyRotation,
  ListClustersRequest,
  OrchestrationConfig,
  RootCA,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { newCluster } from './cluster-object.ts';
import { addCluster, context, createFixture, errorWith, type Fixture } from './testing/fixture.ts';

async function get({ control }: Fixture): Promise<Cluster> {
  const request = GetClusterRequest.create({ clusterId: 'cluster-1' });
  const { cluster } = await control.getCluster(request, context);
  return must(cluster, 'a cluster that is found is returned');
}

async function update(
  { control }: Fixture,
  cluster: Cluster,
  change: Partial<UpdateClusterRequest>,
): Promise<Cluster> {
  const request = UpdateClusterRequest.create({
    clusterId: cluster.id,
    clusterVersion: cluster.meta?.version,
    spec: cluster.spec,
    ...change,
  });
  const reply = await control.updateCluster(request, context);
  return must(reply.cluster, 'an updated cluster is returned');
}

async function withCluster(overrides = {}): Promise<Fixture> {
  const fixture = createFixture(overrides);
  await addCluster(fixture.store);
  return fixture;
}

describe('control: clusters', () => {
  it('created twice → the first cluster stays', async () => {
    const fixture = await withCluster();
    const first = fixture.store.view.cluster.all()[0];
    assert.equal(await addCluster(fixture.store), first);
    assert.equal(first?.spec?.annotations?.name, 'default');
    assert.equal(first?.subnetSize, 24);
  });

  it('heartbeat period shortened → the longest former period is stored', async () => {
    const fixture = await withCluster();
    const formerMs: number[] = [];
    for (const periodMs of [30_000, 5_000, 1_000, 60_000]) {
      const cluster = await get(fixture);
      const spec = cluster.spec && { ...cluster.spec, dispatcher: dispatcherConfigOf(periodMs) };
      formerMs.push(formerHeartbeatMs(await update(fixture, cluster, { spec })));
    }
    assert.deepEqual(formerMs, [0, 30_000, 30_000, 0]);
  });

  it('data path port → stored; an invalid one → refused', () => {
    const made = (vxlanPort: number) =>
      newCluster({ id: 'c', rootCa: RootCA.create(), vxlanPort }).vxlanudpport;
    assert.deepEqual([0, 1024, 5789, 49_151].map(made), [0, 1024, 5789, 49_151]);
    for (const port of [1, 1023, 49_152, 70_000]) {
      assert.throws(
        () => made(port),
        errorWith('invalid_argument', `data path port ${port} must be`),
      );
    }
    assert.throws(
      () => made(4_790),
      errorWith('invalid_argument', 'is that of encrypted networks'),
    );
  });

  it('replies → with join tokens, but without keys', async () => {
    const fixture = await withCluster();
    const encryptionConfig = EncryptionConfig.create({ autoLockManagers: true });
    const before = await get(fixture);
    const spec = { ...must(before.spec, 'a cluster has a spec'), encryptionConfig };
    for (const cluster of [await update(fixture, before, { spec }), await get(fixture)]) {
      assert.equal(cluster.rootCa?.joinTokens?.worker, 'worker-1');
      assert.equal(cluster.rootCa?.caCert.length, 'the certificate'.length);
      assert.equal(cluster.rootCa?.caKey.length, 0);
      assert.deepEqual(cluster.unlockKeys, []);
    }
    const stored = fixture.store.view.cluster.get('cluster-1');
    assert.equal(stored?.rootCa?.caKey.length, 'the key'.length);
    assert.equal(stored?.unlockKeys[0]?.subsystem, 'swarm-manager');
    const { clusters } = await fixture.control.listClusters(ListClustersRequest.create(), context);
    assert.equal(clusters[0]?.rootCa?.caKey.length, 0);
  });

  it('token rotation → only the selected token changes', async () => {
    const fixture = await withCluster();
    const rotation = KeyRotation.create({ workerJoinToken: true });
    const updated = await update(fixture, await get(fixture), { rotation });
    assert.equal(updated.rootCa?.joinTokens?.worker, 'worker-2');
    assert.equal(updated.rootCa?.joinTokens?.manager, 'manager-1');
  });

  it('settings → stored; an old version → aborted; invalid ones → refused', async () => {
    const fixture = await withCluster();
    const before = await get(fixture);
    const old = must(before.spec, 'a cluster has a spec');
    const orchestration = OrchestrationConfig.create({ taskHistoryRetentionLimit: 2 });
    const updated = await update(fixture, before, { spec: { ...old, orchestration } });
    assert.equal(updated.spec?.orchestration?.taskHistoryRetentionLimit, 2);
    await assert.rejects(
      update(fixture, before, {}),
      errorWith('aborted', 'update out of sequence'),
    );
    await assert.rejects(
      update(fixture, updated, { spec: undefined }),
      errorWith('invalid_argument', 'a cluster needs a spec'),
    );
    await assert.rejects(
      update(fixture, updated, { clusterVersion: undefined }),
      errorWith('invalid_argument', 'which version'),
    );
    const annotations = Annotations.create({ name: 'other' });
    await assert.rejects(
      update(fixture, updated, { spec: { ...old, annotations } }),
      errorWith('unimplemented', 'renaming the cluster is not supported'),
    );
    const missing = { ...updated, id: 'nope' };
    await assert.rejects(
      update(fixture, missing, {}),
      errorWith('not_found', 'cluster nope not found'),
    );
  });

  it('autolock on → one key; rotation → another key; autolock off → no key', async () => {
    let made = 0;
    const newUnlockKey = () => ({
      subsystem: managerSubsystem,
      algorithm: 0 as const,
      key: Uint8Array.of(++made),
      lamportTime: 0,
    });
    const fixture = await withCluster({ newUnlockKey });
    const keys = (): number[] =>
      fixture.store.view.cluster.all().flatMap((c) => c.unlockKeys.flatMap(({ key }) => [...key]));
    const lock = async (autoLockManagers: boolean, managerUnlockKey = false): Promise<void> => {
      const before = await get(fixture);
      const spec = must(before.spec, 'a cluster has a spec');
      await update(fixture, before, {
        spec: { ...spec, encryptionConfig: EncryptionConfig.create({ autoLockManagers }) },
        rotation: KeyRotation.create({ managerUnlockKey }),
      });
    };
    await lock(true);
    await lock(true);
    assert.deepEqual(keys(), [1]);
    await lock(true, true);
    assert.deepEqual(keys(), [2]);
    await lock(false);
    assert.deepEqual(keys(), []);
    await assert.rejects(
      lock(false, true),
      errorWith('failed_precondition', 'cannot be rotated: autolock is not turned on'),
    );
    assert.equal(made, 2);
    await lock(true, true);
    assert.deepEqual(keys(), [3]);
  });

  it('another root → the root CA changes, and the spec contains no key', async () => {
    const fixture = await withCluster();
    const before = await get(fixture);
    const spec = must(before.spec, 'a cluster has a spec');
    const signingCaKey = Buffer.from('a key');
    const caConfig = CAConfig.create({ ...spec.caConfig, forceRotate: 1, signingCaKey });
    const after = await update(fixture, before, { spec: { ...spec, caConfig } });
    assert.equal(after.rootCa?.lastForcedRotation, 1);
    const stored = fixture.store.view.cluster.get('cluster-1');
    assert.equal(stored?.spec?.caConfig?.forceRotate, 1);
    assert.equal(stored?.spec?.caConfig?.signingCaKey.length, 0);
  });

  it('an external CA → unimplemented', async () => {
    const fixture = await withCluster();
    const before = await get(fixture);
    const spec = must(before.spec, 'a cluster has a spec');
    const externalCas = [ExternalCA.create({ url: 'https://192.0.2.1/sign' })];
    const caConfig = CAConfig.create({ ...spec.caConfig, externalCas });
    await assert.rejects(
      update(fixture, before, { spec: { ...spec, caConfig } }),
      errorWith('unimplemented', 'an external CA is not available'),
    );
  });
});
