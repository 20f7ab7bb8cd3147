/** The renewer, the CA and the leader's judgement of certificates together, over years. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { systemTransport } from '#lib/rpc/transport';
import { FakeClock } from '#lib/testing/fake-clock';
import { judgeCertificate, judgeRoots } from '#manager/health/problems/certificates';
import { CaService } from '#manager/nodes/ca/ca-service';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { certificateExpiryMs } from '#manager/nodes/ca/node-certificate';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Cluster, Node, NodeCAService, NodeRole } from '#proto/gen/swarm';
import { bootstrapIdentity } from './bootstrap.ts';
import { certificateName, IdentityFiles } from './files.ts';
import { CertificateRenewer } from './renewer.ts';

const dayMs = 86_400_000;
const yearDays = 365;

for (const [name, role] of [
  ['manager', NodeRole.MANAGER],
  ['worker', NodeRole.WORKER],
] as const) {
  test(`a ${name} restarts weekly for five years, under a root of three → no problem on any day`, async () => {
    const clock = new FakeClock(systemClock.now());
    const deps = { clock, random: seededRandom(1), log: nullLogger };
    const security = createClusterSecurity(deps.random, clock.now() - 3 * yearDays * dayMs);
    const { clusterId } = security;
    const { material, certificate } = bootstrapIdentity(security, 'n1', clock.now(), deps.random);
    const store = createTestStore(clock);
    await store.update((tx) => {
      tx.create('cluster', Cluster.create({ id: clusterId, rootCa: rootCaOf(security) }));
      tx.create('node', Node.create({ id: 'n1', role, certificate }));
    });
    const { nodeCaHandlers } = new CaService({ ...deps, store, leaderAddress: () => undefined });
    const peer = { role: name, nodeId: 'n1', organization: clusterId, address: '127.0.0.1' };
    const channel = new LocalLink(peer, clock).channel(NodeCAService, nodeCaHandlers);
    const transport = { ...systemTransport, openChannel: () => ({ ...channel, close() {} }) };
    const disk = new MemoryDisk().mount();
    const files = new IdentityFiles(disk, '/data');
    const stamp = () => disk.setModified(`${files.directory}/${certificateName}`, clock.now());
    await files.save(material);
    await stamp();

    let renewals = 0;
    for (let week = 0; week * 7 < 5 * yearDays; week++) {
      const saved = must(await files.load(), 'the identity is saved');
      const managers = (): string[] => ['leader'];
      const renewer = new CertificateRenewer(saved, { ...deps, transport, files, managers });
      renewer.onRenewed(() => {
        renewals++;
        void stamp();
      });
      renewer.start();
      for (let day = 0; day < 7; day++) {
        clock.jump(dayMs);
        await clock.advanceAsync(60_000);
        const node = must(store.view.node.get('n1'), 'the node stays');
        const problems = [
          ...judgeCertificate(node, certificateExpiryMs.default, clock.now()),
          ...judgeRoots(store.view, clock.now()),
        ];
        const complaint = renewer.problem ?? renewer.warning;
        assert.deepEqual([problems, complaint], [[], undefined], `week ${week}`);
      }
      await renewer.stop();
    }
    assert.ok(renewals <= (5 * yearDays) / 45, `${renewals} renewals are too many`);
  });
}
