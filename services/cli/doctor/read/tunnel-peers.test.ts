import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommandResult } from '#lib/process/command';
import { findingsOf } from '../report.ts';
import { healthyMachine, idleInfo } from '../testing/machine.ts';
import { readTunnelPeers } from './tunnel-peers.ts';

const listed = { code: 0, stdout: 'elements = { 192.0.2.2, 192.0.2.3 }', stderr: '' };
const absent = { code: 1, stdout: '', stderr: 'Error: No such file or directory\nlist set ip' };

function read(ip: CommandResult, ip6: CommandResult): ReturnType<typeof readTunnelPeers> {
  return readTunnelPeers(async (_, args) => {
    if (args.includes('encrypted_peers')) return absent;
    return args.includes('ip') ? ip : ip6;
  });
}

test('tunnel peers: a set does not exist → no failure', async () => {
  assert.deepEqual(await read(absent, absent), { tunnelPeers: [], encryptedPeers: [] });
  assert.deepEqual(await read(listed, absent), {
    tunnelPeers: ['192.0.2.2', '192.0.2.3'],
    encryptedPeers: [],
  });
});

test('tunnel peers: nft fails → doctor says that it could not check, and why', async () => {
  const peers = await read(listed, { code: 1, stdout: '', stderr: 'Operation not permitted\n' });
  const findings = findingsOf({
    machine: { ...healthyMachine, ...peers },
    info: idleInfo,
    settings: undefined,
    peers: [],
    registries: [],
  });
  assert.match(findings.map(({ Text }) => Text).join('\n'), /could not check.*not permitted/);
});
