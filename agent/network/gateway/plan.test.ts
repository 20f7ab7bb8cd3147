import assert from 'node:assert/strict';
import { test } from 'node:test';
import { translateLines } from '../netlink/ip-lines.ts';
import { comparePart, type Part } from '../sandbox/part.ts';
import { emptyState, type SandboxState } from '../sandbox/state.ts';
import { renderSteps as render } from '../sandbox/testing/render-steps.ts';
import type { DesiredGateway, NetworkStep } from '../types.ts';
import { containerPart, endpointPart, nodePart, sandboxPart } from './desired.ts';
import {
  compareContainer,
  type ObservedGateway,
  planAttach,
  planDetach,
  planRemoval,
  planSandbox,
  wholeEndpoint,
} from './plan.ts';
import { both, desired, desired6, endpoint, settings, twin } from './testing/gateway.ts';

const stateOf = (part: Part): SandboxState => ({ ...emptyState, ...part });
const bare: ObservedGateway = { namespaces: new Set(), host: emptyState, sandbox: undefined };
const whole: ObservedGateway = {
  namespaces: new Set(['shoal-gw']),
  host: stateOf(nodePart(desired)),
  sandbox: stateOf(sandboxPart(desired, settings)),
};

test('plan: new node with IPv6 → sandbox, uplink, addresses, routes and settings', () => {
  assert.equal(
    render(planSandbox(desired6, bare, settings)),
    `[node] ip
netns add shoal-gw
[shoal-gw] sh
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter
echo 1 >/proc/sys/net/ipv4/conf/default/rp_filter
echo 0 >/proc/sys/net/ipv4/conf/all/send_redirects
echo 0 >/proc/sys/net/ipv4/conf/default/send_redirects
echo 0 >/proc/sys/net/ipv4/icmp_ratelimit
echo 0 >/proc/sys/net/ipv4/icmp_ratemask
echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
echo 0 >/proc/sys/net/ipv6/icmp/ratelimit
[node] ip
link add name up0 mtu 1500 type veth peer name upl mtu 1500 netns shoal-gw
[shoal-gw] ip
link set lo up
link set upl up
address replace 169.254.200.2/30 dev upl
address replace 169.254.1.1/32 dev lo
address replace fd73:686f:616c::a9fe:c802/126 dev upl nodad
route replace default via 169.254.200.1 dev upl
route replace ::/0 via fd73:686f:616c::a9fe:c801 dev upl
route replace unreachable 10.240.4.0/23
route replace unreachable fd73:686f:616c::af0:400/119
[node] ip
link set up0 up
address replace 169.254.200.1/30 dev up0
address replace fd73:686f:616c::a9fe:c801/126 dev up0 nodad
route replace 10.240.4.0/23 via 169.254.200.2 dev up0
route replace fd73:686f:616c::af0:400/119 via fd73:686f:616c::a9fe:c802 dev up0
route replace local ::1 dev up0 table local
[node] sh
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 1 >/proc/sys/net/ipv4/conf/up0/route_localnet
echo 0 >/proc/sys/net/ipv4/conf/up0/rp_filter
[node] forward IPv6`,
  );
});

test('plan: new container → namespace, link and routes in three steps', () => {
  const peer = 'peer name eth0 mtu 1500 address 02:67:0a:f0:04:07 netns shoal-c-0123456789ab';
  assert.equal(
    render(planAttach(endpoint, settings)),
    `[node] ip
netns add shoal-c-0123456789ab
[shoal-gw] ip
link add v-0123456789ab mtu 1500 type veth ${peer}
link set v-0123456789ab up
address replace 169.254.1.1/32 dev v-0123456789ab
neighbour replace 10.240.4.7 dev v-0123456789ab lladdr 02:67:0a:f0:04:07 nud permanent
route replace 10.240.4.7 dev v-0123456789ab
[shoal-c-0123456789ab] ip
link set lo up
link set eth0 up
address replace 10.240.4.7/32 dev eth0
route replace 169.254.1.1 dev eth0
route replace default via 169.254.1.1 dev eth0`,
  );
});

test('plan: existing link → only lines that can be repeated', () => {
  const text = render(planAttach(endpoint, settings, { hasNamespace: true, hasLink: true }));
  assert.ok(!text.includes('link add'), text);
  assert.ok(!text.includes('netns add'), text);
  assert.ok(text.includes('route replace 10.240.4.7 '), text);
});

test('plan: namespace of a running container lost its name → gets it back', () => {
  const running = { ...endpoint, pid: 4711 };
  const steps = planAttach(running, settings, { hasNamespace: false, hasLink: true });
  assert.ok(render(steps).startsWith('[node] ip\nnetns attach shoal-c-0123456789ab 4711\n'));
});

test('plan: detach → deletes link, namespace, then conntrack entries', () => {
  const steps = planDetach('0123456789ab', { v4: '10.240.4.7' }, settings, {
    hasNamespace: true,
    hasLink: true,
  });
  assert.equal(
    render(steps),
    `[shoal-gw] ip
link delete v-0123456789ab
[node] ip
netns delete shoal-c-0123456789ab
[node] forget 10.240.4.7`,
  );
});

test('plan: new address block → routes to addresses in use stay, the old block’s route goes', () => {
  const moved: DesiredGateway = { ...desired, block: '10.240.8.0/23' };
  const text = render(planSandbox(moved, whole, settings));
  assert.ok(text.includes('route replace 10.240.8.0/23 via 169.254.200.2'), text);
  assert.ok(text.includes('route replace 10.240.4.7 via 169.254.200.2'), text);
  assert.ok(text.includes('route delete 10.240.4.0/23'), text);
});

test('plan: block for standalone containers → routed with and without the managers’ block', () => {
  const localBlock = '172.17.0.0/16';
  const local = { ...endpoint, address: { v4: '172.17.3.4' } };
  for (const block of [undefined, desired.block]) {
    const text = render(
      planSandbox({ ...desired, block, localBlock, endpoints: [local] }, whole, settings),
    );
    assert.ok(text.includes('route replace 172.17.0.0/16 via 169.254.200.2'), text);
    assert.ok(text.includes('route replace unreachable 172.17.0.0/16'), text);
    assert.ok(!text.includes('172.17.3.4'), 'its address needs no route of its own on the node');
  }
});

test('plan: one end of the uplink missing → deletes the other before creating it', () => {
  const half = { ...whole, sandbox: emptyState };
  const text = render(planSandbox(desired, half, settings));
  assert.match(text, /link delete up0\n.*link add name up0.*route replace \S+ via \S+ dev up0/s);
});

test('removal: sandbox and uplink exist → deleted; nothing exists → only rules deleted', () => {
  const { host } = whole;
  const rules = (...families: readonly string[]): NetworkStep => ({
    kind: 'nft',
    namespace: undefined,
    text: families.map((each) => `table ${each} shoal\ndelete table ${each} shoal\n`).join(''),
  });
  const namespaces = new Set(['shoal-gw']);
  assert.deepEqual(planRemoval({ hasIpv6: true }, settings, { namespaces, host }), [
    rules('ip', 'ip6'),
    { kind: 'ip', namespace: undefined, lines: ['link delete up0'] },
    { kind: 'ip', namespace: undefined, lines: ['netns delete shoal-gw'] },
  ]);
  const nothing = { namespaces: new Set<string>(), host: { ...host, links: new Map() } };
  assert.deepEqual(planRemoval({ hasIpv6: false }, settings, nothing), [rules('ip')]);
});

test('plan: everything exists, with another MTU → no steps', () => {
  const narrow = { ...settings, mtuBytes: 1400 };
  assert.deepEqual(planSandbox(desired, whole, narrow), []);
  const observed = stateOf(endpointPart(both, settings));
  assert.deepEqual(comparePart(endpointPart(both, narrow), observed).steps, []);
});

test('plan: node without IPv6 → nothing of IPv6', () => {
  assert.doesNotMatch(render(planSandbox(desired, bare, settings)), /ipv6|::/i);
});

test('plan: no address block known yet → routes stay', () => {
  assert.deepEqual(
    planSandbox({ ...desired, block: undefined, endpoints: [] }, whole, settings),
    [],
  );
});

test('plan: container lacks its IPv6 address → restored, unless it has disabled IPv6', () => {
  const off = stateOf(containerPart(endpoint, settings));
  const on = { ...off, addresses: new Set([...off.addresses, 'lo ::1/128']) };
  assert.deepEqual(compareContainer(both, settings, off).faults, []);
  assert.deepEqual(compareContainer(both, settings, on).faults, [
    `missing address eth0 ${twin}/128`,
    'missing route ::/0 via fe80::1 dev eth0 onlink',
  ]);
});

test('plan: attach, take over and detach → no line needs the program ip', () => {
  const lines = [
    ...planAttach(both, settings),
    ...planAttach(both, settings, wholeEndpoint),
    ...planDetach('0123456789ab', both.address, settings, wholeEndpoint),
  ].flatMap((step) => (step.kind === 'ip' ? step.lines : []));
  assert.deepEqual(lines.slice(translateLines(lines, '/ns').length), []);
});
