/**
 * Hosts whose firewall drops packets by default: with the documented ports open, containers reach
 * each other, and `shoal doctor` finds what is closed.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { type Container, fetchFrom } from './support.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
const table = 'inet site';

/** `open` and `forwarded` are the rules that docs/guides/install.md asks for. */
const rules = (open: string, forwarded: string): string => `table ${table} {
  chain input {
    type filter hook input priority 0; policy drop;
    iif lo accept; ct state established,related accept; meta l4proto { icmp, ipv6-icmp } accept
    ${open}
  }
  chain forward {
    type filter hook forward priority 0; policy drop;
    ct state established,related accept; ${forwarded}
  }
}`;
const documented = rules(
  'tcp dport 2377 accept; udp dport { 4789, 51821, 4790 } accept',
  'iifname up0 accept; oifname up0 accept',
);

async function must(host: string, ...command: readonly string[]): Promise<void> {
  const { code, stderr } = await lab.exec(host, ...command);
  assert.equal(code, 0, `${host}: ${command.join(' ')}: ${stderr}`);
}

interface Finding {
  readonly topic: string;
  readonly level: string;
  readonly message: string;
  readonly fix: string;
}

/** What `shoal doctor` says about the firewall of w1. The registry of the lab is not up yet. */
async function firewallFindings(): Promise<readonly Finding[]> {
  const { stdout } = await lab.exec('w1', 'node', program, 'doctor', '--json');
  const { findings }: { readonly findings: readonly Finding[] } = JSON.parse(stdout);
  return findings.filter(({ topic }) => topic === 'Firewall');
}

/** `client` runs on w1, on a network with the service `web`, which publishes port 8080. */
export function droppingFirewalls(client: () => Container): void {
  test('firewalls drop by default → doctor opens what is closed, and all containers answer', async () => {
    try {
      for (const host of ['m1', 'w2']) await must(host, 'nft', documented);
      await must('w1', 'nft', rules('', ''));
      const closed = await firewallFindings();
      assert.match(closed[0]?.message ?? '', /^port 4789\/udp is closed by the chain inet site /);
      for (const { fix } of closed) await must('w1', 'sh', '-ec', fix);
      const left = await firewallFindings();
      assert.deepEqual(
        left.filter(({ level }) => level === 'problem'),
        [],
      );
      const names = new Set<string>();
      for (let n = 0; n < 6; n++) names.add(await fetchFrom(lab, client(), 'http://web/'));
      assert.equal(names.size, 3, 'the tasks of all nodes answer');
      await must('m1', 'curl', '-sSf', '-m', '5', 'http://10.77.0.21:8080/');
    } finally {
      for (const host of ['m1', 'w1', 'w2']) await lab.exec(host, 'nft', `delete table ${table}`);
    }
  });
}
