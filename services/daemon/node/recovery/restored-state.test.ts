import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { describe, test } from 'node:test';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { chainProblem } from '#lib/tls/verify';
import { newCluster } from '#manager/control/cluster-object';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { updatedRootCa } from '#manager/nodes/ca/rotation/next-root';
import { callerBy } from '#model/access/callers';
import { users } from '#model/access/users';
import { backupTargets } from '#model/backups/targets';
import { followedStacks } from '#model/git/followed';
import {
  BackupTarget,
  CAConfig,
  FollowedStack,
  GitStatusState,
  Node,
  NodeRole,
  Principal,
  Resource,
  RootCA,
  StoreSnapshot,
  Trust,
  User,
  UserCertificate,
  UserSpec,
} from '#proto/gen/swarm';
import { restoredState } from './restored-state.ts';

const random = seededRandom(1);
const nowMs = new FakeClock().now();
const security = createClusterSecurity(random, nowMs);
const cluster = newCluster({ id: security.clusterId, rootCa: rootCaOf(security) });

function stateOf(part: Partial<StoreSnapshot>): StoreSnapshot {
  return StoreSnapshot.create({ version: 77, ...part });
}

describe('state of a restored cluster', () => {
  test('users and rules → they stay, but no certificate and no earlier login works', () => {
    const spec = UserSpec.create({ name: 'ann', role: 'admin' });
    const saved = [
      User.create({ spec, certificates: [UserCertificate.create({ fingerprint: 'f' })] }),
      User.create({ spec, trust: Trust.create({ generation: 'before' }) }),
    ];
    const resources = saved.map((one, at) => users.resourceOf(`u${at}`, one));
    const { state: result } = restoredState(
      stateOf({ clusters: [cluster], resources }),
      'n',
      nowMs,
      random,
    );
    const [user, rule] = result.resources.map((one) => users.of(one));
    assert.deepEqual([user?.spec, user?.certificates], [spec, []]);
    assert.ok(rule?.trust);
    const login = (generation: string) => Principal.create({ subject: 'ann', generation });
    assert.match(String(callerBy(rule, login(rule.trust.generation))), /restored from a backup/);
    const updated = { ...rule, trust: { ...rule.trust, isSuspended: false } };
    assert.match(String(callerBy(updated, login('before'))), /has ended all its logins/);
  });

  test('any backup → the same cluster, and a new manager signed by its root', () => {
    const state = stateOf({ clusters: [cluster] });
    const { material, state: result } = restoredState(state, 'node-1', nowMs, random);
    const restored = result;
    assert.equal(restored.version, 77);
    assert.deepEqual(
      restored.clusters.map(({ id }) => id),
      [security.clusterId],
    );
    const [node, ...more] = restored.nodes;
    assert.deepEqual(more, []);
    assert.deepEqual([node?.id, node?.role], ['node-1', NodeRole.MANAGER]);
    assert.equal(node?.meta?.version?.index, 77);
    assert.equal(material.clusterId, security.clusterId);
    assert.equal(chainProblem(material.certPem, security.rootCaPem), undefined);
    assert.match(new X509Certificate(material.certPem).subject, /CN=node-1/);
  });

  test('a backup during a root rotation → nodes that trust either root accept the manager', () => {
    const unset = CAConfig.create();
    const requested = { ...unset, forceRotate: 1 };
    const rootCa = updatedRootCa(rootCaOf(security), unset, requested, nowMs, random);
    const state = stateOf({ clusters: [newCluster({ id: security.clusterId, rootCa })] });
    const { certPem, rootCaPem } = restoredState(state, 'node-1', nowMs, random).material;
    assert.equal(rootCaPem, security.rootCaPem);
    const next = Buffer.from(rootCa.rootRotation?.caCert ?? []).toString();
    assert.deepEqual(
      [chainProblem(certPem, rootCaPem), chainProblem(certPem, next)],
      [undefined, undefined],
    );
  });

  test('a backup with a target → the target gets a new lineage, and other resources stay', () => {
    const target = BackupTarget.create({ repositoryId: 'r1', lineage: 'earlier' });
    const payload = { type_url: '', value: BackupTarget.encode(target) };
    const resources = [backupTargets.kind, 'other'].map((kind) =>
      Resource.create({ kind, payload }),
    );
    const state = stateOf({ clusters: [cluster], resources });
    const { state: result } = restoredState(state, 'node-1', nowMs, random, [], 5_000);
    const restored = result.resources;
    const restoredStateTime = { seconds: 5, nanos: 0 };
    assert.deepEqual(
      restored.map((resource) => backupTargets.of(resource)),
      [{ ...target, lineage: 'node-1', formerLineages: ['earlier'], restoredStateTime }, target],
    );
  });

  test('a backup without a cluster → refused', () => {
    assert.throws(() => restoredState(stateOf({}), 'node-1', nowMs, random), {
      code: 'invalid_argument',
      message: /does not contain a cluster/,
    });
  });

  test('a root key at an external CA → refused', () => {
    const rootCa = RootCA.create({ ...rootCaOf(security), caKey: new Uint8Array(0) });
    const external = stateOf({ clusters: [newCluster({ id: 'c', rootCa })] });
    assert.throws(() => restoredState(external, 'node-1', nowMs, random), {
      code: 'failed_precondition',
    });
  });
});

test('restore on a machine in the gateway range → only the blocks that would hide it are given up', () => {
  const nodes = ['10.240.0.0/23', '10.240.2.0/23'].map((gatewaySubnet) =>
    Node.create({ id: gatewaySubnet, gatewaySubnet }),
  );
  const networks = ['10.0.0.0/8', '10.240.0.0/24'];
  const { state: result } = restoredState(
    stateOf({ clusters: [cluster], nodes }),
    'new',
    nowMs,
    random,
    networks,
  );
  const restored = result.nodes;
  assert.deepEqual(
    restored.map(({ gatewaySubnet }) => gatewaySubnet),
    ['', '10.240.2.0/23', ''],
  );
  assert.deepEqual(restored.at(-1)?.joinNetworks, networks);
});

test('restored cluster: a followed stack → paused', () => {
  const resources = [followedStacks.resourceOf('shop', FollowedStack.create({ stack: 'shop' }))];
  const { state: result } = restoredState(
    stateOf({ clusters: [cluster], resources }),
    'n',
    nowMs,
    random,
  );
  const restored = result.resources;
  assert.deepEqual(
    restored.map((one) => followedStacks.of(one).status?.state),
    [GitStatusState.PAUSED],
  );
});
