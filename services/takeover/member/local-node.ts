/** Makes the shoald of this machine the node that its Docker Engine is. */

import type { Clock } from '#lib/clock';
import { StoreSnapshot } from '#proto/gen/swarm';
import type { Progress } from '#services/daemon/takeover/steps';
import type { InfoJson } from '#services/shared/api-types/node';
import type { Client } from '#services/shared/client/client';
import { NotYet, timeOf, until } from '#services/shared/client/wait';
import { formatHostPort } from '#services/shared/host/address';
import type { DockerMember } from '../state/types.ts';

/** A command that was killed leaves the daemon at work, with up to three waits of 20 s. */
const busyDeadlineMs = 90_000;

/** The Engine beside this shoald. */
export interface LocalEngine {
  readonly member: DockerMember;
  /** The address by which Docker knows the node. A worker may not have saved it. */
  readonly nodeAddr: string;
  readonly dockerHost: string;
  readonly dockerRoot: string;
}

/**
 * Returns the id of shoald's node, or nothing outside a swarm. Waits for a change of membership that
 * is under way, and throws if the daemon is remote, locked or cannot resume its membership.
 */
export async function shoalNodeId(
  shoal: Client,
  clock: Clock,
  progress: Progress,
): Promise<string> {
  if (!shoal.host.startsWith('unix://')) {
    throw new Error(`${shoal.host} is not a local socket: run this on the node itself, without -H`);
  }
  let round = 0;
  return until(timeOf(clock), { limitMs: busyDeadlineMs, pace: 'urgent' }, async () => {
    const { NodeID, LocalNodeState, Error: problem } = (await shoal.get<InfoJson>('/info')).Swarm;
    if (LocalNodeState === 'locked') {
      throw new Error('shoald is a locked manager: run "shoal swarm unlock", then repeat this');
    }
    if (LocalNodeState === 'error' && NodeID === '') throw new Error(`shoald reports: ${problem}`);
    if (LocalNodeState !== 'pending') return NodeID;
    if (round++ === 0) progress('waiting for shoald, which is starting or entering a swarm');
    const waited = `shoald is still entering or leaving a swarm after ${busyDeadlineMs / 1000} s`;
    return new NotYet(`${waited}: see "shoal info" and its log`);
  });
}

/** `nodeId` is that of `shoalNodeId`. */
export function refuseOtherSwarm(nodeId: string, member: DockerMember): void {
  if (nodeId === '' || nodeId === member.nodeId) return;
  throw new Error(
    `shoald is in another swarm, as node ${nodeId}, so it cannot become Docker's node ` +
      `${member.nodeId}: run "shoal swarm leave" here first, on a manager with --force`,
  );
}

function bodyOf(engine: LocalEngine, port: number, managers: readonly string[]): object {
  const { member, nodeAddr, dockerHost, dockerRoot } = engine;
  const host = member.advertiseHost || nodeAddr;
  return {
    ...{ RootCA: member.rootCaPem, Cert: member.certPem, Key: member.keyPem },
    ListenAddr: formatHostPort({ host: member.listenHost, port }),
    AdvertiseAddr: host === '' ? '' : formatHostPort({ host, port }),
    DataPathAddr: member.dataPathHost,
    ...{ DockerHost: dockerHost, DockerRoot: dockerRoot, Managers: managers },
  };
}

/** `others` are the addresses that the swarm's other managers will have in Shoal. */
export async function enterFirst(
  shoal: Client,
  engine: LocalEngine,
  { port, others }: { readonly port: number; readonly others: readonly string[] },
  store: StoreSnapshot,
): Promise<void> {
  const member = Buffer.from(JSON.stringify(bodyOf(engine, port, others))).toString('base64');
  const headers = { 'content-type': 'application/x-protobuf', 'shoal-member': member };
  await shoal.post('/shoal/v1/takeover/start', { headers, stream: [StoreSnapshot.encode(store)] });
}

/** Resolves when the node is Ready. A node that has entered before needs no `managers`. */
export async function enter(
  shoal: Client,
  engine: LocalEngine,
  { port, managers }: { readonly port: number; readonly managers: readonly string[] },
): Promise<void> {
  await shoal.post('/shoal/v1/takeover/join', { body: bodyOf(engine, port, managers) });
}
