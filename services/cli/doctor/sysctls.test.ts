import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { checkSysctls } from './checks/sysctls.ts';
import { readSysctlFiles } from './read/sysctl-files.ts';
import { healthyMachine } from './testing/machine.ts';
import type { Machine } from './types.ts';

const check = (changes: Partial<Machine>) =>
  checkSysctls({ machine: { ...healthyMachine, ...changes } });

/** The remedies for files with these texts, which the system applies in this order. */
function remedies(...texts: readonly string[]): string[] {
  const sysctlFiles = texts.map((text, index) => ({ path: `/${index}.conf`, text }));
  return check({ sysctlFiles }).map(({ Remedy }) => Remedy);
}

test('sysctl files: one turns forwarding off → advice with its name and line', () => {
  const text = '# net.ipv4.ip_forward = 0\n\nnet.ipv4.ip_forward = 0\n';
  const [finding, ...others] = check({
    sysctlFiles: [{ path: '/etc/sysctl.d/60-cis.conf', text }],
  });
  assert.deepEqual([finding?.Kind, others], ['advice', []]);
  assert.match(
    finding?.Text ?? '',
    /^line 3 of \/etc\/sysctl.d\/60-cis.conf sets net.ipv4.ip_forward to 0/,
  );
  assert.equal(finding?.Remedy, "sed -i '3s/^/# /' /etc/sysctl.d/60-cis.conf");
});

test('sysctl files: other spellings and other settings → found, too', () => {
  for (const line of [
    'net/ipv4/ip_forward=0',
    '-net.ipv4.conf.all.forwarding=0',
    'net.ipv6.conf.all.forwarding=0',
    'net.ipv4.conf.*.route_localnet=0',
    'net.netfilter.nf_conntrack_tcp_timeout_close_wait=15',
  ]) {
    assert.deepEqual(remedies(line), ["sed -i '1s/^/# /' /0.conf"], line);
  }
});

test('sysctl files: a later file corrects the value, or it does no harm → nothing', () => {
  const [off, on] = ['net.ipv4.ip_forward=0', 'net.ipv4.ip_forward=1'];
  assert.deepEqual(remedies(off, on, 'net.ipv4.conf.*.rp_filter=1'), []);
  assert.deepEqual(remedies(off, on, off), ["sed -i '1s/^/# /' /2.conf"]);
});

test('sysctls: forwarding is off now, or the files cannot be read → says so', () => {
  const wrongSysctls = [{ key: 'net.ipv4.ip_forward', found: '0', wanted: '1' }];
  const [now, unread] = check({ wrongSysctls, sysctlFiles: 'EIO' });
  assert.equal(now?.Kind, 'problem');
  assert.match(now?.Text ?? '', /ip_forward is 0 instead of 1: published ports do not answer/);
  assert.match(unread?.Text ?? '', /could not check .*: EIO$/);
});

test('sysctl files: in several directories → by name, each once, and those of /etc hide others', async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'shoal-sysctl-')));
  t.after(() => rmSync(root, { recursive: true }));
  const used = ['usr/lib/sysctl.d/10-a.conf', 'etc/sysctl.d/50-b.conf', 'run/sysctl.d/60-c.conf'];
  used.push('etc/sysctl.conf', 'etc/ufw/sysctl.conf');
  const unused = ['usr/lib/sysctl.d/50-b.conf', 'etc/sysctl.d/README', 'etc/ufw/ufw.conf'];
  for (const path of [...used, ...unused].map((each) => join(root, each))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'ENABLED=yes\n');
  }
  symlinkSync('../sysctl.conf', join(root, 'etc/sysctl.d/99-sysctl.conf'));
  const expected = used.map((path) => ({ path: join(root, path), text: 'ENABLED=yes\n' }));
  assert.deepEqual(await readSysctlFiles(root), expected);
});
