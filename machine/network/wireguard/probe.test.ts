import assert from 'node:assert/strict';
import { test } from 'node:test';
import { probeWireguard } from './probe.ts';

/** Probes a node on which commands with these beginnings fail. */
function probe(...failing: readonly string[]) {
  return probeWireguard(async (program, args) => {
    const line = [program, ...args].join(' ');
    const fails = failing.some((start) => line.startsWith(start));
    return { code: fails ? 1 : 0, stdout: '', stderr: fails ? `no ${program}\nat all` : '' };
  });
}

test('wireguard probe: kernel module → kernel, with or without wireguard-go', async () => {
  assert.deepEqual(await probe(), { kind: 'kernel' });
  assert.deepEqual(await probe('wireguard-go', 'ip tuntap'), { kind: 'kernel' });
});

test('wireguard probe: no kernel module, but wireguard-go → program', async () => {
  assert.deepEqual(await probe('ip link'), { kind: 'program' });
});

test('wireguard probe: something missing → none, with the reason', async () => {
  for (const [failing, reason] of [
    [['wg '], /wireguard-tools.*: no wg$/],
    [['ip link', 'wireguard-go'], /no module wireguard.*wireguard-go is missing: no wireguard-go$/],
    [['ip '], /no module wireguard.*dev.net.tun cannot be used: no ip$/],
  ] as const) {
    const mode = await probe(...failing);
    assert.equal(mode.kind, 'none');
    assert.match(mode.kind === 'none' ? mode.reason : '', reason);
  }
});
