import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { NetworkExecutor } from '../executor.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { ModelNamespace } from '../kernel/testing/model-namespace.ts';
import type { LanContainer, LanLink } from './desired.ts';
import { ContainerLans } from './lans.ts';

const containerId = 'c0ffee'.repeat(10);
const namespace = 'test-c-c0ffeec0ffee';

function link(init: Partial<LanLink> = {}): LanLink {
  return {
    networkId: 'lan-id',
    networkName: 'lan',
    device: 'eth1',
    parent: 'eno1',
    mode: 'bridge',
    mtuBytes: undefined,
    addresses: ['192.168.7.9/24'],
    gateways: ['192.168.7.1'],
    ...init,
  };
}

function container(init: Partial<LanLink> = {}): LanContainer {
  return {
    containerId,
    namespace,
    address: { v4: '10.240.4.2' },
    gatewayDevice: 'eth0',
    links: [link(init)],
  };
}

function bench() {
  const kernel = new ModelKernel();
  const [node, inside] = [kernel.namespace(undefined), new ModelNamespace()];
  kernel.namespaces.set(namespace, inside);
  inside.addLink({ name: 'eth0' });
  const setParent = (isUp: boolean): void => {
    node.state = { ...node.state, links: new Map([['eno1', { mtu: 1500, isUp }]]) };
  };
  setParent(true);
  const lanLinks = (): string[] => [...inside.state.links.keys()].filter((name) => name !== 'eth0');
  const fake = { kernel, node, inside, setParent, lanLinks };
  /** A restarted agent, which has no state. */
  const start = (): ContainerLans => {
    const executor = new NetworkExecutor({ kernel });
    const deps = { kernel, executor, log: nullLogger, nodeName: () => 'w1' };
    return new ContainerLans({ namespacePrefix: 'test-' }, deps);
  };
  return { fake, start, lans: start() };
}

function isRefusal(message: string): (error: unknown) => boolean {
  return (error) => {
    assert.ok(isShoalError(error, 'failed_precondition'), String(error));
    assert.equal(error.message, message);
    return true;
  };
}

describe('LANs of containers', () => {
  test('attached again, also after a restart → no change in the kernel', async () => {
    const { fake, start, lans } = bench();
    await lans.attach(container());
    assert.deepEqual(fake.lanLinks(), ['eth1']);
    assert.equal(fake.inside.state.links.get('eth1')?.isUp, true);
    const before = fake.kernel.applied.length;
    await lans.attach(container());
    await start().attach(container());
    assert.equal(fake.kernel.applied.length, before);
    assert.equal((await lans.verify()).get('lan-id'), '');
    assert.equal(fake.kernel.applied.length, before);
  });

  test('link and rule removed → reported once and restored', async () => {
    const { fake, lans } = bench();
    await lans.attach(container());
    fake.inside.apply({ kind: 'delete-link', name: 'eth1' });
    fake.inside.state = { ...fake.inside.state, rules: new Map() };
    const found = await lans.verify();
    assert.equal(
      found.get('lan-id'),
      'repaired: container c0ffeec0ffee: missing link eth1\n' +
        'repaired: container c0ffeec0ffee: missing rule from 10.240.4.2 lookup 7600 pref 7600',
    );
    assert.equal(fake.inside.state.routes.get('0.0.0.0/1')?.via, '192.168.7.1');
    assert.equal((await lans.verify()).get('lan-id'), '');
  });

  test('invalid for this node → error with network, node and reason; nothing created', async () => {
    const { fake, lans } = bench();
    const start = 'network lan cannot be used on node w1: ';
    const cases: readonly [Partial<LanLink>, string][] = [
      [
        { parent: 'eth9' },
        'its parent, the interface eth9, does not exist; create it, or keep the service away ' +
          'from this node with a constraint',
      ],
      [
        { mtuBytes: 9000 },
        'MTU 9000 is more than the 1500 of eno1; raise the MTU of the interface, or create the ' +
          'network again with 1500 at most',
      ],
      [
        { mode: 'passthru' },
        'parent "eno1" and mode "passthru" are not valid for a macvlan link; ' +
          'create the network again with --opt parent=…',
      ],
      [
        { parent: '' },
        'parent "" and mode "bridge" are not valid for a macvlan link; ' +
          'create the network again with --opt parent=…',
      ],
    ];
    for (const [init, message] of cases) {
      await assert.rejects(lans.attach(container(init)), isRefusal(start + message));
    }
    assert.deepEqual(fake.kernel.applied, []);
    assert.equal((await lans.verify()).size, 0, 'refused containers are not checked');
  });

  test('no namespace → unavailable', async () => {
    const { fake, lans } = bench();
    fake.kernel.namespaces.delete(namespace);
    await assert.rejects(lans.attach(container()), (error) => isShoalError(error, 'unavailable'));
  });

  test('parent down or removed → reported, with the reason why repair fails', async () => {
    const { fake, lans } = bench();
    await lans.attach(container());
    fake.setParent(false);
    assert.equal(
      (await lans.verify()).get('lan-id'),
      'the parent, the interface eno1 of this node, is down',
    );
    fake.node.apply({ kind: 'delete-link', name: 'eno1' });
    fake.inside.apply({ kind: 'delete-link', name: 'eth1' });
    const faults = (await lans.verify()).get('lan-id') ?? '';
    assert.match(faults, /missing link eth1\n.*its parent, the interface eno1, does not exist/);
    fake.setParent(true);
    await lans.verify();
    assert.equal((await lans.verify()).get('lan-id'), '');
  });

  test('detached → link removed; again, without a namespace or after a restart → harmless', async () => {
    const { fake, start, lans } = bench();
    await lans.attach(container());
    await start().detach(containerId);
    assert.equal(fake.lanLinks().length, 0);
    const before = fake.kernel.applied.length;
    await lans.detach(containerId);
    fake.kernel.namespaces.delete(namespace);
    await lans.detach(containerId);
    assert.equal(fake.kernel.applied.length, before);
    assert.equal((await lans.verify()).size, 0);
  });

  test('detached while attaching → nothing left', async () => {
    const { fake, lans } = bench();
    await Promise.all([lans.attach(container()), lans.detach(containerId)]);
    assert.equal(fake.lanLinks().length, 0);
  });

  test('retain → removes links of other containers, keeps attached ones', async () => {
    const { fake, start, lans } = bench();
    await lans.attach(container());
    await lans.retain([]);
    await start().retain([containerId]);
    assert.equal(fake.lanLinks().length, 1);
    await start().retain([]);
    assert.equal(fake.lanLinks().length, 0);
  });
});
