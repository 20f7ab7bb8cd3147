/** Collects what `check` and `plan` report on: Docker's state, and what its nodes have. Only reads. */
import { type Clock, systemClock } from '#lib/clock';
import { isShoalError, messageOf } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { visible } from '#lib/text/visible';
import type { Node, StoreSnapshot } from '#proto/gen/swarm';
import type { Client } from '#services/cli/client';
import type { DockerFlags } from '#services/cli/commands/takeover/flags';
import type { Context } from '#services/cli/context';
import { compareNatural } from '#services/cli/output/natural';
import { connectShoal } from '../connect-shoal.ts';
import { hostnameOf } from '../import/findings.ts';
import { inTime } from '../in-time.ts';
import { readInventory } from '../node/inventory.ts';
import { remoteSteps } from '../node/remote.ts';
import { type Inventory, inventoryMs } from '../node/steps.ts';
import type { GroupRecord } from '../record.ts';
import { ShoalTakeover, type TakeoverState } from '../shoal.ts';
import { readSource, type Source } from './source.ts';

const shoalAnswerMs = 10_000;
const nodesAtOnceMax = 16;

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
}

interface Started extends TakeoverState {
  readonly shoal: Client;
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
    return isOpen ? { ...state, shoal } : undefined;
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

export async function survey(
  context: Context,
  flags: DockerFlags,
  clock: Clock = systemClock,
): Promise<Survey> {
  const found = await findTakeover(context, clock);
  const { state, engine } = await readDocker(context, flags, found !== undefined);
  const { store: docker, member } = state;
  // The folder may be that of another swarm.
  const isSame = docker.nodes.some(({ id }) => id === found?.takeover?.value.nodeId);
  const started = isSame ? found : undefined;
  const examine = async (node: Node): Promise<Inventory | Unexamined> => {
    const hostname = hostnameOf(node);
    if (node.id === member.nodeId && engine !== undefined) {
      return inTime('it', inventoryMs, readInventory(engine), clock).catch((cause: unknown) => {
        throw new Error(`cannot examine the Docker Engine: ${messageOf(cause)}`, { cause });
      });
    }
    if (started === undefined) return { hostname, reason: 'no takeover has started' };
    const inventory = remoteSteps(started.shoal, node.id).inventory();
    return inTime('its Engine', inventoryMs, inventory, clock).catch((error: unknown) => ({
      hostname,
      reason: messageOf(error),
    }));
  };
  const limiter = new Limiter(nodesAtOnceMax);
  const nodes = [...docker.nodes].sort((a, b) => compareNatural(hostnameOf(a), hostnameOf(b)));
  try {
    const results = await Promise.all(nodes.map((node) => limiter.run(() => examine(node))));
    return {
      docker,
      inventories: results.filter((result) => 'nodeId' in result),
      unexamined: results.filter((result) => 'reason' in result),
      records: started?.groups.map(({ value }) => value),
    };
  } finally {
    // A request that was given up would keep the command from ending.
    engine?.close();
    found?.shoal.close();
  }
}
