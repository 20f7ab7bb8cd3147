/**
 * `shoal takeover start`: starts Shoal beside Docker with all services held, brings in the other
 * nodes, and prepares their images and volumes. A repeated command continues.
 */

import { messageOf } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { sh } from '#lib/process/script';
import { parseInteger } from '#lib/text/units';
import { warningLine, warningText } from '#lib/text/warning';
import { portMax } from '#model/base/limits';
import { renderUnlockKey } from '#model/cluster/unlock-key';
import { answerOf } from '#services/daemon/takeover/engine';
import { isBlocking } from '#services/daemon/takeover/finding';
import { pruneWarning } from '#services/daemon/takeover/pruning';
import { type Inventory, inventoryMs } from '#services/daemon/takeover/steps';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { Client } from '#services/shared/client/client';
import { parseHostPort } from '#services/shared/host/address';
import { packageKind, runThroughSsh } from '#services/workflows/context/through-ssh';
import { connectShoal } from '../connect-shoal.ts';
import type { TakeoverContext } from '../context.ts';
import { defaultTakeoverPort, type StartFlags } from '../flags.ts';
import { inTime } from '../in-time.ts';
import {
  type MemberDeps,
  memberDeps,
  noteFindings,
  progressOf,
  warnOfUnshared,
} from '../member/deps.ts';
import { importChanges, importState, type Start } from '../member/import.ts';
import { enter, refuseOtherSwarm, shoalNodeId } from '../member/local-node.ts';
import { type DockerNode, dockerNodesOf, hasJoined, refuseDockerPort } from '../member/nodes.ts';
import { ShoalTakeover } from '../shoal.ts';

/** Each node copies from its own Engine, but pulls by digest may all go to one registry. */
const nodesAtOnceMax = 8;
/** The key is empty for a worker, and is then not read. */
const joinLine = sh`printf "%s\\n" "$key" | $sudo shoal takeover join --unlock-key-file /dev/stdin "$address"`;

/** Returns the port. Throws for a flag that would fail only after the import. */
async function checkFlags(flags: StartFlags): Promise<number> {
  if (flags.ssh === undefined && (flags.package !== undefined || flags.sshOption.length > 0)) {
    throw new Error('--package and --ssh-option need --ssh USER');
  }
  if (flags.ssh !== undefined && !/^[^\s@]+$/.test(flags.ssh)) {
    throw new Error(`invalid user "${flags.ssh}" for --ssh: give only a name, such as root`);
  }
  await packageKind(flags.package);
  const port = flags.port === undefined ? defaultTakeoverPort : parseInteger(flags.port, 'port', 1);
  if (port > portMax) throw new Error(`invalid port ${port} (want 1 to ${portMax})`);
  return port;
}

async function requireMoving(shoal: Client): Promise<void> {
  const { takeover } = await new ShoalTakeover(shoal).read();
  if (takeover?.value.phase === 'moving') return;
  if (takeover?.value.phase === 'finishing') {
    throw new Error('the takeover is being finished: repeat "shoal takeover finish"');
  }
  throw new Error("shoald's swarm has no takeover under way: there is nothing to start");
}

async function joinedNodes({ shoal, nodes }: Start): Promise<DockerNode[]> {
  const inShoal = await shoal.get<NodeJson[]>('/nodes');
  return nodes.filter(({ id }) => hasJoined(id, inShoal));
}

function inventoryOf({ deps, shoal }: Start, { id }: DockerNode): Promise<Inventory> {
  return inTime('its Engine', inventoryMs, deps.remoteSteps(shoal, id).inventory(), deps.clock);
}

/** The address of this manager, at which the other nodes join. */
async function ownAddress({ shoal, local }: Start): Promise<string> {
  const { ManagerStatus } = await shoal.get<NodeJson>(`/nodes/${local.member.nodeId}`);
  if (ManagerStatus?.Addr) return ManagerStatus.Addr;
  throw new Error('this node is not a manager of Shoal yet: see "shoal info", then try again');
}

async function resume(start: Start, flags: StartFlags, port: number): Promise<void> {
  const { context, shoal, local } = start;
  await enter(shoal, local, { port, managers: [] });
  await requireMoving(shoal);
  const used = parseHostPort(await ownAddress(start)).port;
  if (flags.port !== undefined && used !== port) {
    context.note(warningText(`--port is ignored, because the takeover has begun on port ${used}`));
  }
  const nodes = await joinedNodes(start);
  const limiter = new Limiter(nodesAtOnceMax);
  const read = await Promise.allSettled(
    nodes.map((node) => limiter.run(() => inventoryOf(start, node))),
  );
  // `prepareNodes` asks again, and reports the nodes that fail.
  await importChanges(
    start,
    read.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : [])),
  );
}

/** One node after the other, because ssh may ask questions. Returns the errors. */
async function joinThroughSsh(
  start: Start,
  { address, unlockKey }: { readonly address: string; readonly unlockKey: Uint8Array | undefined },
  flags: StartFlags,
): Promise<Error[]> {
  const joined = await joinedNodes(start);
  const errors: Error[] = [];
  for (const node of start.nodes.filter((one) => !joined.includes(one))) {
    const progress = progressOf(start.context, node.hostname);
    if (node.isDown || node.host === '') {
      progress('left out, because it is down in Docker');
      continue;
    }
    const target = `${flags.ssh}@${node.host}`;
    progress(`logging in as ${target}`);
    const key = node.isManager && unlockKey !== undefined ? renderUnlockKey(unlockKey) : '';
    const command = { values: { address, key }, line: joinLine };
    if (await runThroughSsh(start.context, target, command, flags)) continue;
    errors.push(new Error(`"shoal takeover join" has failed on ${node.hostname}: see above`));
  }
  return errors;
}

/** Gives each node the images of all services, because a task may start anywhere. Returns the errors. */
async function prepareNodes(start: Start, nodes: readonly DockerNode[]): Promise<Error[]> {
  const { context, deps, shoal, state } = start;
  const ofServices = state.store.services.flatMap(({ spec }) => spec?.task?.container?.image ?? []);
  const inventories: Inventory[] = [];
  const errors: Error[] = [];
  const prepare = async (node: DockerNode): Promise<void> => {
    const { id, hostname } = node;
    try {
      const inventory = await inventoryOf(start, node);
      inventories.push(inventory);
      const own = inventory.containers.flatMap(({ image, imageId }) => [image, imageId]);
      const running = inventory.tasks.map(({ imageId }) => imageId);
      const images = [...new Set([...ofServices, ...running, ...own])];
      const progress = progressOf(context, hostname);
      warnOfUnshared(await deps.remoteSteps(shoal, id).prepare({ images }, progress), progress);
    } catch (cause) {
      errors.push(new Error(`${hostname} is not prepared: ${messageOf(cause)}`, { cause }));
    }
  };
  const limiter = new Limiter(nodesAtOnceMax);
  await Promise.all(nodes.map((node) => limiter.run(() => prepare(node))));
  // Only now do the other nodes tell what their Engines have.
  const blockers = deps.convertState(state.store, inventories).findings.filter(isBlocking);
  noteFindings(context, warningLine('these keep their groups from moving:'), blockers);
  return errors;
}

function nextSteps(all: number, waiting: readonly DockerNode[], address: string): string {
  const started = `Shoal runs beside Docker on ${all - waiting.length} of ${all} nodes. No container was restarted.\n\n${pruneWarning}\n\n`;
  const move =
    '"shoal takeover plan" shows the groups, and "shoal takeover move GROUP" moves one.\n';
  if (waiting.length === 0) return `${started}Next, ${move}`;
  const commands = waiting.map(({ hostname, host, isManager, isDown }) => {
    const facts = [host, isManager ? 'manager' : 'worker', isDown ? 'down' : ''].filter(Boolean);
    return `  on ${hostname} (${facts.join(', ')}):\n    shoal takeover join ${address}\n`;
  });
  const port = parseHostPort(address).port;
  const intro = `Install Shoal on the other nodes, let them reach port ${port}/tcp of all managers, and run as root:\n\n`;
  return `${started}${intro}${commands.join('')}\nThen ${move}`;
}

export async function start(
  context: TakeoverContext,
  flags: StartFlags,
  deps: MemberDeps = memberDeps,
): Promise<void> {
  const port = await checkFlags(flags);
  const shoal = await connectShoal(context);
  const nodeId = await shoalNodeId(shoal, deps.clock, (text) => context.note(`${text}\n`));
  const source = await deps.readSource(context, flags, { isStarted: nodeId !== '' });
  const { engine, state, dockerHost, dockerRoot, unlockKey } = source;
  if (engine === undefined) {
    const remedy =
      'start it, or use "shoal cluster restore --from-docker" for a swarm that is gone';
    throw new Error(`a takeover needs the Docker Engine at ${dockerHost}: ${remedy}`);
  }
  const { member } = state;
  refuseOtherSwarm(nodeId, member);
  const listed = await answerOf(engine, engine.get<NodeJson[]>('/nodes'));
  const managers = listed.flatMap(({ ManagerStatus }) => ManagerStatus?.Addr || []);
  refuseDockerPort(port, managers, 'choose another one with --port');
  const nodes = dockerNodesOf(listed);
  const own = nodes.find(({ id }) => id === member.nodeId);
  const local = { member, nodeAddr: own?.host ?? '', dockerHost, dockerRoot };
  const progress = progressOf(context, own?.hostname ?? member.nodeId);
  const found: Start = { context, deps, shoal, engine, local, state, nodes, progress };
  await (nodeId === '' ? importState(found, port) : resume(found, flags, port));
  const address = await ownAddress(found);
  const errors =
    flags.ssh === undefined ? [] : await joinThroughSsh(found, { address, unlockKey }, flags);
  const joined = await joinedNodes(found);
  errors.push(...(await prepareNodes(found, joined)));
  // A request that was given up would keep the command from ending.
  shoal.close();
  const waiting = nodes.filter((node) => !joined.includes(node));
  if (errors.length === 0 || waiting.length > 0) {
    context.print(nextSteps(nodes.length, waiting, address));
  }
  if (errors.length === 0) return;
  throw new AggregateError([...errors, new Error('repeat "shoal takeover start" to continue')]);
}
