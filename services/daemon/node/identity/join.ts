/**
 * Joins a cluster: verifies the root certificate by the digest in the join token, then requests a
 * certificate for a new key. Nothing else is sent before the digest matches.
 */

import { isIP } from 'node:net';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { isPublicAddress } from '#lib/ip/public-address';
import { askManagers, type ManagersDeps, redirectOf } from '#lib/rpc/leader-client';
import type { Transport } from '#lib/rpc/transport';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { isOtherAddress } from '#manager/nodes/ca/join-checks';
import { parseToken } from '#manager/nodes/ca/join-token';
import { caServerName } from '#manager/nodes/ca/node-certificate';
import { ownLevel } from '#model/levels/table';
import { JoinsService } from '#proto/gen/shoal';
import { NodeRole, type NodeSpecAvailability } from '#proto/gen/swarm';
import { parseHostPort } from '#services/shared/host/address';
import { Connections } from '../connections.ts';
import { type CaCall, fetchRoot, requestCertificate, type Told } from './ca-client.ts';
import { type Material, materialOf, refuseExpired } from './material.ts';

export interface JoinOptions {
  /** `host:port` of one or more managers. */
  readonly addresses: readonly string[];
  readonly token: string;
  readonly availability: NodeSpecAvailability;
  readonly signal: AbortSignal;
  readonly deadlineMs?: number;
  readonly hostNetworks?: readonly string[];
  /** The end of the node's tunnels, unless it is the address that the leader sees. */
  readonly dataPathAddr?: string;
}

export interface Joined extends Material, Told {
  /** `host:port` of the leader and of the named managers, without aliases of the leader. */
  readonly addresses: readonly string[];
}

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
  const answering = new Set<string>();
  /** From an address that leads to the leader, to the one that it advertises. */
  const aliases = new Map<string, string>();
  const attempt = async (address: string, leftMs: number): Promise<Joined> => {
    const endMs = deps.clock.monotonic() + leftMs;
    const ask: CaCall = { address, leftMs, signal: options.signal };
    const rootCaPem = await fetchRoot(ask, token.rootDigest, deps.transport);
    answering.add(address);
    const tls = { rootsPem: rootCaPem, serverName: caServerName };
    const { availability, hostNetworks = [], dataPathAddr = '' } = options;
    const machine = { hostNetworks, dataPathAddr, abilities: { addr: '', level: ownLevel } };
    const request = { csrPem, token: options.token, availability, dialedAddr: address, ...machine };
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
    const named = options.addresses.filter((each) => !aliases.has(each));
    return { ...material, ...told, addresses: [...new Set([address, ...named])] };
  };
  try {
    return await askManagers(managers, deps, (address, leftMs) =>
      attempt(address, leftMs).catch((error: unknown) => {
        const advertised = isOtherAddress(error) ? redirectOf(error, address) : undefined;
        if (advertised !== undefined) aliases.set(address, advertised);
        throw error;
      }),
    );
  } catch (error) {
    const silent = [...aliases.values(), ...options.addresses].find((one) => !answering.has(one));
    if (!isShoalError(error, 'deadline_exceeded') || silent === undefined) throw error;
    throw new ShoalError(error.code, `${error.message}. ${silenceAdvice(silent)}`);
  }
}

function silenceAdvice(address: string): string {
  const { host, port } = parseHostPort(address);
  const open = `Firewalls, also a provider's, must let this machine reach port ${port}/tcp of ${host}`;
  if (isIP(host) === 0) return open;
  const doubt = isPublicAddress(host)
    ? 'The manager may also advertise an address that is not its own'
    : 'That is a private address: if this machine is in another network, the managers must ' +
      'advertise public ones';
  return (
    `${open}. ${doubt}. On an only manager, "shoal swarm init --force-new-cluster ` +
    '--advertise-addr PUBLIC_IP" changes that, and keeps the swarm'
  );
}

/**
 * Asks the leader to remove a node whose join has failed with `error`. Returns the error for the
 * user, which names the node if it stays.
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
