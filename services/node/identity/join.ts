/**
 * Joins a cluster: verifies the root certificate by the digest in the join token, then requests a
 * certificate for a new key. Nothing else is sent before the digest matches.
 */

import { explain, isShoalError, ShoalError } from '#lib/errors';
import { askManagers, type ManagersDeps } from '#lib/rpc/leader-client';
import type { Transport } from '#lib/rpc/transport';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { parseToken } from '#manager/nodes/ca/join-token';
import { caServerName } from '#manager/nodes/ca/node-certificate';
import { JoinsService } from '#proto/gen/shoal';
import { NodeRole, type NodeSpecAvailability } from '#proto/gen/swarm';
import { ownJoinRequest } from '#proto/model/levels/wire';
import { Connections } from '../connections.ts';
import { type CaCall, fetchRoot, type Issued, requestCertificate } from './ca-client.ts';
import { type Material, materialOf, refuseExpired } from './material.ts';

export interface JoinOptions {
  /** `host:port` of one or more managers. */
  readonly addresses: readonly string[];
  readonly token: string;
  readonly availability: NodeSpecAvailability;
  readonly signal: AbortSignal;
  readonly deadlineMs?: number;
  readonly hostNetworks?: readonly string[];
}

/** The identity, and what the leader has said about the swarm and this machine. */
export type Joined = Material & Pick<Issued, 'warnings' | 'isRehearsal'>;

type JoinDeps = ManagersDeps & { readonly transport: Transport };

/** As long as the docker client waits. */
const joinDeadlineMs = 20_000;
/** Longer than an election. */
const withdrawDeadlineMs = 5_000;

/**
 * Resolves with the identity, which the caller saves. Rejects with the manager's refusal, with
 * `invalid_argument` for a malformed token, or with `deadline_exceeded` and the error of each
 * address.
 */
export async function joinCluster(options: JoinOptions, deps: JoinDeps): Promise<Joined> {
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
    const { availability, hostNetworks = [] } = options;
    const abilities = ownJoinRequest('');
    const request = { csrPem, token: options.token, availability, hostNetworks, abilities };
    const rest = { ...ask, leftMs: endMs - deps.clock.monotonic() };
    const { nodeId, certPem, ...told } = await requestCertificate(rest, tls, request, deps);
    const material = materialOf({ rootCaPem, certPem, keyPem }, `the answer of ${address}`);
    if (material.nodeId !== nodeId) {
      throw new ShoalError(
        'data_loss',
        `${address} made us node ${nodeId} but sent the certificate of node ${material.nodeId}`,
      );
    }
    try {
      refuseExpired(material, address, deps.clock.now());
    } catch (error) {
      throw await withdraw(error, material, [address], deps);
    }
    return { ...material, ...told };
  });
}

/**
 * Asks the leader to remove a node whose join has failed with `error`. Returns the error for the
 * user, which names the node if it stays, as it does under a leader before version 0.5.0.
 */
export async function withdraw(
  error: unknown,
  material: Material,
  addresses: readonly string[],
  deps: JoinDeps,
): Promise<unknown> {
  const connections = new Connections(() => material, deps.transport);
  const { signal } = new AbortController();
  const ask = { purpose: 'take back the join', deadlineMs: withdrawDeadlineMs, signal };
  try {
    await askManagers({ ...ask, addresses: () => addresses }, deps, (address, deadlineMs) =>
      connections.client(JoinsService, address).withdraw({}, { deadlineMs }),
    );
    return error;
  } catch (cause) {
    if (!isShoalError(cause)) throw cause;
    const { nodeId } = material;
    const demote = material.role === NodeRole.MANAGER ? `"shoal node demote ${nodeId}" and ` : '';
    const rest = `The swarm may still list this node: on a manager, run ${demote}"shoal node rm --force ${nodeId}"`;
    const code = isShoalError(error) ? error.code : 'unavailable';
    return new ShoalError(code, `${explain(error)}. ${rest}`);
  } finally {
    connections.close();
  }
}
