import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import type { CommandResult, RunCommand } from '../command.ts';
import { listTable } from '../observe.ts';
import { attemptsMax, NodeProbe, repeatPeriodMs } from './node-probe.ts';

const done: CommandResult = { code: 0, stdout: '', stderr: '' };
const killed: CommandResult = { code: 137, stdout: '', stderr: 'nsenter was killed by signal 9\n' };

function probeWith(t: TestContext, runCommand: RunCommand) {
  const execRoot = mkdtempSync(join(tmpdir(), 'probe-'));
  const clock = new FakeClock();
  const options = { execRoot, namespacePrefix: 't-', netnsDirectory: '/ns' };
  const probe = new NodeProbe(options, { runCommand, clock, log: nullLogger });
  t.after(async () => {
    await probe.stop();
    rmSync(execRoot, { recursive: true });
  });
  return { probe, clock };
}

test('node probe: any one program times out or cannot start once → nothing is missing', async (t) => {
  let count = 0;
  await probeWith(t, async () => (++count > 0 ? done : killed)).probe.start();
  for (let unlucky = 0; unlucky < count; unlucky++) {
    let calls = 0;
    const { probe } = probeWith(t, async () => {
      if (calls++ !== unlucky) return done;
      if (unlucky % 2 === 0) return killed;
      throw new ShoalError('unavailable', 'ip cannot be run now: out of memory');
    });
    const { warnings, hasIpv6, hasEgressHook, wireguard } = await probe.start();
    const found = [warnings, hasIpv6, hasEgressHook, wireguard.kind];
    assert.deepEqual(found, [[], true, true, 'kernel'], `call ${unlucky}`);
  }
});

test('node probe: checks keep timing out → said so, and repeated until they answer', async (t) => {
  let isSlow = true;
  let attempts = 0;
  const { probe, clock } = probeWith(t, async (_program, args, input) => {
    if (args.includes('wireguard')) attempts++;
    return isSlow && (args.includes('wireguard') || input.includes('masquerade')) ? killed : done;
  });
  const { lacks, wireguard } = await probe.start();
  assert.ok(attempts >= attemptsMax);
  assert.deepEqual([lacks, wireguard.kind], [[], 'none']);
  assert.match(
    probe.warnings.join('\n'),
    /^Checks .* timed out.*: nftables masquerading.*; WireGuard$/,
  );
  isSlow = false;
  while (/timed out/.test(probe.warnings.join()) || probe.warnings.length === 0) {
    await clock.advanceAsync(repeatPeriodMs);
  }
  assert.match(probe.warnings.join('\n'), /^The check of WireGuard passed only after .*WireGuard$/);
});

test('reading the kernel: a program times out → an error, not an empty result', async () => {
  const unavailable = { code: 'unavailable' };
  await assert.rejects(
    listTable(async () => killed, undefined, 'ip', 'shoal'),
    unavailable,
  );
});
