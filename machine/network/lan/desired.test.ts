import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Part } from '../sandbox/desired.ts';
import type { ObservedState } from '../sandbox/observe.ts';
import { describePart, planPart, planRemoval } from '../sandbox/plan.ts';
import { emptyState, indexAddresses, indexRoutes, indexRules } from '../sandbox/state.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import { type LanContainer, type LanLink, lanPart, lanRemoval } from './desired.ts';

const namespace = 'shoal-c-c0ffeec0ffee';

function link(device: string, init: Partial<LanLink> = {}): LanLink {
  return {
    networkId: `id-${device}`,
    networkName: `name-${device}`,
    device,
    parent: 'eno1',
    mode: 'bridge',
    mtuBytes: undefined,
    addresses: ['192.168.7.9/24'],
    gateways: ['192.168.7.1'],
    ...init,
  };
}

function container(...links: readonly LanLink[]): LanContainer {
  const address = { v4: '10.240.4.2' };
  return { gatewayDevice: 'eth0', containerId: 'c0ffee'.repeat(10), namespace, address, links };
}

const privateLink = 'address 02:67:c0:a8:07:09 type macvlan mode private';

const nothing: ObservedState = {
  ...emptyState,
  hasIpv6: true,
};

const toGateway = { via: '169.254.1.1', device: 'eth0', isOnlink: true };
const toRouter = { via: '192.168.7.1', device: 'eth1', isOnlink: true };
const addressesOf = (...list: readonly string[]): ObservedState['addresses'] =>
  indexAddresses(list.map((address) => ({ device: 'eth1', address })));

const whole: ObservedState = {
  ...emptyState,
  links: new Map([
    ['eth1', { macvlan: { mode: 'bridge' }, mtu: 1500, hardware: '02:67:c0:a8:07:09', isUp: true }],
  ]),
  addresses: addressesOf('192.168.7.9/24', '192.168.7.77/24'),
  routes: indexRoutes([
    { destination: 'default', ...toGateway },
    { destination: '0.0.0.0/1', ...toRouter },
    { destination: '128.0.0.0/1', ...toRouter },
    { destination: '169.254.200.1', ...toGateway },
    { destination: 'default', table: 7600, ...toGateway },
  ]),
  rules: indexRules([{ family: 4, source: '10.240.4.2', table: 7600, priority: 7600 }]),
  hasIpv6: true,
};

function partsOf(wanted: LanContainer, observed: ObservedState): Part[] {
  return wanted.links.flatMap((each) => lanPart(wanted, each).adapt?.(observed) ?? []);
}

function stepsOf(wanted: LanContainer, observed: ObservedState): string {
  return renderSteps(partsOf(wanted, observed).flatMap((part) => planPart(part, observed).steps));
}

function differencesOf(wanted: LanContainer, observed: ObservedState): string[] {
  return partsOf(wanted, observed).flatMap((part) => describePart(part, observed));
}

describe('LAN plan', () => {
  test('new container → link, address, default routes, routes for answers', () => {
    assert.equal(
      stepsOf(container(link('eth1')), nothing),
      `[node]
link add link eno1 name eth1 netns ${namespace} address 02:67:c0:a8:07:09 type macvlan mode bridge
[${namespace}]
sysctl net.ipv4.conf.eth1.arp_notify=1
sysctl net.ipv6.conf.eth1.disable_ipv6=1
address replace 192.168.7.9/24 dev eth1
link set eth1 up
route replace 0.0.0.0/1 via 192.168.7.1 dev eth1 onlink
route replace 128.0.0.0/1 via 192.168.7.1 dev eth1 onlink
route replace 169.254.200.1 via 169.254.1.1 dev eth0 onlink
route replace default via 169.254.1.1 dev eth0 onlink table 7600
rule add from 10.240.4.2 lookup 7600 pref 7600`,
    );
  });

  test('IPv6, MTU and mode private → second routes and rules for IPv6', () => {
    const wanted = container(
      link('eth2', {
        mode: 'private',
        mtuBytes: 9000,
        addresses: ['192.168.7.9/24', '2001:db8:7::9/64'],
        gateways: ['192.168.7.1', '2001:DB8:7:0::1'],
      }),
    );
    assert.equal(
      stepsOf({ ...wanted, address: { v4: '10.240.4.2', v6: 'fd73::2' } }, nothing),
      `[node]
link add link eno1 name eth2 netns ${namespace} mtu 9000 ${privateLink}
[${namespace}]
sysctl net.ipv4.conf.eth2.arp_notify=1
sysctl net.ipv6.conf.eth2.accept_ra=0
sysctl net.ipv6.conf.eth2.ndisc_notify=1
address replace 192.168.7.9/24 dev eth2
address replace 2001:db8:7::9/64 dev eth2 nodad
link set eth2 up
route replace 0.0.0.0/1 via 192.168.7.1 dev eth2 onlink
route replace 128.0.0.0/1 via 192.168.7.1 dev eth2 onlink
route replace 169.254.200.1 via 169.254.1.1 dev eth0 onlink
route replace ::/1 via 2001:db8:7::1 dev eth2 onlink
route replace 8000::/1 via 2001:db8:7::1 dev eth2 onlink
route replace default via 169.254.1.1 dev eth0 onlink table 7600
route replace ::/0 via fe80::1 dev eth0 onlink table 7600
rule add from 10.240.4.2 lookup 7600 pref 7600
-6 rule add from fd73::2 lookup 7600 pref 7600`,
    );
  });

  test('internal LAN → no default routes; answers to published ports still return', () => {
    const steps = stepsOf(container(link('eth1', { gateways: [] })), nothing);
    assert.ok(!steps.includes('/1 '), steps);
    assert.ok(!steps.includes('169.254.200.1'), steps);
    assert.match(steps, /default via 169\.254\.1\.1 dev eth0 onlink table 7600/);
    assert.match(steps, /rule add from 10\.240\.4\.2/);
  });

  test('several LANs → default routes through the first with a router, per family', () => {
    const routes = stepsOf(
      container(
        link('eth1', { addresses: ['10.1.0.9/24'], gateways: [] }),
        link('eth2'),
        link('eth3', {
          addresses: ['10.3.0.9/24', 'fd03::9/64'],
          gateways: ['10.3.0.1', 'fd03::1'],
        }),
      ),
      nothing,
    );
    const ways = [...routes.matchAll(/route replace (\S+\/1) via (\S+) dev (\S+)/g)];
    assert.deepEqual(
      ways.map(([, ...parts]) => parts.join(' ')),
      [
        '0.0.0.0/1 192.168.7.1 eth2',
        '128.0.0.0/1 192.168.7.1 eth2',
        '::/1 fd03::1 eth3',
        '8000::/1 fd03::1 eth3',
      ],
    );
  });

  test('namespace without IPv6 → no IPv6 settings', () => {
    assert.ok(!stepsOf(container(link('eth1')), { ...nothing, hasIpv6: false }).includes('ipv6'));
  });

  test('everything exists, and additions of the user → no steps, no differences', () => {
    assert.equal(stepsOf(container(link('eth1')), whole), '');
    assert.deepEqual(differencesOf(container(link('eth1')), whole), []);
  });

  test('one part missing or wrong → reported and repaired alone', () => {
    const cases: readonly [Partial<ObservedState>, string, string][] = [
      [
        { addresses: addressesOf('192.168.7.77/24') },
        'missing address eth1 192.168.7.9/24',
        'address replace 192.168.7.9/24 dev eth1',
      ],
      [
        {
          routes: indexRoutes([
            ...whole.routes.values(),
            { destination: '0.0.0.0/1', via: '192.168.7.2', device: 'eth1' },
          ]),
        },
        'wrong route 0.0.0.0/1 via 192.168.7.2 dev eth1 instead of via 192.168.7.1 dev eth1 onlink',
        'route replace 0.0.0.0/1 via 192.168.7.1 dev eth1 onlink',
      ],
      [
        { routes: new Map([...whole.routes].filter(([key]) => key !== '128.0.0.0/1')) },
        'missing route 128.0.0.0/1 via 192.168.7.1 dev eth1 onlink',
        'route replace 128.0.0.0/1 via 192.168.7.1 dev eth1 onlink',
      ],
      [
        { rules: new Map() },
        'missing rule from 10.240.4.2 lookup 7600 pref 7600',
        'rule add from 10.240.4.2 lookup 7600 pref 7600',
      ],
    ];
    for (const [init, difference, line] of cases) {
      const observed = { ...whole, ...init };
      assert.deepEqual(differencesOf(container(link('eth1')), observed), [difference]);
      assert.equal(stepsOf(container(link('eth1')), observed), `[${namespace}]\n${line}`);
    }
  });

  test('link with wrong settings → changed in place', () => {
    const found = {
      macvlan: { mode: 'vepa' },
      mtu: 1400,
      hardware: '02:00:00:00:00:01',
      isUp: true,
    };
    const observed = { ...whole, links: new Map([['eth1', found]]) };
    assert.equal(
      stepsOf(container(link('eth1', { mtuBytes: 1500 })), observed),
      `[${namespace}]
link set eth1 type macvlan mode bridge
link set eth1 address 02:67:c0:a8:07:09
link set eth1 mtu 1500`,
    );
    assert.equal(differencesOf(container(link('eth1', { mtuBytes: 1500 })), observed).length, 3);
  });

  test('link missing or down → one report; its address and routes are restored', () => {
    const links = new Map<string, never>();
    const routes = new Map([...whole.routes].filter(([, { device }]) => device !== 'eth1'));
    const gone = { ...whole, links, routes, addresses: addressesOf() };
    assert.deepEqual(differencesOf(container(link('eth1')), gone), ['missing link eth1']);
    assert.match(stepsOf(container(link('eth1')), gone), /route replace 128\.0\.0\.0\/1/);
    const found = {
      macvlan: { mode: 'bridge' },
      mtu: 1500,
      hardware: '02:67:c0:a8:07:09',
      isUp: false,
    };
    const down = { ...whole, links: new Map([['eth1', found]]) };
    assert.deepEqual(differencesOf(container(link('eth1')), down), ['link eth1 is down']);
  });

  test('removal → deletes all macvlan links', () => {
    assert.equal(
      renderSteps(planRemoval(lanRemoval(namespace), whole)),
      `[${namespace}]\nlink delete eth1`,
    );
    assert.deepEqual(planRemoval(lanRemoval(namespace), nothing), []);
  });
});
