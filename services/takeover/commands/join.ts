/** `shoal takeover join`: brings one node of Docker's swarm into Shoal, with the same node id. */

import { join as joinPath, resolve } from 'node:path';
import { taskIdLabel } from '#model/base/task-name';
import { parseUnlockKey } from '#model/cluster/unlock-key';
import { answerOf } from '#services/daemon/takeover/engine';
import type { ContainerSummaryJson, InfoJson } from '#services/shared/api-types/node';
import type { Client } from '#services/shared/client/client';
import { formatHostPort, parseHostPort } from '#services/shared/host/address';
import { connectShoal } from '../connect-shoal.ts';
import type { TakeoverContext } from '../context.ts';
import { type DockerFlags, defaultDockerHost, defaultTakeoverPort } from '../flags.ts';
import {
  type MemberDeps,
  memberDeps,
  noteFindings,
  progressOf,
  warnOfUnshared,
} from '../member/deps.ts';
import { enter, type LocalEngine, refuseOtherSwarm, shoalNodeId } from '../member/local-node.ts';
import { refuseDockerPort } from '../member/nodes.ts';
import { defaultDockerRoot } from './source.ts';
import { askUnlockKey } from './unlock-key.ts';

const remedy = 'use the address that "shoal takeover start" has printed';

/** An ended task never runs again. A stand-alone container keeps its image when the tag moves. */
function imagesOf(containers: readonly ContainerSummaryJson[]): string[] {
  const images = containers.flatMap(({ Image, ImageID, State, Labels }) => {
    if (Labels?.[taskIdLabel] === undefined) return [Image, ImageID];
    return State === 'running' ? [Image] : [];
  });
  return [...new Set(images)];
}

function requireMember({ Swarm: { LocalNodeState: state } }: InfoJson, host: string): void {
  const engine = `the Docker Engine at ${host}`;
  if (state === 'locked') throw new Error(`${engine} is locked: run "docker swarm unlock" first`);
  if (state !== 'inactive') return;
  throw new Error(`${engine} is not part of a swarm: a new node uses "shoal swarm join" instead`);
}

async function readLocalEngine(
  context: TakeoverContext,
  { engine, info }: { readonly engine: Client; readonly info: InfoJson },
  flags: DockerFlags,
  deps: MemberDeps,
): Promise<LocalEngine> {
  const dockerRoot = resolve(flags.dockerRoot ?? (info.DockerRootDir || defaultDockerRoot));
  const swarmDir = joinPath(dockerRoot, 'swarm');
  let unlockKey: Uint8Array | undefined;
  if (flags.unlockKeyFile !== undefined) {
    unlockKey = await askUnlockKey(context, swarmDir, flags.unlockKeyFile);
  } else if (await deps.isLocked(swarmDir)) {
    const answer = engine.get<{ UnlockKey: string }>('/swarm/unlockkey');
    unlockKey = parseUnlockKey((await answerOf(engine, answer)).UnlockKey);
  }
  const member = await deps.readDockerMember(swarmDir, unlockKey);
  const { NodeID, NodeAddr } = info.Swarm;
  if (NodeID !== '' && NodeID !== member.nodeId) {
    throw new Error(
      `${swarmDir} belongs to the node ${member.nodeId}, but the Engine at ${engine.host} is the ` +
        `node ${NodeID}: give --docker-root and --docker-host of the same Engine`,
    );
  }
  return { member, nodeAddr: NodeAddr, dockerHost: engine.host, dockerRoot };
}

export async function join(
  context: TakeoverContext,
  address: string,
  flags: DockerFlags,
  deps: MemberDeps = memberDeps,
): Promise<void> {
  const { host, port } = parseHostPort(address, defaultTakeoverPort);
  if (host === '') throw new Error(`the address "${address}" has no host: ${remedy}`);
  const shoal = await connectShoal(context);
  const engine = await deps.connectEngine(flags.dockerHost ?? defaultDockerHost);
  const info = await answerOf(engine, engine.get<InfoJson>('/info'));
  requireMember(info, engine.host);
  refuseDockerPort(port, info.Swarm.RemoteManagers?.map(({ Addr }) => Addr) ?? [], remedy);
  const local = await readLocalEngine(context, { engine, info }, flags, deps);
  const progress = progressOf(context, info.Name);
  const nodeId = await shoalNodeId(shoal, deps.clock, progress);
  refuseOtherSwarm(nodeId, local.member);
  const manager = formatHostPort({ host, port });
  if (nodeId === '') {
    const kept = await deps.adoptOptions({ engine, shoal }, deps.clock, progress);
    noteFindings(context, 'These settings differ:', kept);
    progress(`joining ${manager}`);
  }
  await enter(shoal, local, { port, managers: [manager] });
  const listed = engine.get<ContainerSummaryJson[]>('/containers/json', { all: true });
  const images = imagesOf(await answerOf(engine, listed));
  warnOfUnshared(await deps.remoteSteps(shoal, '').prepare({ images }, progress), progress);
  const role = local.member.isManager ? 'manager' : 'worker';
  context.print(
    `${info.Name} has joined Shoal as a ${role}. Its containers still run in Docker.\n`,
  );
}
