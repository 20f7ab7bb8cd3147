/** Finds Docker's Engine, folder and unlock key, and reads a state that the Engine's API confirms. */

import { join, resolve } from 'node:path';
import { isShoalError, refusal, unlessCode } from '#lib/errors';
import { parseUnlockKey } from '#model/cluster/unlock-key';
import { answerOf, connectEngine } from '#services/daemon/takeover/engine';
import type { InfoJson } from '#services/shared/api-types/node';
import type { Client } from '#services/shared/client/client';
import { NotYet, until } from '#services/shared/client/wait';
import type { TakeoverContext } from '../context.ts';
import { type DockerFlags, defaultDockerHost } from '../flags.ts';
import { differences, type Listed, type Listing } from '../state/differences.ts';
import { readNodeId } from '../state/read-member.ts';
import { readDockerState } from '../state/read-state.ts';
import type { DockerState } from '../state/types.ts';
import { askUnlockKey } from './unlock-key.ts';

export const defaultDockerRoot = '/var/lib/docker';
/** A follower's folder is usually a few milliseconds behind the API. */
const readsMax = 5;
const differencesMax = 3;

export interface Source {
  readonly state: DockerState;
  /** Undefined if the folder's Engine does not run here; the state is then not compared with the API. */
  readonly engine: Client | undefined;
  readonly dockerRoot: string;
  readonly dockerHost: string;
  /** Undefined if the swarm is not locked. */
  readonly unlockKey: Uint8Array | undefined;
}

export interface SourceOptions {
  /**
   * For the commands after `start`. They take the unlock key from the Engine and never ask, and
   * accept any manager, because Docker may have elected another leader.
   */
  readonly isStarted?: boolean;
  /**
   * For the commands that only report. With `--docker-root` and without `--docker-host`, they read
   * the folder alone unless its own Engine has the default socket.
   */
  readonly mayBeCopy?: boolean;
  readonly defaultHost?: string;
}

interface ObjectJson {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Name?: string };
}

interface NodeJson extends ObjectJson {
  readonly Description?: { readonly Hostname?: string };
  readonly ManagerStatus?: { readonly Leader?: boolean };
}

function hostnameOf({ ID, Description }: NodeJson): string {
  return Description?.Hostname ?? ID;
}

/** Returns the id of the Engine's node. Throws unless it is a running manager. */
function managerIdOf({ Swarm }: Partial<InfoJson>, host: string): string {
  const engine = `the Docker Engine at ${host}`;
  const state = Swarm?.LocalNodeState ?? 'inactive';
  if (Swarm === undefined || state === 'inactive') {
    throw refusal(`${engine} is not part of a swarm: run this on the leader of Docker's swarm`);
  }
  if (state === 'locked') throw refusal(`${engine} is locked: run \`docker swarm unlock\` first`);
  if (state !== 'active') {
    const why = Swarm.Error ? ` (${Swarm.Error})` : '';
    throw refusal(`the swarm of ${engine} is in the state ${state}${why}: repair it first`);
  }
  if (Swarm.ControlAvailable) return Swarm.NodeID;
  throw refusal(`${engine} is a worker: run this on the leader, which \`docker node ls\` shows`);
}

async function requireLeader(engine: Client, nodeId: string): Promise<void> {
  const nodes = await answerOf(engine, engine.get<NodeJson[]>('/nodes'));
  const leader = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader === true);
  if (leader?.ID === nodeId) return;
  const remedy = leader ? `run this on ${hostnameOf(leader)}` : 'wait until the swarm has one';
  throw refusal(`this manager is not the leader of Docker's swarm: ${remedy}`);
}

async function listingOf(engine: Client): Promise<Listing> {
  const byId = (objects: readonly NodeJson[]): Map<string, Listed> =>
    new Map(
      objects.map((each) => {
        return [each.ID, { name: each.Spec.Name || hostnameOf(each), version: each.Version.Index }];
      }),
    );
  const list = (path: string): Promise<Map<string, Listed>> =>
    engine.get<ObjectJson[]>(path).then(byId);
  const [swarm, node, service, secret, config, networks] = await Promise.all([
    engine.get<ObjectJson>('/swarm').then((one) => byId([one])),
    list('/nodes'),
    list('/services'),
    list('/secrets'),
    list('/configs'),
    engine.get<{ Id: string; Name: string }[]>('/networks'),
  ]);
  const network = new Map(networks.map(({ Id, Name }) => [Id, { name: Name, version: 0 }]));
  return { swarm, node, service, secret, config, network };
}

/** Reads the folder again until it agrees with the API. */
function confirmedState(
  context: TakeoverContext,
  engine: Client,
  nodeId: string,
  swarmDir: string,
  unlockKey: Uint8Array | undefined,
): Promise<DockerState> {
  let before: Listing | undefined;
  let reads = 0;
  // One read of a large state may take long, so this counts reads instead of time.
  return until(context, { limitMs: Infinity, pace: 'steady' }, async () => {
    const state = await readDockerState(swarmDir, unlockKey);
    if (state.member.nodeId !== nodeId) {
      const what = `${swarmDir} belongs to the node ${state.member.nodeId}`;
      const remedy = 'give --docker-root and --docker-host of the same Engine';
      throw refusal(`${what}, but the Engine at ${engine.host} is the node ${nodeId}: ${remedy}`);
    }
    const after = await answerOf(engine, listingOf(engine));
    const found = differences(state.store, before ?? after, after);
    if (found.length === 0) return state;
    if (++reads === readsMax) {
      const what = `${swarmDir} does not agree with the Engine's API`;
      const remedy = "check that it is the Engine's own folder and not a copy, then try again";
      throw refusal(`${what} (${found.slice(0, differencesMax).join(', ')}): ${remedy}`);
    }
    before = after;
    return new NotYet('the folder differs from the API');
  });
}

async function keyOfEngine(engine: Client): Promise<Uint8Array | undefined> {
  const { UnlockKey } = await answerOf(
    engine,
    engine.get<{ UnlockKey: string }>('/swarm/unlockkey'),
  );
  return UnlockKey === '' ? undefined : parseUnlockKey(UnlockKey);
}

async function readWithoutEngine(
  context: TakeoverContext,
  flags: DockerFlags,
  dockerHost: string,
  why: string,
): Promise<Source> {
  const dockerRoot = resolve(flags.dockerRoot ?? defaultDockerRoot);
  const swarmDir = join(dockerRoot, 'swarm');
  const unlockKey = await askUnlockKey(context, swarmDir, flags.unlockKeyFile);
  const state = await readDockerState(swarmDir, unlockKey);
  context.note(`${why}, so only ${swarmDir} is read. It may be out of date.\n`);
  return { state, engine: undefined, dockerRoot, dockerHost, unlockKey };
}

/** Says why the daemon at `host` is not the Engine of this folder. Undefined if it may be. */
async function strangerAt(host: string, dockerRoot: string): Promise<string | undefined> {
  let engine: Client;
  try {
    engine = await connectEngine(host);
  } catch (error) {
    if (isShoalError(error, 'unavailable')) return `No Docker Engine runs at ${host}`;
    if (isShoalError(error, 'permission_denied')) return `You may not use ${host}`;
    if (!isShoalError(error, 'failed_precondition')) throw error;
    return `The daemon at ${host} is not Docker Engine 20.10 or newer`;
  }
  const info = answerOf(engine, engine.get<Partial<InfoJson>>('/info'));
  const { Swarm, DockerRootDir } = await info.finally(() => engine.close());
  const what = `The Docker Engine at ${host}`;
  if ((Swarm?.LocalNodeState ?? 'inactive') === 'inactive') return `${what} is not part of a swarm`;
  // A locked Engine does not tell its id.
  const isOwn = Swarm?.NodeID
    ? Swarm.NodeID === (await readNodeId(join(dockerRoot, 'swarm')))
    : DockerRootDir === dockerRoot;
  return isOwn ? undefined : `${what} does not use this folder`;
}

/** Changes nothing. Throws if this is not Docker's leader, or if the folder cannot be used. */
export async function readSource(
  context: TakeoverContext,
  flags: DockerFlags,
  { isStarted = false, mayBeCopy = false, defaultHost = defaultDockerHost }: SourceOptions = {},
): Promise<Source> {
  const dockerHost = flags.dockerHost ?? defaultHost;
  if (mayBeCopy && flags.dockerRoot !== undefined && flags.dockerHost === undefined) {
    const why = await strangerAt(dockerHost, resolve(flags.dockerRoot));
    if (why !== undefined) return readWithoutEngine(context, flags, dockerHost, why);
  }
  const connecting = connectEngine(dockerHost);
  const engine = await (isStarted ? connecting : unlessCode(connecting, 'unavailable'));
  if (engine === undefined) {
    return readWithoutEngine(context, flags, dockerHost, `No Docker Engine runs at ${dockerHost}`);
  }
  const info = await answerOf(engine, engine.get<Partial<InfoJson>>('/info'));
  const nodeId = managerIdOf(info, dockerHost);
  if (!isStarted) await requireLeader(engine, nodeId);
  const dockerRoot = resolve(flags.dockerRoot ?? (info.DockerRootDir || defaultDockerRoot));
  const swarmDir = join(dockerRoot, 'swarm');
  const unlockKey = isStarted
    ? await keyOfEngine(engine)
    : await askUnlockKey(context, swarmDir, flags.unlockKeyFile);
  const state = await confirmedState(context, engine, nodeId, swarmDir, unlockKey);
  return { state, engine, dockerRoot, dockerHost, unlockKey };
}
