import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { settle } from '#lib/testing/fake-clock';
import { certificateInfo } from '#lib/tls/certificate';
import { chainProblem } from '#lib/tls/verify';
import type { RaftStatus } from '#manager/state/raft/types';
import type { Store } from '#manager/state/store/types';
import { durationOfMs } from '#model/base/time';
import { newUnlockKey } from '#model/cluster/unlock-key';
import {
  BlacklistedCertificate,
  CAConfig,
  ClusterSpec,
  GetUnlockKeyRequest,
  IssuanceStatusState,
  IssueNodeCertificateRequest,
  Node,
  NodeDescription,
  NodeRole,
  NodeSpecAvailability,
  RootCA,
} from '#proto/gen/swarm';
import { CaService } from './ca-service.ts';
import { rootCaOf } from './cluster-security.ts';
import { rotateJoinTokens } from './join-token.ts';
import {
  anonymous,
  csr,
  type Fixture,
  hourMs,
  issue,
  nodePeer,
  setUp,
  status,
} from './testing/ca.ts';
import { UnseenNodes, unseenMax, unseenMaxMs } from './unseen-nodes.ts';

test('join: worker token → a node object with a worker certificate', async () => {
  const fixture = await setUp();
  const { store, security, clock } = fixture;
  const { nodeId } = await issue(fixture, security.joinTokens.worker);
  const node = store.view.node.get(nodeId);
  assert.equal(node?.role, NodeRole.WORKER);
  assert.equal(node?.spec?.desiredRole, NodeRole.WORKER);
  assert.equal(node?.spec?.availability, NodeSpecAvailability.DRAIN);
  assert.equal(node?.certificate?.status?.state, IssuanceStatusState.ISSUED);
  const pem = Buffer.from(node?.certificate?.certificate ?? []).toString();
  assert.equal(chainProblem(pem, security.rootCaPem), undefined);
  const info = certificateInfo(pem);
  assert.equal(info.commonName, nodeId);
  assert.equal(info.organizationalUnit, 'swarm-worker');
  assert.equal(info.organization, security.clusterId);
  assert.equal(info.notBeforeMs, clock.now() - hourMs);
  assert.equal(info.notAfterMs, clock.now() + 90 * 24 * hourMs);
  const reply = await status(fixture, nodeId);
  assert.equal(reply.status?.state, IssuanceStatusState.ISSUED);
  assert.deepEqual(Buffer.from(reply.certificate?.csr ?? []), csr);
});

test('join: a manager, while the clock of the leader is ahead → its certificate is valid now', async () => {
  const fixture = await setUp();
  const { store, security, clock } = fixture;
  const nowMs = clock.now();
  clock.jump(72 * hourMs);
  const { nodeId } = await issue(fixture, security.joinTokens.manager);
  const pem = Buffer.from(store.view.node.get(nodeId)?.certificate?.certificate ?? []).toString();
  assert.ok(certificateInfo(pem).notBeforeMs <= nowMs);
});

test('join: manager token → a manager; wrong, rotated or malformed token → no node is created', async () => {
  const fixture = await setUp();
  const { store, security } = fixture;
  const { nodeId } = await issue(fixture, security.joinTokens.manager);
  assert.equal(store.view.node.get(nodeId)?.role, NodeRole.MANAGER);
  const [cluster] = store.view.cluster.all();
  assert.ok(cluster?.rootCa);
  const joinTokens = rotateJoinTokens(
    security.joinTokens,
    { worker: true, manager: true },
    seededRandom(5),
  );
  const rootCa = RootCA.create({ ...cluster.rootCa, joinTokens });
  await store.update((tx) => tx.update('cluster', { ...cluster, rootCa }));
  for (const old of [security.joinTokens.worker, security.joinTokens.manager]) {
    await assert.rejects(issue(fixture, old), {
      code: 'permission_denied',
      message: /tokens can be rotated/,
    });
  }
  await assert.rejects(issue(fixture, 'SWMTKN-1-abc'), { code: 'invalid_argument' });
  await assert.rejects(issue(fixture, ''), { code: 'invalid_argument' });
  assert.equal(store.view.node.size, 1);
});

test('join: a malformed request → invalid_argument, no node is created', async () => {
  const fixture = await setUp();
  const request = IssueNodeCertificateRequest.create({
    token: fixture.security.joinTokens.worker,
    csr: Buffer.from('nonsense'),
  });
  const context = { peer: anonymous, signal: new AbortController().signal };
  await assert.rejects(
    fixture.service.nodeCaHandlers.issueNodeCertificate?.(request, context) ?? Promise.resolve(),
    { code: 'invalid_argument' },
  );
  assert.equal(fixture.store.view.node.size, 0);
});

test('renewal: a worker requests another role → stays a worker', async () => {
  const fixture = await setUp();
  const { store, security } = fixture;
  const { nodeId } = await issue(fixture, security.joinTokens.worker);
  const before = store.view.node.get(nodeId)?.certificate?.certificate;
  // The role comes from the certificate, even if the request has a manager token.
  await issue(fixture, security.joinTokens.manager, nodePeer(nodeId));
  const node = store.view.node.get(nodeId);
  assert.notDeepEqual(node?.certificate?.certificate, before);
  assert.equal(node?.certificate?.role, NodeRole.WORKER);
  assert.equal(store.view.node.size, 1);
});

test('renewal: the node was promoted → a manager certificate with the name that joining nodes dial', async () => {
  const fixture = await setUp();
  const { store, security } = fixture;
  const { nodeId } = await issue(fixture, security.joinTokens.worker);
  const node = store.view.node.get(nodeId);
  assert.ok(node);
  await store.update((tx) => tx.update('node', { ...node, role: NodeRole.MANAGER }));
  await issue(fixture, '', nodePeer(nodeId));
  const renewed = store.view.node.get(nodeId)?.certificate;
  const pem = Buffer.from(renewed?.certificate ?? []).toString();
  assert.equal(certificateInfo(pem).organizationalUnit, 'swarm-manager');
});

test('renewal: an unknown or blocked node → permission_denied', async () => {
  const fixture = await setUp({
    blacklistedCertificates: { gone: BlacklistedCertificate.create() },
  });
  await fixture.store.update((tx) => tx.create('node', Node.create({ id: 'gone' })));
  for (const nodeId of ['gone', 'never-was']) {
    await assert.rejects(issue(fixture, '', nodePeer(nodeId)), {
      code: 'permission_denied',
      message: new RegExp(`node ${nodeId} was removed`),
    });
  }
});

test('expiry: less than an hour → an hour', async () => {
  const caConfig = CAConfig.create({ nodeCertExpiry: durationOfMs(60_000) });
  const fixture = await setUp({ spec: ClusterSpec.create({ caConfig }) });
  const { nodeId } = await issue(fixture, fixture.security.joinTokens.worker);
  const certificate = fixture.store.view.node.get(nodeId)?.certificate?.certificate;
  const info = certificateInfo(Buffer.from(certificate ?? []).toString());
  assert.equal(info.notAfterMs, fixture.clock.now() + hourMs);
});

test('issue: on a follower → unavailable, and names the leader', async () => {
  const fixture = await setUp({}, { leader: '10.0.0.1:2377' });
  const follower: Store = {
    ...fixture.store,
    view: fixture.store.view,
    update: () => Promise.reject(new ShoalError('unavailable', 'not the leader')),
  };
  const { clock } = fixture;
  for (const leader of ['10.0.0.1:2377', undefined]) {
    const service = new CaService({
      store: follower,
      clock,
      random: seededRandom(1),
      log: nullLogger,
      leaderAddress: () => leader,
    });
    await assert.rejects(issue({ ...fixture, service }, fixture.security.joinTokens.worker), {
      code: 'unavailable',
      details: leader === undefined ? {} : { leader },
    });
  }
});

test('unlock key: autolock off, then on → empty, then the key with its version', async () => {
  const { service, store, security } = await setUp();
  const context = { peer: anonymous, signal: new AbortController().signal };
  const ask = () => service.caHandlers.getUnlockKey?.(GetUnlockKeyRequest.create(), context);
  const before = await ask();
  assert.equal(before?.unlockKey.length, 0);
  const key = newUnlockKey(seededRandom(5));
  await store.update((tx) => {
    const cluster = tx.cluster.get(security.clusterId);
    assert.ok(cluster);
    tx.update('cluster', { ...cluster, unlockKeys: [key] });
  });
  const after = await ask();
  assert.deepEqual(after?.unlockKey, key.key);
  assert.ok((after?.version?.index ?? 0) > (before?.version?.index ?? 0));
});

test('issue: the root key is not in the cluster → failed_precondition', async () => {
  const base = await setUp();
  const rootCa = RootCA.create({ ...rootCaOf(base.security), caKey: new Uint8Array() });
  const fixture = await setUp({ rootCa });
  await assert.rejects(issue(fixture, base.security.joinTokens.worker), {
    code: 'failed_precondition',
    message: /an external CA keeps it/,
  });
});

test('unseen nodes: too many → joins are refused until the leader removes the old ones', async () => {
  const fixture = await setUp();
  const { store, clock } = fixture;
  await store.update((tx) => {
    for (let n = 0; n < unseenMax; n++) tx.create('node', Node.create({ id: `n${n}` }));
    const description = NodeDescription.create();
    tx.create('node', Node.create({ id: 'seen', description }));
  });
  const { worker } = fixture.security.joinTokens;
  await assert.rejects(issue(fixture, worker), {
    code: 'resource_exhausted',
    message: /1000 nodes have joined and never came up/,
  });
  const members = [{ nodeId: 'n7' }] as unknown as RaftStatus['members'];
  const raft = { status: () => ({ members }) as RaftStatus };
  const random = seededRandom(3);
  const loop = new UnseenNodes({ store, raft, clock, random, log: nullLogger });
  loop.start();
  await clock.advanceAsync(unseenMaxMs - 1);
  assert.equal(store.view.node.size, unseenMax + 1);
  await clock.advanceAsync(unseenMaxMs);
  await loop.stop();
  assert.deepEqual(
    store.view.node.all().map(({ id }) => id),
    ['n7', 'seen'],
  );
  await issue(fixture, worker);
});

test('status: the node appears while the request waits → answered at once', async () => {
  const fixture = await setUp();
  const waiting = status(fixture, 'late');
  await settle();
  const { certificate } = await sampleCertificate(fixture);
  await fixture.store.update((tx) => tx.create('node', Node.create({ id: 'late', certificate })));
  assert.equal((await waiting).status?.state, IssuanceStatusState.ISSUED);
});

test('status: no such node → not_found after the timeout', async () => {
  const fixture = await setUp();
  const waiting = assert.rejects(status(fixture, 'missing'), { code: 'not_found' });
  await fixture.clock.advanceAsync(4_000);
  await waiting;
  assert.equal(fixture.clock.pendingCount, 0);
});

async function sampleCertificate(fixture: Fixture): Promise<Node> {
  const { nodeId } = await issue(fixture, fixture.security.joinTokens.worker);
  const node = fixture.store.view.node.get(nodeId);
  assert.ok(node);
  return node;
}
