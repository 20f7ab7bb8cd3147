import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom, systemRandom } from '#lib/random';
import { systemTransport } from '#lib/rpc/transport';
import { FakeClock } from '#lib/testing/fake-clock';
import { CaService } from '#manager/nodes/ca/ca-service';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { updatedRootCa } from '#manager/nodes/ca/rotation/next-root';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { CAConfig, Cluster, Node, NodeRole } from '#proto/gen/swarm';
import { bootstrapIdentity } from './bootstrap.ts';
import { certificateName, IdentityFiles } from './files.ts';
import { type Material, tlsInfoOf } from './material.ts';
import { ownAuthority } from './own-authority.ts';
import { CertificateRenewer } from './renewer.ts';

const dayMs = 86_400_000;
const nowMs = systemClock.now();
const security = createClusterSecurity(systemRandom, nowMs);
const { material, certificate } = bootstrapIdentity(security, 'n1', nowMs, systemRandom);
const common = {
  transport: systemTransport,
  clock: systemClock,
  random: systemRandom,
  log: nullLogger,
};

test('root: a new one cannot be saved → it is saved with the next certificate', async () => {
  const unset = CAConfig.create();
  const requested = { ...unset, forceRotate: 1 };
  const rootCa = updatedRootCa(rootCaOf(security), unset, requested, nowMs, systemRandom);
  const store = createTestStore(systemClock);
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: security.clusterId, rootCa }));
    tx.create('node', Node.create({ id: 'n1', role: NodeRole.MANAGER }));
  });
  const service = new CaService({ ...common, store, leaderAddress: () => undefined });
  const { clusterId: organization } = security;
  const self = { role: 'manager', nodeId: 'n1', organization, address: '127.0.0.1' } as const;
  const disk = new MemoryDisk({ capacityBytes: 0 });
  const files = new IdentityFiles(disk.mount(), '/data');
  const renewer = new CertificateRenewer(material, { ...common, files, managers: () => [] });
  const next = Buffer.from(rootCa.rootRotation?.caCert ?? []).toString();
  await assert.rejects(renewer.trustRoot(next));
  assert.equal(renewer.material.rootCaPem, security.rootCaPem);
  const told = tlsInfoOf(renewer.material);
  assert.equal(tlsInfoOf(renewer.material), told, 'a certificate is parsed once');
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await renewer.renewFrom(ownAuthority(service.nodeCaHandlers, self));
  assert.equal(renewer.material.rootCaPem, next);
  assert.equal(Buffer.from(tlsInfoOf(renewer.material).trustRoot).toString(), next);
  assert.notDeepEqual(tlsInfoOf(renewer.material).certIssuerPublicKey, told.certIssuerPublicKey);
  assert.equal((await files.load())?.rootCaPem, next);
});

test('renewal: keeps failing → a warning in the last fifth of the lifetime, none before', async () => {
  for (const [days, pattern] of [
    [70, /^$/],
    [75, /WARNING: .* ends on .* cannot be renewed: could not renew/],
  ] as const) {
    const clock = new FakeClock(nowMs + days * dayMs);
    const files = new IdentityFiles(new MemoryDisk().mount(), '/data');
    const options = {
      ...common,
      clock,
      random: seededRandom(3),
      log: nullLogger,
      files,
      managers: () => [],
    };
    const renewer = new CertificateRenewer(material, options);
    renewer.renewNow();
    renewer.start();
    await clock.advanceAsync(60_000);
    assert.match(renewer.warning ?? '', pattern);
    await renewer.stop();
  }
});

test('renewal: the certificate begins in the future → a warning, before and after a failed attempt', async () => {
  const clock = new FakeClock(nowMs);
  const files = new IdentityFiles(new MemoryDisk().mount(), '/data');
  const options = {
    ...common,
    clock,
    random: seededRandom(3),
    log: nullLogger,
    files,
    managers: () => [],
  };
  const renewer = new CertificateRenewer(material, options);
  renewer.start();
  await clock.advanceAsync(120_000);
  assert.equal(renewer.warning, undefined);
  clock.jump(-dayMs);
  assert.match(renewer.warning ?? '', /begins on /);
  await clock.advanceAsync(120_000);
  assert.match(renewer.warning ?? '', /begins on .*: check the clock of this machine/);
  await renewer.stop();
});

test('renewal: the clock of the CA is ahead → a worker keeps its valid certificate', async () => {
  const clock = new FakeClock(nowMs + 50 * dayMs);
  const store = createTestStore(clock);
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: security.clusterId, rootCa: rootCaOf(security) }));
    tx.create('node', Node.create({ id: 'n1', role: NodeRole.WORKER }));
  });
  const service = new CaService({ ...common, clock, store, leaderAddress: () => undefined });
  const { clusterId: organization } = security;
  const self = { role: 'manager', nodeId: 'n1', organization, address: '127.0.0.1' } as const;
  const files = new IdentityFiles(new MemoryDisk().mount(), '/data');
  const renewer = new CertificateRenewer(material, { ...common, files, managers: () => [] });
  await assert.rejects(
    renewer.renewFrom(ownAuthority(service.nodeCaHandlers, self)),
    /check the clocks/,
  );
  assert.equal(renewer.material, material);
});

/** Renews the certificate of `n1` at a CA with this clock. */
async function renewedAt(caMs: number, nodeMs: number): Promise<Material> {
  const clock = new FakeClock(caMs);
  const store = createTestStore(clock);
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: security.clusterId, rootCa: rootCaOf(security) }));
    tx.create('node', Node.create({ id: 'n1', role: NodeRole.MANAGER, certificate }));
  });
  const service = new CaService({ ...common, clock, store, leaderAddress: () => undefined });
  const { clusterId: organization } = security;
  const self = { role: 'manager', nodeId: 'n1', organization, address: '127.0.0.1' } as const;
  const files = new IdentityFiles(new MemoryDisk().mount(), '/data');
  const deps = { ...common, clock: new FakeClock(nodeMs), files, managers: () => [] };
  const renewer = new CertificateRenewer(material, deps);
  await renewer.renewFrom(ownAuthority(service.nodeCaHandlers, self));
  return renewer.material;
}

test('renewal: the clock of the CA is far behind → the expired certificate is refused', async () => {
  await assert.rejects(renewedAt(nowMs - 100 * dayMs, nowMs), /ended on .*: check the clocks/);
});

test('renewal: a leader whose clock is ahead signs for itself → valid once it is set right', async () => {
  const { notBeforeMs } = await renewedAt(nowMs + 3 * dayMs, nowMs + 3 * dayMs);
  assert.ok(notBeforeMs <= nowMs);
});

test('renewal: requested during another → it follows, unless that one brings the role', async () => {
  for (const [request, isRenewedAgain] of [
    [(renewer: CertificateRenewer): void => renewer.renewNow(), true],
    [(renewer: CertificateRenewer): void => renewer.setDesiredRole(NodeRole.WORKER), false],
  ] as const) {
    const clock = new FakeClock(nowMs);
    const store = createTestStore(clock);
    await store.update((tx) => {
      tx.create('cluster', Cluster.create({ id: security.clusterId, rootCa: rootCaOf(security) }));
      tx.create('node', Node.create({ id: 'n1', role: NodeRole.WORKER }));
    });
    const service = new CaService({ ...common, clock, store, leaderAddress: () => undefined });
    const { clusterId: organization } = security;
    const self = { role: 'manager', nodeId: 'n1', organization, address: '127.0.0.1' } as const;
    const files = new IdentityFiles(new MemoryDisk().mount(), '/data');
    let isAsked = false;
    const managers = (): string[] => {
      isAsked = true;
      return [];
    };
    const renewer = new CertificateRenewer(material, { ...common, clock, files, managers });
    const renewal = renewer.renewFrom(ownAuthority(service.nodeCaHandlers, self));
    request(renewer);
    await renewal;
    renewer.start();
    await clock.advanceAsync(5_000);
    await renewer.stop();
    assert.equal(isAsked, isRenewedAgain);
  }
});

test('renewal: a restart, under a root of three years → due by the age of the certificate', async () => {
  const old = createClusterSecurity(systemRandom, nowMs - 1_100 * dayMs);
  const own = bootstrapIdentity(old, 'n1', nowMs, systemRandom).material;
  const disk = new MemoryDisk().mount();
  const files = new IdentityFiles(disk, '/data');
  await files.save(own);
  await disk.setModified(`${files.directory}/${certificateName}`, nowMs);
  for (const [days, isDue] of [
    [44, false],
    [73, true],
  ] as const) {
    const clock = new FakeClock(nowMs + days * dayMs);
    let hasAsked = false;
    const managers = (): string[] => {
      hasAsked = true;
      return [];
    };
    const renewer = new CertificateRenewer(own, { ...common, clock, files, managers });
    renewer.start();
    await clock.advanceAsync(1_000);
    await renewer.stop();
    assert.equal(hasAsked, isDue, `day ${days}`);
  }
});
