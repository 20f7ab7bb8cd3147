/** Collects what `check` and `plan` report on: Docker's state, and what its nodes have. Only reads. */
import { type Clock, systemClock } from '#lib/clock';
import { isShoalError, messageOf } from '#lib/errors';
import { visible } from '#lib/text/visible';
import type { StoreSnapshot } from '#proto/gen/swarm';
import type { NodeJson } from '#services/api-types/cluster';
import type { Client } from '#services/cli/client';
import type { DockerFlags } from '#services/cli/commands/takeover/flags';
import type { Context } from '#services/cli/context';
import { compareNatural } from '#services/cli/output/natural';
import { connectShoal } from '../connect-shoal.ts';
import { hostnameOf } from '../import/findings.ts';
import { inTime } from '../in-time.ts';
import { readInventory } from '../node/inventory.ts';
import { type Inventory, inventoryMs } from '../node/steps.ts';
import type { GroupRecord } from '../record.ts';
import { ShoalTakeover, type TakeoverState } from '../shoal.ts';
import { readSource, type Source } from './source.ts';
import { readInventories } from './systems.ts';

const shoalAnswerMs = 10_000;

export interface Unexamined {
  readonly hostname: string;
  readonly reason: string;
}

export interface Survey {
  readonly docker: StoreSnapshot;
  readonly inventories: readonly Inventory[];
  readonly unexamined: readonly Unexamined[];
  /** The groups whose move has begun. Undefined before `start`. */
  readonly records: readonly GroupRecord[] | undefined;
  /** Absent before `start`. */
  readonly shoal?: {
    readonly nodes: readonly NodeJson[];
    /** By node id: why the node has not answered. */
    readonly silent: ReadonlyMap<string, string>;
  };
}

interface Started extends TakeoverState {
  readonly shoal: Client;
  readonly nodes: readonly NodeJson[];
}

/** Undefined unless this machine's shoald is a manager in a takeover that has not finished. */
async function findTakeover(context: Context, clock: Clock): Promise<Started | undefined> {
  const shoal = await inTime('shoald', shoalAnswerMs, connectShoal(context), clock).catch(() => {
    context.client().close();
    return undefined;
  });
  if (shoal === undefined) return undefined;
  const read = async (): Promise<Started | undefined> => {
    const { Swarm } = await shoal.get<{ Swarm: { ControlAvailable: boolean } }>('/info');
    if (!Swarm.ControlAvailable) return undefined;
    const state = await new ShoalTakeover(shoal).read();
    const isOpen = state.takeover !== undefined && state.takeover.value.phase !== 'finished';
    return isOpen ? { ...state, shoal, nodes: await shoal.get<NodeJson[]>('/nodes') } : undefined;
  };
  return inTime('shoald', shoalAnswerMs, read(), clock).catch((error: unknown) => {
    shoal.close();
    context.note(
      `Cannot ask shoald whether a takeover has started: ${visible(messageOf(error))}\n`,
    );
    return undefined;
  });
}

/** Once a takeover has started, the Engine gives the unlock key and need not lead. */
async function readDocker(
  context: Context,
  flags: DockerFlags,
  isStarted: boolean,
): Promise<Source> {
  try {
    return await readSource(context, flags, { isStarted, mayBeCopy: true });
  } catch (error) {
    if (!isStarted || !isShoalError(error, 'unavailable')) throw error;
    return readSource(context, flags);
  }
}

function unexaminedOf(
  { nodes }: StoreSnapshot,
  examined: readonly string[],
  reasonOf: (nodeId: string) => string,
): Unexamined[] {
  return nodes
    .filter(({ id }) => !examined.includes(id))
    .map((node) => ({ hostname: hostnameOf(node), reason: reasonOf(node.id) }))
    .sort((a, b) => compareNatural(a.hostname, b.hostname));
}

async function surveyAlone({ state, engine }: Source, clock: Clock): Promise<Survey> {
  const { store: docker, member } = state;
  const examine = (local: Client): Promise<Inventory> =>
    inTime('it', inventoryMs, readInventory(local), clock).catch((cause: unknown) => {
      throw new Error(`cannot examine the Docker Engine: ${messageOf(cause)}`, { cause });
    });
  const inventories = engine === undefined ? [] : [await examine(engine)];
  const examined = engine === undefined ? [] : [member.nodeId];
  const unexamined = unexaminedOf(docker, examined, () => 'no takeover has started');
  return { docker, inventories, unexamined, records: undefined };
}

/** Asks the nodes in the same way as a move. */
async function surveyNodes(docker: StoreSnapshot, started: Started): Promise<Survey> {
  const { inventories, silent } = await readInventories(started.shoal, docker);
  const reasonOf = (id: string): string => silent.get(id) ?? 'it is down in Docker';
  return {
    docker,
    inventories: [...inventories.values()],
    unexamined: unexaminedOf(docker, [...inventories.keys()], reasonOf),
    records: started.groups.map(({ value }) => value),
    shoal: { nodes: started.nodes, silent },
  };
}

export async function survey(
  context: Context,
  flags: DockerFlags,
  clock: Clock = systemClock,
): Promise<Survey> {
  const found = await findTakeover(context, clock);
  const source = await readDocker(context, flags, found !== undefined);
  const { store: docker } = source.state;
  // The folder may be that of another swarm.
  const isSame = docker.nodes.some(({ id }) => id === found?.takeover?.value.nodeId);
  try {
    return await (found && isSame ? surveyNodes(docker, found) : surveyAlone(source, clock));
  } finally {
    // A request that was given up would keep the command from ending.
    source.engine?.close();
    found?.shoal.close();
  }
}
