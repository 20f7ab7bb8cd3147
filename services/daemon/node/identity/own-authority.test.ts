import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { systemTransport } from '#lib/rpc/transport';
import { FakeClock } from '#lib/testing/fake-clock';
import { CaService } from '#manager/nodes/ca/ca-service';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Cluster, ClusterSpec, Node, NodeRole } from '#proto/gen/swarm';
import { bootstrapIdentity } from './bootstrap.ts';
import { IdentityFiles } from './files.ts';
import { ownAuthority } from './own-authority.ts';
import { CertificateRenewer } from './renewer.ts';

const dayMs = 86_400_000;

test('own authority: the certificate of the only manager expired while it was off → it signs a new one itself', async () => {
  const deps = {
    transport: systemTransport,
    clock: new FakeClock(),
    random: seededRandom(1),
    log: nullLogger,
  };
  const nowMs = deps.clock.now();
  const security = createClusterSecurity(deps.random, nowMs - 100 * dayMs);
  const { clusterId: organization } = security;
  const old = bootstrapIdentity(security, 'n1', nowMs - 100 * dayMs, deps.random).material;
  const store = createTestStore(deps.clock);
  await store.update((tx) => {
    const rootCa = rootCaOf(security);
    tx.create('cluster', Cluster.create({ id: organization, spec: ClusterSpec.create(), rootCa }));
    tx.create('node', Node.create({ id: 'n1', role: NodeRole.MANAGER }));
  });
  const files = new IdentityFiles(new MemoryDisk().mount(), '/data');
  const renewer = new CertificateRenewer(old, {
    ...deps,
    files,
    managers: () => [],
    soleAuthority: () => ownAuthority(ca.nodeCaHandlers, self),
  });
  assert.match(renewer.problem ?? '', /n1 expired on .*swarm init --force-new-cluster/);
  const ca = new CaService({ ...deps, store, leaderAddress: () => undefined });
  const self = { role: 'manager', nodeId: 'n1', organization, address: '' } as const;
  renewer.start();
  await deps.clock.advanceAsync(1_000);
  await renewer.stop();
  assert.equal(renewer.problem, undefined);
  assert.equal(renewer.material.role, NodeRole.MANAGER);
  assert.deepEqual(await files.load(), renewer.material);
});
