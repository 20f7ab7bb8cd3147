/** Collects what `check` and `plan` report on: Docker's state, and what its nodes have. Only reads. */

import { type Clock, systemClock } from '#lib/clock';
import { hasCode, isShoalError, messageOf } from '#lib/errors';
import { compareNatural } from '#lib/text/natural';
import { visible } from '#lib/text/visible';
import { hostnameOf } from '#model/node/basics';
import type { StoreSnapshot } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { nameOf } from '#services/daemon/takeover/findings';
import { readInventory } from '#services/daemon/takeover/inventory';
import { type Inventory, inventoryMs } from '#services/daemon/takeover/steps';
import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import type { InfoJson } from '#services/shared/api-types/node';
import type { Client } from '#services/shared/client/client';
import { connectShoal } from '../connect-shoal.ts';
import type { TakeoverContext } from '../context.ts';
import type { DiscardFlags, DockerFlags } from '../flags.ts';
import { inTime } from '../in-time.ts';
import { parkedConstraint } from '../move/parking.ts';
import { groupsOf } from '../plan/groups.ts';
import type { GroupRecord } from '../record.ts';
import { ShoalTakeover, type TakeoverState } from '../shoal.ts';
import { serviceClashes, volumeClashes } from './clashes.ts';
import { readSource, type Source } from './source.ts';
import { readInventories, stepsOf } from './systems.ts';

const shoalAnswerMs = 10_000;
const unknownText = 'shoald cannot tell whether a takeover has started';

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
  readonly discardsVolumes?: boolean;
  /** Absent before `start`. */
  readonly shoal?: {
    readonly nodes: readonly NodeJson[];
    /** By node id: why the node has not answered. */
    readonly silent: ReadonlyMap<string, string>;
    readonly clashes: readonly Finding[];
  };
}

interface Started extends TakeoverState {
  readonly shoal: Client;
  readonly nodes: readonly NodeJson[];
  readonly services: readonly ServiceJson[];
}

/** What shoald says about a takeover that has not finished. */
interface Asked {
  readonly started?: Started;
  /** Why no manager of Shoal could be asked, as on a machine without Shoal. */
  readonly absence?: string;
}

async function readTakeover(shoal: Client): Promise<Asked> {
  const { LocalNodeState: state, ControlAvailable } = (await shoal.get<InfoJson>('/info')).Swarm;
  if (state === 'inactive') return {};
  if (state === 'locked') throw new Error('it is locked: run "shoal swarm unlock"');
  if (!ControlAvailable) {
    if (state === 'active') return { absence: 'this node is a worker in Shoal' };
    throw new Error(`its swarm is in the state ${state}: see "shoal info"`);
  }
  const stored = await new ShoalTakeover(shoal).read();
  if (stored.takeover === undefined || stored.takeover.value.phase === 'finished') return {};
  const [nodes, services] = await Promise.all([
    shoal.get<NodeJson[]>('/nodes'),
    shoal.get<ServiceJson[]>('/services'),
  ]);
  return { started: { ...stored, shoal, nodes, services } };
}

/** Throws if there is a shoald that cannot tell. */
async function findTakeover(context: TakeoverContext, clock: Clock): Promise<Asked> {
  let shoal: Client | undefined;
  try {
    shoal = await inTime('it', shoalAnswerMs, connectShoal(context), clock);
    return await inTime('it', shoalAnswerMs, readTakeover(shoal), clock);
  } catch (error) {
    (shoal ?? context.client()).close();
    const cause = error instanceof Error ? error.cause : undefined;
    const isAbsent =
      hasCode(error, 'not_found') || hasCode(cause, 'ENOENT', 'ECONNREFUSED', 'EACCES');
    if (isAbsent && shoal === undefined) return { absence: messageOf(error) };
    throw new Error(`${unknownText}: ${messageOf(error)}`, { cause: error });
  }
}

/** A report would advise to restore a parked service, which may run in Shoal. */
function noteAbsence(context: TakeoverContext, absence: string, { services }: StoreSnapshot): void {
  const parked = services.find(({ spec }) =>
    spec?.task?.placement?.constraints.includes(parkedConstraint),
  );
  if (parked !== undefined) {
    throw new Error(
      `a takeover has moved service ${nameOf(parked)}, and only a manager of Shoal knows more: ${absence}`,
    );
  }
  context.note(`Note: ${unknownText}, so this report assumes none: ${visible(absence)}\n`);
}

/** Once a takeover has started, the Engine gives the unlock key and need not lead. */
async function readDocker(
  context: TakeoverContext,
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
  const { inventories: byId, silent } = await readInventories(started.shoal, docker);
  const inventories = [...byId.values()];
  const reasonOf = (id: string): string => silent.get(id) ?? 'it is down in Docker';
  const records = started.groups.map(({ value }) => value);
  const fixed = records.map(({ group }) => group);
  const waiting = groupsOf(docker, inventories, fixed).slice(fixed.length);
  const clashes = [
    ...serviceClashes(waiting, docker.services, started.services),
    ...(await volumeClashes(waiting, inventories, (id) => stepsOf(started.shoal, id))),
  ];
  const unexamined = unexaminedOf(docker, [...byId.keys()], reasonOf);
  const shoal = { nodes: started.nodes, silent, clashes };
  return { docker, inventories, unexamined, records, shoal };
}

export async function survey(
  context: TakeoverContext,
  flags: DockerFlags & DiscardFlags,
  clock: Clock = systemClock,
): Promise<Survey> {
  const { started: found, absence } = await findTakeover(context, clock);
  const source = await readDocker(context, flags, found !== undefined);
  const { store: docker } = source.state;
  // The folder may be that of another swarm.
  const isSame = docker.nodes.some(({ id }) => id === found?.takeover?.value.nodeId);
  try {
    if (absence !== undefined) noteAbsence(context, absence, docker);
    const read = found && isSame ? surveyNodes(docker, found) : surveyAlone(source, clock);
    return { ...(await read), discardsVolumes: flags.discardAnonymousVolumes === true };
  } finally {
    // A request that was given up would keep the command from ending.
    source.engine?.close();
    found?.shoal.close();
  }
}
