/**
 * Gives a Docker node a Shoal identity with the same node id. The Engine's certificate only proves
 * who the node is: Shoal makes a key of its own, and never saves the Engine's.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { askManagers, type ManagersDeps } from '#lib/rpc/leader-client';
import type { Transport } from '#lib/rpc/transport';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { caServerName } from '#manager/nodes/ca/node-certificate';
import { ImagesService } from '#proto/gen/shoal';
import { NodeRole, NodeSpecAvailability } from '#proto/gen/swarm';
import { Connections } from '../connections.ts';
import { requestCertificate } from '../identity/ca-client.ts';
import { clientTlsOf, type Material, materialOf, refuseExpired } from '../identity/material.ts';
import { fetchLockSettings } from '../local-manager.ts';
import type { LockSettings } from '../lock/node-lock.ts';

/** A manager that runs answers from memory. */
const probeDeadlineMs = 5_000;
/** As long as an ordinary join waits. */
const joinDeadlineMs = 20_000;

export interface IdentityDeps extends ManagersDeps {
  readonly transport: Transport;
}

/** `unknown`: no manager of this cluster has answered. */
type Listener =
  { readonly kind: 'shoal' | 'docker' } | { readonly kind: 'unknown'; readonly error: ShoalError };

/** Both systems trust the same root, so this calls a method that only Shoal has. */
async function probe(address: string, own: Material, transport: Transport): Promise<Listener> {
  const connections = new Connections(() => own, transport);
  try {
    const images = connections.client(ImagesService, address);
    await images.findUnused({ images: [], keptDeployments: 0 }, { deadlineMs: probeDeadlineMs });
    return { kind: 'shoal' };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    if (error.code === 'unimplemented') return { kind: 'docker' };
    const isAnswer = error.code !== 'deadline_exceeded' && error.details.sent === undefined;
    return isAnswer ? { kind: 'shoal' } : { kind: 'unknown', error };
  } finally {
    connections.close();
  }
}

/**
 * Throws `failed_precondition` if a Shoal manager of this cluster runs at one of the addresses. A
 * second import would make two swarms with the same id.
 */
export async function refuseSecondImport(
  addresses: readonly string[],
  own: Material,
  transport: Transport,
): Promise<void> {
  const found = await Promise.all(addresses.map((address) => probe(address, own, transport)));
  const address = addresses.find((_, at) => found[at]?.kind === 'shoal');
  if (address === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `the takeover of this swarm has been started on another manager: run "shoal takeover join ` +
      `${address}" here first; to begin again instead, run "shoal swarm leave --force" on all nodes`,
  );
}

async function requireShoal(address: string, engine: Material, deps: IdentityDeps): Promise<void> {
  const listener = await probe(address, engine, deps.transport);
  const remedy = 'use the address that "shoal takeover start" has printed';
  if (listener.kind === 'docker') {
    throw new ShoalError('failed_precondition', `${address} is Docker's manager port: ${remedy}`);
  }
  if (listener.kind !== 'unknown') return;
  if (listener.error.details.root === undefined) throw listener.error;
  const message = `${address} is a manager of another swarm than this node's Engine: ${remedy}`;
  throw new ShoalError('failed_precondition', message);
}

async function certify(address: string, engine: Material, deps: IdentityDeps): Promise<Material> {
  const { nodeId, rootCaPem } = engine;
  const keyPem = generateKey();
  const csrPem = createCsr(keyPem, { commonName: nodeId });
  const request = { csrPem, token: '', availability: NodeSpecAvailability.ACTIVE };
  const { signal } = new AbortController();
  const options = {
    purpose: 'join the takeover',
    addresses: () => [address],
    deadlineMs: joinDeadlineMs,
    signal,
  };
  return askManagers(options, deps, async (target, leftMs) => {
    await requireShoal(target, engine, deps);
    const ask = { address: target, leftMs, signal };
    const tls = clientTlsOf(engine, caServerName);
    const { certPem } = await requestCertificate(ask, tls, request, deps);
    const material = materialOf({ rootCaPem, certPem, keyPem }, `the answer of ${target}`);
    refuseExpired(material, target, deps.clock.now());
    return material;
  });
}

/** Asks the Shoal manager at `address` for a certificate. The caller saves the identity. */
export async function adoptIdentity(
  address: string,
  engine: Material,
  deps: IdentityDeps,
): Promise<Material> {
  try {
    return await certify(address, engine, deps);
  } catch (cause) {
    if (!isShoalError(cause, 'permission_denied')) throw cause;
    throw new ShoalError(
      'failed_precondition',
      `Shoal does not have node ${engine.nodeId}: if it has joined Docker after the takeover ` +
        'began, run "shoal takeover start" again on Docker\'s leader, then repeat this command',
      { cause },
    );
  }
}

/** The lock that a new manager needs before it saves its key; undefined for a worker. */
export async function lockSettingsFor(
  address: string,
  material: Material,
  deps: IdentityDeps,
): Promise<LockSettings | undefined> {
  if (material.role !== NodeRole.MANAGER) return undefined;
  const connections = new Connections(() => material, deps.transport);
  const { signal } = new AbortController();
  try {
    return await fetchLockSettings(() => [address], { ...deps, connections }, signal);
  } finally {
    connections.close();
  }
}
