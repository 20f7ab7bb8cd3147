/**
 * Fills the managers' large bounded stores: the backlogs of task events and of changes, and the Raft
 * log. Ordinary work would take weeks for that, and their growth would look like a leak, or hide one.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { systemClock } from '#lib/clock';
import { type AppsLab, deadlineMs } from '../e2e/apps/lab.ts';
import { waitFor } from '../e2e/support/wait.ts';

const replicas = 300;
const configsPerRound = 250;
/** Each store takes fewer than 100 rounds. One that takes this many has no bound. */
const roundsMax = 400;
/** The log is cut back to the snapshot before the last. */
const snapshotsMin = 3;

/** Returns the id of the new object. */
async function create(lab: AppsLab, kind: string, spec: object): Promise<string> {
  const { status, body } = await lab.http('m1', 'POST', `/${kind}/create`, spec);
  assert.equal(status, 201, body);
  return JSON.parse(body).ID;
}

async function remove(lab: AppsLab, kind: string, id: string): Promise<void> {
  const { status, body } = await lab.http('m1', 'DELETE', `/${kind}/${id}`);
  assert.ok(status < 300, body);
}

/** The tasks fit on no node, so they cost no containers. */
async function addTaskEvents(lab: AppsLab): Promise<void> {
  const id = await create(lab, 'services', {
    Name: 'filler',
    Mode: { Replicated: { Replicas: replicas } },
    TaskTemplate: {
      ContainerSpec: { Image: 'busybox' },
      Placement: { Constraints: ['node.labels.filler==true'] },
    },
  });
  const awaitTasks = (count: number): Promise<unknown> =>
    waitFor(`${count} tasks`, deadlineMs, async () => {
      return (await lab.get<unknown[]>('m1', '/tasks')).length === count;
    });
  await awaitTasks(replicas);
  await remove(lab, 'services', id);
  await awaitTasks(0);
}

async function addChanges(lab: AppsLab): Promise<void> {
  await Promise.all(
    Array.from({ length: configsPerRound }, async (_, at) => {
      const id = await create(lab, 'configs', { Name: `filler-${at}`, Data: btoa('filler') });
      await remove(lab, 'configs', id);
    }),
  );
}

async function hasEventsUntil(lab: AppsLab, type: string, untilMs: number): Promise<boolean> {
  const filters = encodeURIComponent(JSON.stringify({ type: [type] }));
  const path = `/events?after=oldest&until=${untilMs / 1000}&filters=${filters}`;
  const { status, body } = await lab.http('m1', 'GET', path);
  assert.equal(status, 200, body);
  return body.trim() !== '';
}

/** Call it while the swarm has no services. Returns what it took, for the log of the run. */
export async function fillStores(lab: AppsLab): Promise<string> {
  const snapshots = new Set<string>();
  /** Repeats `add` until `isFull`, and returns the number of rounds. */
  const repeat = async (what: string, add: typeof addChanges, isFull: () => Promise<boolean>) => {
    let rounds = 0;
    for (; !(await isFull()); rounds++) {
      assert.ok(rounds < roundsMax, `${what} is still not full after ${roundsMax} rounds`);
      await add(lab);
      const names = readdirSync(lab.path('m1', 'data/swarm/raft/snapshots'));
      for (const name of names) snapshots.add(name.replace(/\..*/, ''));
    }
    return rounds;
  };
  /** A backlog is full once it has dropped the events of the first round. */
  const fillBacklog = async (type: string, add: typeof addChanges): Promise<number> => {
    await add(lab);
    const firstMs = systemClock.now();
    const isFull = async (): Promise<boolean> => !(await hasEventsUntil(lab, type, firstMs));
    assert.ok(!(await isFull()), `the first round has made no ${type} events`);
    return 1 + (await repeat(`the backlog of ${type} events`, add, isFull));
  };
  const changes = await fillBacklog('config', addChanges);
  const services =
    (await fillBacklog('task', addTaskEvents)) +
    (await repeat('the Raft log', addTaskEvents, async () => snapshots.size >= snapshotsMin));
  return `${services * replicas} tasks, ${changes * configsPerRound} configs, ${snapshots.size} snapshots`;
}
