import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { certificateInfo, createRoot } from '#lib/tls/certificate';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { chainProblem, issuerOf, rootDigest } from '#lib/tls/verify';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { Store } from '#manager/state/store/types';
import { expectedTlsInfo, isSameIssuer, issuerInfo } from '#model/cluster/tls-info';
import {
  CAConfig,
  Certificate,
  Cluster,
  IssuanceStatus,
  IssuanceStatusState,
  Node,
  NodeDescription,
  NodeRole,
  NodeStatus,
  NodeStatusState,
  NodeTLSInfo,
  type RootCA,
} from '#proto/gen/swarm';
import { createClusterRoot, createClusterSecurity, rootCaOf } from '../cluster-security.ts';
import { signerOf, textOf } from '../cluster-signer.ts';
import { parseToken } from '../join-token.ts';
import { issueNodeCertificate } from '../node-certificate.ts';
import { finishRotation, updatedRootCa } from './next-root.ts';
import { absenceMaxMs, IssuerCheck, planRotation, renewalsPerRound } from './plan.ts';
import { RootRotation } from './root-rotation.ts';

const random = seededRandom(1);
const clock = new FakeClock();
const nowMs = clock.now();
const dayMs = 86_400_000;
const security = createClusterSecurity(random, nowMs);
const rootCa = rootCaOf(security);
const csr = createCsr(generateKey(), { commonName: 'n' });
const unset = CAConfig.create();

function after(authority: RootCA, requested: Partial<CAConfig>, stored = unset): RootCA {
  return updatedRootCa(authority, stored, CAConfig.create(requested), nowMs, random);
}

function provided(root: { certPem: string; keyPem: string }): Partial<CAConfig> {
  return { signingCaCert: Buffer.from(root.certPem), signingCaKey: Buffer.from(root.keyPem) };
}

function createClusterRootWith(keyPem: string) {
  const validity = { notBeforeMs: nowMs, notAfterMs: nowMs + 9_999 * dayMs };
  return createRoot(keyPem, { commonName: 'other' }, validity, random);
}

const rotating = after(rootCa, { forceRotate: 1 });

/** A node with a certificate from the current root, which the node has reported or not. */
function certified(authority: RootCA, id: string, isReported = true): Node {
  const cluster = Cluster.create({ id: 'c', rootCa: authority });
  const identity = { nodeId: id, role: NodeRole.WORKER, clusterId: 'c' };
  const signer = signerOf(cluster);
  const chainPem = issueNodeCertificate(identity, csr, signer, dayMs, nowMs, random);
  const issuer = must(issuerOf(chainPem, textOf(authority.caCert)), 'it is signed');
  const tlsInfo = NodeTLSInfo.create({ trustRoot: authority.caCert, ...issuerInfo(issuer) });
  return Node.create({
    id,
    certificate: Certificate.create({
      certificate: Buffer.from(chainPem),
      status: IssuanceStatus.create({ state: IssuanceStatusState.ISSUED }),
    }),
    description: isReported ? NodeDescription.create({ tlsInfo }) : undefined,
    status: NodeStatus.create({ state: NodeStatusState.READY }),
  });
}

describe('root rotation: next state of the root CA', () => {
  test('the clock of the leader is ahead → the new root is valid once it is set right', () => {
    const requested = CAConfig.create({ forceRotate: 1 });
    const { rootRotation } = updatedRootCa(rootCa, unset, requested, nowMs + 3 * dayMs, random);
    const { caCert, crossSignedCaCert } = must(rootRotation, 'a rotation is under way');
    for (const pem of [caCert, crossSignedCaCert]) {
      assert.ok(certificateInfo(textOf(pem)).notBeforeMs <= nowMs);
    }
  });

  test('forced rotation → a new root, cross-signed by the old one, which stays trusted', () => {
    const rotation = must(rotating.rootRotation, 'a rotation is under way');
    assert.equal(rotating.lastForcedRotation, 1);
    assert.deepEqual(rotating.caCert, rootCa.caCert);
    assert.deepEqual(rotating.joinTokens, rootCa.joinTokens);
    const chain = textOf(must(certified(rotating, 'n').certificate, 'issued').certificate);
    assert.equal(chainProblem(chain, textOf(rootCa.caCert)), undefined);
    assert.equal(chainProblem(chain, textOf(rotation.caCert)), undefined);
    assert.equal(after(rotating, { forceRotate: 1 }), rotating);
  });

  test('forced again → another root; the current root again → cancelled', () => {
    const again = after(rotating, { forceRotate: 2 });
    assert.notDeepEqual(again.rootRotation?.caCert, rotating.rootRotation?.caCert);
    const present = { certPem: security.rootCaPem, keyPem: security.rootKeyPem };
    const aborted = after(rotating, { ...provided(present), forceRotate: 1 });
    assert.equal(aborted.rootRotation, undefined);
    assert.deepEqual(aborted.caCert, rootCa.caCert);
  });

  test('a root from the user → becomes the next one; its certificate alone → no change', () => {
    const own = createClusterRoot(random, nowMs);
    const withText = { ...own, certPem: `# ours\n${own.certPem}` };
    const begun = after(rootCa, provided(withText));
    assert.equal(textOf(must(begun.rootRotation, 'begun').caCert), own.certPem);
    const signingCaCert = Buffer.from(withText.certPem);
    const stored = CAConfig.create({ signingCaCert });
    assert.equal(after(begun, { signingCaCert }, stored), begun);
    assert.throws(() => after(rootCa, { signingCaCert }), { code: 'unimplemented' });
  });

  test('an unusable root → refused with the reason', () => {
    const { certPem, keyPem } = createClusterRoot(random, nowMs);
    const leaf = textOf(must(certified(rootCa, 'n').certificate, 'issued').certificate);
    const refusals: readonly [{ certPem: string; keyPem: string }, RegExp][] = [
      [{ certPem: '', keyPem }, /no certificate in PEM form/],
      [{ certPem: 'nonsense', keyPem }, /no certificate in PEM form/],
      [{ certPem: certPem + certPem, keyPem }, /more than one certificate/],
      [{ certPem: leaf, keyPem }, /not the certificate of an authority/],
      [{ certPem, keyPem: generateKey() }, /the key belongs to another certificate/],
      [{ certPem, keyPem: 'nonsense' }, /not a private key/],
      [createClusterRoot(random, nowMs, 364 * dayMs), /in less than a year/],
      [createClusterRoot(random, nowMs + 2 * dayMs), /not valid yet/],
      [createClusterRootWith(security.rootKeyPem), /has the key of the present root/],
    ];
    for (const [root, message] of refusals) {
      assert.throws(() => after(rootCa, provided(root)), { code: 'invalid_argument', message });
    }
  });

  test('finish → only the new root remains, with new tokens', () => {
    const done = finishRotation(rotating, must(rotating.rootRotation, 'begun'), random);
    assert.equal(done.rootRotation, undefined);
    assert.deepEqual(done.caKey, rotating.rootRotation?.caKey);
    const { worker, manager } = must(done.joinTokens, 'a cluster has tokens');
    for (const token of [worker, manager]) {
      assert.equal(parseToken(token).rootDigest, rootDigest(done.caCert));
    }
    assert.notEqual(worker, manager);
    assert.equal(after(done, { forceRotate: 1 }), done);
  });
});

describe('root rotation: plan', () => {
  const rotation = must(rotating.rootRotation, 'a rotation is under way');
  const old = certified(rootCa, 'old');
  const renewed = certified(rotating, 'renewed');
  const unreported = certified(rotating, 'unreported', false);
  const awayMs = fc.constantFrom(0, absenceMaxMs - 1, absenceMaxMs);
  const node = fc.record({
    base: fc.constantFrom(old, renewed, unreported, certified(rootCa, 'silent', false)),
    isReady: fc.boolean(),
    awayMs,
  });

  test('any nodes → each is finished, waited for or absent; a ready node is never dropped', async () => {
    await fc.assert(
      fc.property(fc.array(node, { maxLength: 2 * renewalsPerRound }), (picked) => {
        const nodes = picked.map(({ base, isReady, awayMs: ms }, index) => {
          const updatedAt = { seconds: (nowMs - ms) / 1_000, nanos: 0 };
          const state = isReady ? NodeStatusState.READY : NodeStatusState.DOWN;
          const meta = { version: undefined, createdAt: undefined, updatedAt, createdVersion: 0 };
          return { ...base, id: `${base.id}-${index}`, meta, status: NodeStatus.create({ state }) };
        });
        const plan = planRotation(rotating, rotation, nodes, nowMs);
        const isBehind = (id: string): boolean => /^(old|silent)/.test(id);
        const open = [...plan.waiting, ...plan.absent].map(({ id }) => id).sort();
        assert.deepEqual(
          open,
          nodes
            .map(({ id }) => id)
            .filter(isBehind)
            .sort(),
        );
        assert.ok(plan.absent.every(({ status }) => status?.state === NodeStatusState.DOWN));
        assert.ok(plan.renew.length <= renewalsPerRound);
        assert.ok(plan.renew.every((each) => plan.waiting.includes(each)));
        assert.equal(plan.renew.length > 0, plan.waiting.length > 0);
      }),
      { numRuns: 30, seed: 1 },
    );
  });

  test('unreported certificates, many rounds → each certificate is checked once', () => {
    let checks = 0;
    const check = new IssuerCheck((...args) => {
      checks++;
      return chainProblem(...args);
    });
    const nodes = [certified(rootCa, 'behind', false), unreported];
    for (let round = 0; round < 5; round++) {
      // Other changes of the node keep the certificate.
      const status = NodeStatus.create({ state: NodeStatusState.READY, message: `${round}` });
      const touched = nodes.map((each) => ({ ...each, status }));
      const { waiting } = planRotation(rotating, rotation, touched, nowMs, check);
      assert.deepEqual(
        waiting.map(({ id }) => id),
        ['behind'],
      );
    }
    assert.equal(checks, nodes.length);
  });

  test('the node does not report its new certificate → waited for, then told again', () => {
    const meta = {
      version: undefined,
      createdAt: undefined,
      updatedAt: undefined,
      createdVersion: 0,
    };
    const at = (ms: number) => ({
      ...meta,
      updatedAt: { seconds: (nowMs - ms) / 1_000, nanos: 0 },
    });
    const { description } = old;
    const renewing = { ...renewed, description, meta: at(1_000) };
    const plan = planRotation(rotating, rotation, [renewing], nowMs);
    assert.deepEqual([plan.renew.length, plan.waiting.length], [0, 1]);
    const lost = { ...renewing, meta: at(60_000) };
    assert.equal(planRotation(rotating, rotation, [lost], nowMs).renew.length, 1);
  });
});

test('root rotation: the leader changes meanwhile → each node renews once, then the root is replaced', async () => {
  const store: Store = createTestStore(clock);
  const cluster = Cluster.create({ id: 'c', rootCa: rotating });
  await store.update((tx) => {
    tx.create('cluster', cluster);
    for (const id of ['a', 'b']) tx.create('node', certified(rootCa, id));
  });
  const authority = (): RootCA => must(store.view.cluster.get('c')?.rootCa, 'it has one');
  const lead = async (body: () => Promise<void>): Promise<void> => {
    const loop = new RootRotation({ store, clock, random, log: nullLogger });
    loop.start();
    await settle();
    await body();
    clock.advance(1_000);
    await settle();
    await loop.stop();
  };
  /** Renews the certificates of nodes that were told to. */
  const renew = async (id: string): Promise<void> => {
    const node = must(store.view.node.get(id), 'it is there');
    assert.equal(node.certificate?.status?.state, IssuanceStatusState.ROTATE);
    const { certificate, description } = certified(rotating, id);
    await store.update((tx) => tx.update('node', { ...node, certificate, description }));
  };
  await lead(() => renew('a'));
  assert.ok(authority().rootRotation);
  const { version } = store;
  await lead(async () => undefined);
  assert.equal(store.version, version, 'nothing is written while a node is waited for');
  await lead(() => renew('b'));
  assert.equal(authority().rootRotation, undefined);
  assert.deepEqual(authority().caCert, rotating.rootRotation?.caCert);
  const nodes = store.view.node.all();
  const reported = nodes.map(({ description }) => must(description?.tlsInfo, 'reported'));
  assert.ok(reported.every((info) => isSameIssuer(info, expectedTlsInfo(authority()))));
});

test('root rotation: the clock of a new leader is days ahead → it waits the whole time for a node', async () => {
  const store: Store = createTestStore(new FakeClock());
  const status = NodeStatus.create({ state: NodeStatusState.UNKNOWN });
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: 'c', rootCa: rotating }));
    tx.create('node', { ...certified(rootCa, 'a'), status });
  });
  const ahead = new FakeClock();
  ahead.advance(3 * dayMs);
  const loop = new RootRotation({ store, clock: ahead, random, log: nullLogger });
  loop.start();
  const isRotatingAfter = async (delayMs: number): Promise<boolean> => {
    ahead.advance(delayMs);
    await settle();
    return store.view.cluster.get('c')?.rootCa?.rootRotation !== undefined;
  };
  const seen = [await isRotatingAfter(0), await isRotatingAfter(1_000)];
  seen.push(await isRotatingAfter(absenceMaxMs - 2_000), await isRotatingAfter(3_000));
  await loop.stop();
  assert.deepEqual(seen, [true, true, true, false]);
});
