import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { oldestLevel, ownLevel } from '#model/levels/table';
import { encryptionPlugin } from '#model/network/wireguard';
import {
  Annotations,
  ClusterSpec,
  EngineDescription,
  IPAMConfig,
  IPAMOptions,
  IssueNodeCertificateRequest,
  JoinRequest,
  Network,
  NetworkSpec,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
} from '#proto/gen/swarm';
import { checkEncryption } from './join-checks.ts';
import { anonymous, csr, type Fixture, issue, setUp } from './testing/ca.ts';

async function addNetwork({ store }: Fixture, name: string, subnet: string): Promise<void> {
  const ingress = name === 'ingress';
  const spec = NetworkSpec.create({ annotations: Annotations.create({ name }), ingress });
  const ipam = IPAMOptions.create({ configs: [IPAMConfig.create({ subnet })] });
  await store.update((tx) => tx.create('network', Network.create({ id: name, spec, ipam })));
}

async function swarmWith(init: Partial<NodeDescription>): Promise<Fixture> {
  const fixture = await setUp();
  const description = NodeDescription.create({ hostname: 'm1', level: ownLevel, ...init });
  const node = Node.create({ id: 'm1', description, gatewaySubnet: '10.240.0.0/23' });
  await fixture.store.update((tx) => tx.create('node', node));
  return fixture;
}

/** Joins as this version does. */
function join(
  { service, security }: Fixture,
  hostNetworks: string[],
  role: 'worker' | 'manager' = 'worker',
  abilities: Partial<JoinRequest> = { addr: '', level: ownLevel },
) {
  const request = IssueNodeCertificateRequest.create({
    ...{ csr, token: security.joinTokens[role], hostNetworks },
    abilities: JoinRequest.create(abilities),
  });
  const context = { peer: anonymous, signal: new AbortController().signal };
  return must(service.nodeCaHandlers.issueNodeCertificate, 'it is served')(request, context);
}

test('join: a version that is too old → refused, and no node is stored; a Docker Engine → joined', async () => {
  const fixture = await setUp();
  for (const role of ['worker', 'manager'] as const) {
    await assert.rejects(join(fixture, [], role, { level: 0 }), /before 0.7.0.*Install/);
  }
  assert.equal(fixture.store.view.node.size, 0);
  await join(fixture, [], 'manager', { level: oldestLevel });
  await issue(fixture, fixture.security.joinTokens.worker);
});

test('join: the machine uses addresses of a block → refused with another range; beside it → joined', async () => {
  const fixture = await swarmWith({ level: ownLevel });
  await assert.rejects(
    join(fixture, ['10.240.1.7/32']),
    /block of node m1.* --gateway-range 10.224.0.0\/12"/,
  );
  assert.equal(fixture.store.view.node.size, 1);
  const { nodeId, warnings } = await join(fixture, ['10.240.2.0/24']);
  assert.deepEqual(
    [fixture.store.view.node.get(nodeId)?.joinNetworks, warnings],
    [['10.240.2.0/24'], []],
  );
});

test('join: the machine routes all of 10/8 → joined, with a warning for the range and each overlay', async () => {
  const fixture = await swarmWith({});
  await addNetwork(fixture, 'web', '10.1.0.0/24');
  const { warnings } = await join(fixture, ['10.0.0.0/8']);
  assert.match(warnings.join('\n'), /^this machine .* the gateway range.*\n.* of network web.*$/);
});

test('join: malformed or too many networks → refused', async () => {
  const fixture = await setUp();
  for (const networks of [['eth0'], ['fd00::/64'], Array(101).fill('10.0.0.0/24')])
    await assert.rejects(join(fixture, networks), { code: 'invalid_argument' });
});

const [publicAddress, privateAddress] = ['203.0.113.1', '192.168.0.1'];
const current = { addr: '', level: ownLevel };

/** A swarm that encrypts, with a node `m1` at this address. */
async function swarmAt(addr: string, init: Partial<NodeDescription> = {}, isDown = false) {
  const fixture = await setUp({ encryptsPublicTraffic: true });
  const engine = EngineDescription.create({ plugins: [encryptionPlugin] });
  const description = NodeDescription.create({ hostname: 'm1', level: ownLevel, engine, ...init });
  const state = isDown ? NodeStatusState.DOWN : NodeStatusState.READY;
  const node = Node.create({ id: 'm1', description, status: NodeStatus.create({ addr, state }) });
  await fixture.store.update((tx) => tx.create('node', node));
  return fixture;
}

async function viewWith(...args: Parameters<typeof swarmAt>) {
  return (await swarmAt(...args)).store.view;
}

test('encryption: either end is public → required of all but a Docker Engine', async () => {
  for (const own of [publicAddress, privateAddress]) {
    for (const other of [publicAddress, privateAddress]) {
      const view = await viewWith(other);
      const isPublic = [own, other].includes(publicAddress);
      assert.equal(checkEncryption(view, own, current), isPublic);
      assert.equal(checkEncryption(view, own, undefined), false);
    }
  }
});

test('encryption: a peer cannot encrypt → refused with its name, unless it is down', async () => {
  const lacking = { engine: EngineDescription.create() };
  const view = await viewWith(privateAddress, lacking);
  const refusal = /node m1 has no WireGuard.*--public-traffic clear/;
  assert.throws(() => checkEncryption(view, publicAddress, current), refusal);
  assert.ok(checkEncryption(await viewWith(privateAddress, lacking, true), publicAddress, current));
});

test('encryption: the only other node is a Docker Engine, or text is clear → not required', async () => {
  const engine = await viewWith(publicAddress, { level: 0, engine: EngineDescription.create() });
  assert.equal(checkEncryption(engine, publicAddress, current), false);
  const { store } = await swarmAt(publicAddress);
  await store.update((tx) => {
    const cluster = must(tx.cluster.all()[0], 'it was created');
    const annotations = Annotations.create({ labels: { 'shoal.public-traffic': 'clear' } });
    tx.update('cluster', { ...cluster, spec: ClusterSpec.create({ annotations }) });
  });
  assert.equal(checkEncryption(store.view, publicAddress, current), false);
});

test("encryption: a join → judged by the named data path, or else by the caller's address", async () => {
  for (const [address, dataPathAddr, isRequired] of [
    [publicAddress, '', true],
    [privateAddress, '', false],
    [privateAddress, publicAddress, true],
    [publicAddress, privateAddress, false],
  ] as const) {
    const { service, security } = await swarmAt(privateAddress);
    const request = { csr, token: security.joinTokens.worker, abilities: current, dataPathAddr };
    const answer = await service.nodeCaHandlers.issueNodeCertificate?.(
      IssueNodeCertificateRequest.create(request),
      { peer: { ...anonymous, address }, signal: new AbortController().signal },
    );
    assert.equal(answer?.mustEncrypt, isRequired, `from ${address}, with "${dataPathAddr}"`);
  }
});
