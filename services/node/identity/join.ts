/**
 * Joins a cluster: verifies the root certificate by the digest in the join token, then requests a
 * certificate for a new key. Nothing else is sent before the digest matches.
 */
import { ShoalError } from '#lib/errors';
import { askManagers, type ManagersDeps } from '#lib/rpc/leader-client';
import type { Transport } from '#lib/rpc/transport';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { parseToken } from '#manager/ca/join-token';
import { caServerName } from '#manager/ca/node-certificate';
import type { NodeSpecAvailability } from '#proto/gen/swarm';
import { type CaCall, fetchRoot, requestCertificate } from './ca-client.ts';
import { type Material, materialOf, refuseExpired } from './material.ts';

export interface JoinOptions {
  /** `host:port` of one or more managers. */
  readonly addresses: readonly string[];
  readonly token: string;
  readonly availability: NodeSpecAvailability;
  readonly signal: AbortSignal;
  readonly deadlineMs?: number;
}

/** As long as the docker client waits. */
const joinDeadlineMs = 20_000;

/**
 * Resolves with the identity, which the caller saves. Rejects with the manager's refusal, with
 * `invalid_argument` for a malformed token, or with `deadline_exceeded` and the error of each
 * address.
 */
export async function joinCluster(
  options: JoinOptions,
  deps: ManagersDeps & { readonly transport: Transport },
): Promise<Material> {
  const token = parseToken(options.token);
  if (token.isFips) {
    throw new ShoalError('failed_precondition', 'the cluster accepts only nodes in FIPS mode');
  }
  const keyPem = generateKey();
  const csrPem = createCsr(keyPem, { commonName: 'joining' });
  const managers = {
    purpose: 'join the swarm',
    addresses: () => options.addresses,
    deadlineMs: options.deadlineMs ?? joinDeadlineMs,
    signal: options.signal,
  };
  return await askManagers(managers, deps, async (address, leftMs) => {
    const endMs = deps.clock.monotonic() + leftMs;
    const ask: CaCall = { address, leftMs, signal: options.signal };
    const rootCaPem = await fetchRoot(ask, token.rootDigest, deps.transport);
    const tls = { rootsPem: rootCaPem, serverName: caServerName };
    const request = { csrPem, token: options.token, availability: options.availability };
    const rest = { ...ask, leftMs: endMs - deps.clock.monotonic() };
    const { nodeId, certPem } = await requestCertificate(rest, tls, request, deps);
    const material = materialOf({ rootCaPem, certPem, keyPem }, `the answer of ${address}`);
    if (material.nodeId !== nodeId) {
      throw new ShoalError(
        'data_loss',
        `${address} made us node ${nodeId} but sent the certificate of node ${material.nodeId}`,
      );
    }
    refuseExpired(material, address, deps.clock.now());
    return material;
  });
}
