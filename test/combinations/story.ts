/**
 * What users do with a service. Each combination lives through all of it, so each triple of two
 * settings and an action occurs, too. The services of one swarm take each step together.
 */
import {
  allowedNodes,
  type Change,
  fillsNode,
  isTied,
  isTogether,
  roomOn,
  sharesVolume,
} from './room.ts';
import { allOf, type Expectation, isUpdating, listed, runningOf, type Subject } from './subject.ts';
import { type Availability, broken, type Seen, type Swarm } from './swarm.ts';
import { baseOf, type Combination, defaults, isGlobal, isJob, table } from './table.ts';

type Action = (subjects: readonly Subject[], swarm: Swarm) => Promise<void>;

function forEach(act: (subject: Subject) => Promise<void>): Action {
  return async (subjects) => void (await Promise.all(subjects.map(act)));
}

/** The service exists before the one that it waits for. */
async function create(subject: Subject): Promise<void> {
  await subject.deploy(subject.specOf(subject.version));
  await subject.deployBase();
  await subject.settle('the service starts');
}

async function scale(subject: Subject): Promise<void> {
  const { combination } = subject;
  if (isGlobal(combination)) return;
  for (const replicas of [combination.replicas + 1, 0, combination.replicas]) {
    if (isJob(combination)) subject.version = subject.nextVersion();
    await subject.deploy(subject.specOf(subject.version, {}, replicas));
    await subject.settle(`scaling to ${replicas} ends`, replicas);
  }
}

/** A migration runs before the update. */
async function update(subject: Subject, change: Change = 'update'): Promise<void> {
  subject.version = subject.nextVersion();
  if (subject.combination.dependency === 'completed') await subject.deployBase();
  if (!(await subject.begin(subject.version, change))) await subject.makeRoom();
  await subject.finish(change);
}

/** Replicas stay with the files of their bind mounts if their nodes have room. */
async function updateInPlace(subject: Subject): Promise<void> {
  const { combination, swarm, name } = subject;
  const places = (seen: Seen): string =>
    runningOf(seen)
      .map(({ slot, node }) => `${slot}@${node}`)
      .sort()
      .join();
  const before = places(await swarm.see(name));
  await update(subject);
  if (!combination.mount.startsWith('bind') || fillsNode(combination)) return;
  await subject.expect('the replicas keep their folders', (seen) =>
    places(seen) === before ? undefined : `they were at ${before}`,
  );
}

/** Like an update, the restarts wait for a replica that fits nowhere, so the user scales down. */
async function updateBase(subject: Subject): Promise<void> {
  const { combination, swarm, name, setting, version } = subject;
  if (combination.dependency !== 'restart') return;
  const old = new Set(runningOf(await swarm.see(name)).map(({ id }) => id));
  const next = subject.nextVersion();
  await subject.deployBase();
  await swarm.until(`the dependency of ${name} is updated`, async () => {
    const base = await swarm.see(baseOf(setting));
    const isUpdated = base.update === 'completed' && runningOf(base)[0]?.version === next;
    return isUpdated ? undefined : `its update is ${base.update}`;
  });
  await subject.deploy(subject.specOf(version, {}, subject.fitting()));
  await subject.expect('the tasks restart', (seen) =>
    runningOf(seen).some(({ id }) => old.has(id)) ? 'an old task runs' : undefined,
  );
  await subject.settle('the restart ends', subject.fitting());
  await subject.deploy(subject.specOf(version));
  await subject.settle('the replicas return');
}

/**
 * One update takes all settings away, except those of updates. The next one brings them back. A
 * replica that has fitted nowhere is left out: with it, the old tasks can block each other's nodes
 * in a ring, and the update stays a listed problem.
 */
async function changeSettings(subject: Subject): Promise<void> {
  const { combination } = subject;
  const { mode, order, parallelism, failure } = combination;
  const replicas = table.replicas.findLast((count) => count <= subject.fitting()) ?? 1;
  subject.combination = { ...defaults, mode, replicas, order, parallelism, failure };
  await update(subject);
  subject.combination = { ...combination, replicas };
  await update(subject, 'new settings');
  subject.combination = combination;
  await subject.deploy(subject.specOf(subject.version));
  await subject.settle('the replicas return');
}

function failureOf(subject: Subject): Expectation {
  const { combination } = subject;
  const state =
    (wanted: string): Expectation =>
    ({ update }) =>
      update === wanted ? undefined : `the update is not ${wanted}`;
  if (isJob(combination)) {
    const hasFailed = ({ tasks }: Seen): boolean =>
      tasks.some((it) => it.version === broken && it.state === 'failed');
    return allOf((seen) => (hasFailed(seen) ? undefined : 'no task has failed'), listed);
  }
  if (combination.release !== 'none' || combination.failure === 'rollback') {
    return allOf(state('rollback_completed'), subject.runs(), listed);
  }
  const mustServe =
    combination.route === 'route' &&
    combination.health === 'none' &&
    combination.order === 'start-first';
  const serves: Expectation = (seen) => {
    const old = runningOf(seen).filter((it) => it.isWanted && it.version === subject.version);
    return mustServe && old.length < subject.fitting() ? 'an old task was stopped' : undefined;
  };
  return allOf(state(combination.failure === 'pause' ? 'paused' : 'completed'), listed, serves);
}

/** The failure action applies, and the next good version repairs the service. */
async function failUpdate(subject: Subject): Promise<void> {
  if (await subject.begin(broken)) {
    await subject.expect('a bad update ends', subject.orWaits('repair', failureOf(subject)));
  }
  await update(subject, 'repair');
}

/** An update that waits for room is rolled back in its middle. */
async function rollBack(subject: Subject): Promise<void> {
  const { version, swarm, name, combination } = subject;
  subject.version = subject.nextVersion();
  const isBegun = await subject.begin(subject.version);
  if (isBegun) {
    const ends = isJob(combination) ? subject.completes() : subject.runs();
    await subject.expect('the update ends', subject.orWaits('update', ends));
    await swarm.rollBack(name);
  }
  subject.version = version;
  await subject.finish('rollback');
}

function hasLeft(node: string): Expectation {
  return (seen) =>
    runningOf(seen).some((it) => it.node === node) ? `a task runs on ${node}` : undefined;
}

/** A node of each service. */
async function nodesOf(subjects: readonly Subject[], swarm: Swarm): Promise<Set<string>> {
  const all = await Promise.all(subjects.map(({ name }) => swarm.see(name)));
  return new Set(
    all.flatMap(({ tasks }) => tasks.find((it) => it.node && it.isWanted)?.node ?? []),
  );
}

/** What must hold while the node is drained. `before` is the service before the drain. */
function drained(subject: Subject, node: string, isCareful: boolean, before: Seen): Expectation {
  const { combination, swarm } = subject;
  const others = swarm.nodes.filter(({ name }) => name !== node);
  const isEmpty = hasLeft(node);
  if (isJob(combination)) {
    return allowedNodes(combination, others).length === 0 || isTied(combination)
      ? isEmpty
      : subject.completes(subject.wanted(others));
  }
  const runs = (count: number): Expectation => subject.runs(count, subject.wanted(others));
  if (isGlobal(combination)) return allOf(isEmpty, runs(subject.fitting(others)));
  const running = runningOf(before);
  const elsewhere = running.filter((it) => it.node !== node).length;
  if (!isCareful)
    return allOf(isEmpty, runs(isTied(combination) ? elsewhere : subject.fitting(others)));
  const used = new Set(running.map((it) => it.node));
  // A folder does not move.
  const hasPlace =
    combination.mount !== 'bind' &&
    roomOn(combination, others) >= running.length &&
    (!sharesVolume(combination) ||
      allowedNodes(combination, others).some(({ name }) => !subject.visited.has(name)));
  return allOf(runs(running.length), hasPlace || !used.has(node) ? isEmpty : listed);
}

/** Drains, in turn, a node of each service. A job runs meanwhile. */
function drain(availability: Availability): Action {
  const isCareful = availability === 'careful drain';
  return async (subjects, swarm) => {
    for (const node of await nodesOf(subjects, swarm)) {
      const before = await Promise.all(subjects.map(({ name }) => swarm.see(name)));
      const awaitEnd = async (subject: Subject): Promise<Seen> => {
        if (isJob(subject.combination)) {
          subject.version = subject.nextVersion();
          await subject.begin(subject.version);
        }
        if (isCareful) subject.homes.clear();
        const end = drained(subject, node, isCareful, before[subjects.indexOf(subject)] as Seen);
        return subject.expect(`the ${availability} of ${node} ends`, end);
      };
      await swarm.setAvailability(node, availability);
      const globals = subjects.filter(({ combination }) => combination.mode === 'global');
      const after = await Promise.all(subjects.filter((it) => !globals.includes(it)).map(awaitEnd));
      // The task of a global service stays as long as a replica of any service does.
      const isEmpty = after.every((seen) => hasLeft(node)(seen) === undefined);
      if (isEmpty) await Promise.all(globals.map(awaitEnd));
      await swarm.setAvailability(node, 'active');
      await forEach((subject) => subject.settle(`${node} returns`))(subjects, swarm);
    }
  };
}

/** A volume moves only to a node with room for all its replicas, so the user scales down first. */
async function drainCarefully(subjects: readonly Subject[], swarm: Swarm): Promise<void> {
  const crowded = subjects
    .map((subject) => ({ subject, row: subject.combination }))
    .filter(({ row }) => isTogether(row) && fillsNode(row) && !isJob(row));
  const scaleTo = async (subject: Subject, row: Combination): Promise<void> => {
    subject.combination = row;
    await subject.deploy(subject.specOf(subject.version));
    await subject.settle(`scaling to ${row.replicas} ends`);
  };
  for (const { subject, row } of crowded) await scaleTo(subject, { ...row, replicas: 1 });
  await drain('careful drain')(subjects, swarm);
  for (const { subject, row } of crowded) await scaleTo(subject, row);
}

/** The drain begins while the first new task starts, and ends before the update has to. */
async function drainInUpdate(subjects: readonly Subject[], swarm: Swarm): Promise<void> {
  const [node = ''] = await nodesOf(subjects, swarm);
  const isBegun = new Map<Subject, boolean>();
  await forEach(async (subject) => {
    subject.version = subject.nextVersion();
    isBegun.set(subject, await subject.begin(subject.version));
  })(subjects, swarm);
  await swarm.setAvailability(node, 'drain');
  await forEach(async (subject) => {
    await subject.expect(`the drain of ${node} ends`, hasLeft(node));
  })(subjects, swarm);
  await swarm.setAvailability(node, 'active');
  await forEach(async (subject) => {
    if (!isBegun.get(subject)) await subject.makeRoom();
    await subject.finish('repair');
  })(subjects, swarm);
}

async function remove(subject: Subject): Promise<void> {
  const { swarm, name, setting, combination } = subject;
  await swarm.remove(name);
  if (combination.dependency !== 'none') await swarm.remove(baseOf(setting));
  await subject.expect('the service is removed', (seen) =>
    seen.tasks.length > 0 || isUpdating(seen) ? 'tasks are left' : undefined,
  );
}

export const actions = {
  create: forEach(create),
  scale: forEach(scale),
  update: forEach(updateInPlace),
  'change the settings': forEach(changeSettings),
  'update a dependency': forEach(updateBase),
  'fail an update': forEach(failUpdate),
  'roll back': forEach(rollBack),
  drain: drain('drain'),
  'drain carefully': drainCarefully,
  'drain in an update': drainInUpdate,
  remove: forEach(remove),
} as const satisfies Record<string, Action>;

export type ActionName = keyof typeof actions;

/** The actions between `create` and `remove`. They may come in any order. */
export const changes = (Object.keys(actions) as ActionName[]).slice(1, -1);
