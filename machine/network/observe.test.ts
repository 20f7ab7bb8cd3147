import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ModelKernel } from './kernel/testing/model-kernel.ts';
import { listNamespaces, observeNode, parsePorts, withoutElements } from './observe.ts';

test('observe: the node → links, addresses, and routes of the main table', async () => {
  const kernel = new ModelKernel();
  await kernel.apply(undefined, [
    { kind: 'replace-address', device: 'lo', address: '127.0.0.1/8' },
    { kind: 'replace-route', destination: '::/0', via: 'fe80::1', device: 'lo' },
    { kind: 'replace-route', destination: '10.240.4.0/23', type: 'unreachable' },
    { kind: 'replace-route', destination: '10.240.4.2', device: 'lo', table: 7 },
  ]);
  assert.deepEqual(await observeNode(kernel), {
    links: new Map([['lo', { isUp: false }]]),
    addresses: new Set(['lo 127.0.0.1/8']),
    routes: [
      { destination: 'default', device: 'lo', via: 'fe80::1', isUnreachable: false },
      { destination: '10.240.4.0/23', device: undefined, via: undefined, isUnreachable: true },
    ],
  });
});

const table = `table ip shoal {
\tmap tcp_ports {
\t\ttype inet_service : ipv4_addr . inet_service
\t\telements = { 8080 : 10.0.0.1 . 80,
\t\t\t     8081 : 10.0.0.2 . 80 }
\t}

\tmap udp_ports {
\t\ttype inet_service : ipv4_addr . inet_service
\t}
}
`;

test('observe: table of the node → its published ports, and its rules without them', () => {
  assert.deepEqual(
    parsePorts(table).map(({ address, port }) => [address, port.protocol, port.publishedPort]),
    [
      ['10.0.0.1', 'tcp', 8080],
      ['10.0.0.2', 'tcp', 8081],
    ],
  );
  assert.ok(!withoutElements(table).includes('8080'), withoutElements(table));
  assert.equal(withoutElements(table), withoutElements(withoutElements(table)));
});

test('observe: ports on one address, IPv4 and IPv6 → with that address', () => {
  const bound = (type: string, elements: string): string =>
    `table x shoal {\n\tmap tcp_bound {\n\t\ttype ${type} . inet_service : ${type} . inet_service\n` +
    `\t\telements = { ${elements} }\n\t}\n}\n`;
  const port = { protocol: 'tcp', targetPort: 80 };
  assert.deepEqual(parsePorts(bound('ipv4_addr', '192.0.2.9 . 81 : 10.0.0.1 . 80')), [
    { address: '10.0.0.1', port: { ...port, publishedPort: 81, hostIp: '192.0.2.9' } },
  ]);
  assert.deepEqual(parsePorts(bound('ipv6_addr', '2001:db8::9 . 82 : fd73::a00:1 . 80')), [
    { address: 'fd73::a00:1', port: { ...port, publishedPort: 82, hostIp: '2001:db8::9' } },
  ]);
});

test('observe: no directory of namespaces → none; unreadable directory → unavailable', async () => {
  const file = fileURLToPath(import.meta.url);
  assert.deepEqual(await listNamespaces(`${file}-not-there`, 's-'), new Set());
  await assert.rejects(listNamespaces(file, 's-'), { code: 'unavailable', message: /ENOTDIR/ });
});
