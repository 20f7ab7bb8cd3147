import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killedCode } from '#lib/process/command';
import { answerOf } from '../probe/answer.ts';
import { ProbedNode } from '../probe/testing/probed-node.ts';
import { probeWireguard } from './probe.ts';

/** Probes a node that lacks some of `wg`, `module`, `wireguard-go` and `tun`. */
function probe(missing: readonly string[], code = 1) {
  const { files, disk } = new ProbedNode();
  if (!missing.includes('tun')) files.place('/dev/net/tun', '');
  return probeWireguard({
    disk,
    attempt: () => answerOf(async () => missing.find((each) => each === 'module')),
    run: async (program) => ({
      code: missing.includes(program) ? code : 0,
      stdout: '',
      stderr: `no ${program}\nat all`,
    }),
  });
}

test('wireguard probe: kernel module → kernel, with or without wireguard-go', async () => {
  assert.deepEqual(await probe([]), { kind: 'kernel' });
  assert.deepEqual(await probe(['wireguard-go', 'tun']), { kind: 'kernel' });
});

test('wireguard probe: no kernel module, but wireguard-go → program', async () => {
  assert.deepEqual(await probe(['module']), { kind: 'program' });
});

test('wireguard probe: something missing → none, with the reason', async () => {
  for (const [missing, reason] of [
    [['wg'], /wireguard-tools.*: no wg$/],
    [['module', 'wireguard-go'], /no module wireguard.*wireguard-go is missing: no wireguard-go$/],
    [['module', 'tun'], /no module wireguard.*dev.net.tun cannot be used: ./],
  ] as const) {
    const mode = await probe(missing);
    assert.match(mode?.kind === 'none' ? mode.reason : '', reason);
  }
});

test('wireguard probe: a program times out → unknown', async () => {
  assert.equal(await probe(['wg'], killedCode), undefined);
  assert.equal(await probe(['module', 'wireguard-go'], killedCode), undefined);
});
