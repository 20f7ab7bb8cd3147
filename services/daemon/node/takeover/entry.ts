/** Lets a node of a Docker Swarm enter Shoal with its node id, as the first manager or later. */
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import type { Cluster, StoreSnapshot } from '#proto/gen/swarm';
import type { TakeoverRequest } from '#services/daemon/api/backend';
import { formatHostPort, parseHostPort } from '#services/shared/host/address';
import { expiryText, type Material, materialOf } from '../identity/material.ts';
import type { LockSettings } from '../lock/node-lock.ts';
import { takenOverState } from '../recovery/restored-state.ts';
import {
  adoptIdentity,
  type IdentityDeps,
  lockSettingsFor,
  refuseSecondImport,
} from './identity.ts';
import { writeTakeoverFile } from './takeover-file.ts';

/** What the node needs to start. */
export type Entry =
  | {
      readonly kind: 'first';
      readonly material: Material;
      readonly cluster: Cluster;
      readonly state: StoreSnapshot;
    }
  | {
      readonly kind: 'join';
      readonly material: Material;
      readonly address: string;
      readonly lock: LockSettings | undefined;
    };

export interface EntryDeps extends IdentityDeps {
  readonly disk: Disk;
}

function engineIdentity({ identity }: TakeoverRequest): Material {
  try {
    return materialOf(identity, "Docker's folder");
  } catch (cause) {
    const why =
      cause instanceof ShoalError ? cause.message : 'it is not a certificate with its key';
    throw new ShoalError('invalid_argument', `the Engine's identity cannot be used: ${why}`);
  }
}

/** For a repeated request. Throws `failed_precondition` unless `own` is the Engine's node. */
export async function confirmEntry(
  request: TakeoverRequest,
  own: Material,
  dataRoot: string,
  disk: Disk,
): Promise<void> {
  const { nodeId, clusterId } = engineIdentity(request);
  if (own.nodeId === nodeId && own.clusterId === clusterId) {
    return writeTakeoverFile(disk, dataRoot, request);
  }
  throw new ShoalError(
    'failed_precondition',
    `shoald is already node ${own.nodeId} of swarm ${own.clusterId}, and cannot become Docker's ` +
      `node ${nodeId} of swarm ${clusterId}: run "shoal swarm leave" here first`,
  );
}

async function entryOf(request: TakeoverRequest, deps: EntryDeps): Promise<Entry> {
  const engine = engineIdentity(request);
  const nowMs = deps.clock.now();
  const expiry = expiryText(engine, nowMs);
  if (expiry !== undefined) {
    const advice = "if the clock is right, let it leave Docker's swarm and join again";
    throw new ShoalError('failed_precondition', `Docker's ${expiry}; ${advice}`);
  }
  const addresses = request.managers.map((text) => formatHostPort(parseHostPort(text)));
  if (request.state !== undefined) {
    const restored = takenOverState(request.state, engine, nowMs, deps.random);
    await refuseSecondImport(addresses, restored.material, deps.transport);
    return { kind: 'first', ...restored };
  }
  const [address] = addresses;
  if (address === undefined) {
    throw new ShoalError('invalid_argument', 'Managers is empty: name the Shoal manager to join');
  }
  const material = await adoptIdentity(address, engine, deps);
  return { kind: 'join', material, address, lock: await lockSettingsFor(address, material, deps) };
}

/** Checks the request and gets an identity. Of all files, it writes only `takeover.json`. */
export async function prepareEntry(
  request: TakeoverRequest,
  dataRoot: string,
  deps: EntryDeps,
): Promise<Entry> {
  const entry = await entryOf(request, deps);
  await writeTakeoverFile(deps.disk, dataRoot, request);
  return entry;
}
