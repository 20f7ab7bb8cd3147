import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseNftRuleset } from '../firewall/parse-nft.ts';
import { arrivalsOf, judgePorts } from './port-watch.ts';

const own = [
  { device: 'docker0', address: '172.17.0.1/16' },
  { device: 'eth0', address: '192.0.2.10/24' },
  { device: 'eth1', address: '10.0.0.10/24' },
];

/** The firewall of the install guide, with `rule` for the edge. Returns closed and restricted ports. */
function portsWith(rule: string, isOnLan = true): readonly (readonly number[])[] {
  const ruleset = `table inet node {
\tchain from_nodes {
\t\ttcp dport { 2377, 7946 } accept
\t}
\tchain input {
\t\ttype filter hook input priority filter; policy drop;
\t\tct state established,related accept
\t\tiifname { "lo", "docker0" } accept
\t\tip saddr { 192.0.2.10, 192.0.2.11 } jump from_nodes
\t\t${rule}
\t}
}`;
  const arrivals = arrivalsOf(own, '192.0.2.200', isOnLan);
  const { closed, restricted } = judgePorts(parseNftRuleset(ruleset, 'up0'), arrivals);
  return [closed, restricted];
}

test("edge ports: a firewall's rules → open, closed, or open to named senders", () => {
  assert.deepEqual(portsWith('tcp dport { 22, 80, 443 } accept'), [[], []]);
  assert.deepEqual(portsWith('tcp dport 80 accept'), [[443], []]);
  assert.deepEqual(portsWith('tcp dport { 80, 443 } reject with tcp reset'), [[80, 443], []]);
  assert.deepEqual(portsWith('iifname != "lo" tcp dport 80 drop\n\t\taccept'), [[80], []]);
  assert.deepEqual(portsWith('ip saddr @cdn tcp dport { 80, 443 } accept'), [[], [80, 443]]);
});

test('edge ports: open on one interface → closed only if the address is on the LAN of another', () => {
  assert.deepEqual(portsWith('iifname "eth1" accept'), [[80, 443], []]);
  assert.deepEqual(portsWith('iifname "eth1" accept', false), [[], []]);
  assert.deepEqual(portsWith('iifname "eth2" accept', false), [[80, 443], []]);
});
