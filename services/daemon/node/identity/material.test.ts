import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { createClient } from '#lib/rpc/client';
import { systemTransport } from '#lib/rpc/transport';
import { crossSign, type KeyPair } from '#lib/tls/certificate';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { createClusterRoot } from '#manager/nodes/ca/cluster-security';
import { issueNodeCertificate, managerServerName } from '#manager/nodes/ca/node-certificate';
import { CAService, GetUnlockKeyResponse, NodeRole } from '#proto/gen/swarm';
import { clientTlsOf, type Material, materialOf, serverTlsOf } from './material.ts';

const newRoot = (): KeyPair => createClusterRoot(systemRandom, systemClock.now());

/** A manager that trusts `trusted`, with a certificate of `signer`. */
function managerOf(trusted: KeyPair, signer: KeyPair): Material {
  const keyPem = generateKey();
  const intermediatesPem =
    signer === trusted ? '' : crossSign(signer.certPem, trusted, systemRandom);
  const certPem = issueNodeCertificate(
    { nodeId: 'node', role: NodeRole.MANAGER, clusterId: 'cluster' },
    createCsr(keyPem, { commonName: 'node' }),
    { ...signer, intermediatesPem },
    0,
    systemClock.now(),
    systemRandom,
  );
  return materialOf({ rootCaPem: trusted.certPem, certPem, keyPem }, 'the test');
}

async function call(from: Material, to: Material): Promise<void> {
  const rules = { organization: 'cluster', standingOf: () => undefined };
  const server = systemTransport.createServer({ rules }, { clock: systemClock, log: nullLogger });
  server.handle(CAService, { getUnlockKey: async () => GetUnlockKeyResponse.create() });
  const port = await server.listenTls({ host: '127.0.0.1', port: 0 }, serverTlsOf(to));
  const tls = clientTlsOf(from, managerServerName);
  const channel = systemTransport.openChannel({ address: `127.0.0.1:${port}`, tls: () => tls });
  try {
    await createClient(CAService, channel).getUnlockKey({}, { deadlineMs: 20_000 });
  } finally {
    channel.close();
    await server.stop(0);
  }
}

test('a node missed the end of a rotation → it and nodes that renewed since accept each other', async () => {
  const [first, second, third] = [newRoot(), newRoot(), newRoot()];
  const behind = managerOf(first, second);
  for (const peer of [managerOf(second, second), managerOf(second, third)]) {
    await call(behind, peer);
    await call(peer, behind);
  }
  await assert.rejects(call(behind, managerOf(third, third)));
});

test('a node has the new root → it refuses the former one, which signed its intermediate', async () => {
  const [first, second] = [newRoot(), newRoot()];
  const current = { ...managerOf(first, second), rootCaPem: second.certPem };
  await call(current, managerOf(second, second));
  await assert.rejects(call(managerOf(first, first), current));
});
