import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sentenceOf } from '#model/reasons/sentences';
import type {
  DrainedVolumeJson,
  LeavingTaskJson,
  OperationJson,
} from '#services/shared/api-types/volume-operations';
import { on, operation, replica } from '../../testing/operations.ts';
import { type Answer, type Outcome, shoal } from '../../testing/shoal.ts';

const failed = operation({ ID: 'op0', Phase: 'failed', Error: 'full' });
const succeeded = operation({ Phase: 'succeeded' });
const db = { Name: 'db', Needed: true };

function state(TasksLeft: number, ...Volumes: readonly DrainedVolumeJson[]): Answer {
  return { body: { ...on('w1'), NodeState: 'ready', TasksLeft, Volumes } };
}

/** The first state and the first list are those at the start of the command. */
function drain(
  [begun = {}, ...states]: readonly Answer[],
  lists: readonly (readonly OperationJson[])[],
  tasks: readonly (readonly object[])[] = [[]],
  flags: readonly string[] = [],
): Promise<Outcome> {
  const answers = {
    'POST /shoal/v1/nodes/w1/drain': begun,
    'GET /shoal/v1/nodes/id-w1/drain': states,
    'GET /shoal/v1/volume-operations': lists.map((body) => ({ body })),
    'GET /shoal/v1/volume-operations/op1/replicas': [replica('preparing'), replica('running')],
    'GET /tasks': tasks.map((body) => ({ body })),
    'GET /nodes/id-w1': {
      body: { ID: 'id-w1', Version: { Index: 1 }, Spec: { Availability: 'drain' } },
    },
    'POST /nodes/id-w1/update': {},
    'GET /services': { body: [{ ID: 's1', Spec: { Name: 'web' } }] },
    'POST /shoal/v1/volumes/db/move': { body: operation() },
  };
  return shoal(['node', 'drain', ...flags, 'w1'], { answers });
}

test('node drain: → waits for the moves, the other tasks and the moved task', async () => {
  const idle = {
    Name: 'tmp',
    Needed: false,
    Refusal: 'volume tmp cannot change the node: it is tied',
  };
  const { code, out, err } = await drain(
    [state(2, db), state(2, db), state(0), state(1, idle), state(0, idle)],
    [[], [], [operation({ Phase: 'committed' })], [succeeded]],
  );
  assert.deepEqual([code, out], [0, 'Moved db from w1 to w2\nNode w1 is drained\n']);
  assert.deepEqual(err.trimEnd().split('\n'), [
    'move of db from w1: waits for its turn',
    'move of db from w1 to w2: committed',
    '1 task left on w1',
    'task pg.1: preparing',
    'task pg.1: running',
    'Note: volume tmp stays on node w1: it is tied',
  ]);
});

test('node drain: a move fails, a needed volume stays, or the node is down → exit code 1', async () => {
  const blocked = { Name: 'logs', Needed: true, Refusal: 'no node has room' };
  const { code, out, err } = await drain(
    [state(1, db), state(1, { ...db, Move: failed }, blocked)],
    [[], [failed]],
  );
  assert.deepEqual([code, out], [1, '']);
  assert.match(err, /has failed: full\n.*logs stays on node w1, and a task needs it: no node has/);
  assert.match(err, /their data there, run "shoal node drain --keep-volumes --stop-tasks w1"/);
  const down = { body: { ...on('w1'), NodeState: 'down', TasksLeft: 1, Volumes: [db] } };
  assert.match((await drain([down, down], [[]])).err, /Error: .*needs it: the node is down\n$/);
});

test('node drain: again after a failed move → repeats that move', async () => {
  const { code, seen } = await drain(
    [state(1, { ...db, Move: failed }), state(0)],
    [[failed], [failed, succeeded]],
  );
  assert.deepEqual([code, seen[3]?.body], [0, { From: 'id-w1' }]);
});

const web = { Name: 'web.1', ServiceID: 's1', Slot: 1 };

function leaving(...tasks: readonly Partial<LeavingTaskJson>[]): Answer {
  const Leaving = tasks.map((task) => ({ ...web, ...task }));
  return {
    body: { ...on('w1'), NodeState: 'ready', TasksLeft: tasks.length, Leaving, Volumes: [] },
  };
}

function replacement(State: string, DesiredState = 'running', Err = ''): object[] {
  return [
    { ID: 't2', ServiceID: 's1', Slot: 1, NodeID: 'id-w2', DesiredState, Status: { State, Err } },
  ];
}

test('node drain: the node is empty → returns only when the replacement runs', async () => {
  const states = [leaving({}), leaving({}), leaving({ Stopping: true }), state(0)];
  const tasks = [[], [], replacement('starting'), replacement('running')];
  const { code, out, err } = await drain(states, [[]], tasks);
  assert.deepEqual([code, out], [0, 'Node w1 is drained\n']);
  assert.deepEqual(err.trimEnd().split('\n'), [
    'task web.1: waits for its replacement',
    'task web.1: stopping',
    'task web.1: starting',
    'task web.1: running',
  ]);
});

test('node drain: the replacement fails for good after the stop → exit code 1', async () => {
  const tasks = [[], [], replacement('failed', 'shutdown', 'exit code 3')];
  const { code, err } = await drain([leaving({}), state(0)], [[]], tasks);
  assert.equal(code, 1);
  assert.match(err, /web\.1 has left, but its replacement does not run: exit code 3/);
});

test('node drain: a task failed before the one that leaves → its error is not shown', async () => {
  const left = { ...replacement('shutdown', 'shutdown')[0], NodeID: 'id-w1' };
  const history = [...replacement('failed', 'shutdown', 'exit code 3'), left];
  const tasks = [[], [], [...history, ...replacement('starting')], replacement('running')];
  assert.match((await drain([leaving({}), state(0)], [[]], tasks)).err, /web\.1: starting\n/);
});

test('node drain: a task is stuck → waits for the others, then names it', async () => {
  const pinned = { Problem: 'no suitable node', Stuck: true };
  const both = Array.from({ length: 20 }, () => leaving(pinned, { Name: 'web.2', Slot: 2 }));
  const { code, err, seen } = await drain([...both, leaving(pinned)], [[]]);
  assert.equal(code, 1);
  assert.equal(seen.filter(({ request }) => request.endsWith('/drain')).length, 21);
  assert.match(err, /node drain --stop-tasks w1".*web.1 keeps running on w1: no suitable node\n$/s);
});

test('node drain --stop-tasks: a task is stuck → stopped by a plain drain, with a warning', async () => {
  const stuck = Array.from({ length: 40 }, () => leaving({ Problem: 'no node', Stuck: true }));
  const { code, out, err, seen } = await drain([...stuck, state(0)], [[]], [[]], ['--stop-tasks']);
  assert.deepEqual([code, out], [0, 'Node w1 is drained\n']);
  assert.match(err, /stopping 1 task on w1\nwarning: task web.1 has no replacement: no node\n$/);
  assert.deepEqual(seen.find(({ request }) => request.includes('/update'))?.body, {
    Availability: 'drain',
    Labels: { 'shoal.volumes.drain': 'wait' },
  });
});

test('node drain: replacements fail → exit code 1 only if they keep failing', async () => {
  const failing = leaving({ Problem: 'its replacement ended' });
  assert.equal((await drain([failing, failing, leaving({}), state(0)], [[]])).code, 0);
  assert.match((await drain([failing, failing], [[]])).err, /keeps running on w1: its replacement/);
});

test('node drain: a container does not stop → exit code 1 after its grace period', async () => {
  const stopping = leaving({ Stopping: true, StopMilliseconds: 10_000 });
  const { code, err } = await drain([stopping, stopping], [[]]);
  assert.equal(code, 1);
  assert.match(err, /web\.1 keeps running on w1: its container does not stop/);
});

test('node drain --keep-volumes: → does not wait for the tasks with volumes', async () => {
  const body = { ...on('w1'), NodeState: 'ready', TasksLeft: 1, TasksKept: 1, Volumes: [] };
  const answers = {
    'POST /shoal/v1/nodes/w1/drain/keep-volumes': { body },
    'GET /shoal/v1/nodes/id-w1/drain': { body },
    'GET /shoal/v1/volume-operations': { body: [] },
    'GET /tasks': { body: [] },
  };
  const { code, out } = await shoal(['node', 'drain', '--keep-volumes', 'w1'], { answers });
  assert.deepEqual([code, out], [0, 'Node w1 is drained, and keeps its volumes with 1 task\n']);
});

test('node drain: a task is killed → a warning, but none for an earlier kill', async () => {
  const Status = { Err: sentenceOf({ code: 'killed', detail: '10s' }) };
  const tasks = [1, 2].map((Slot) => ({ ID: `t${Slot}`, ServiceID: 's1', Slot, Status }));
  const { code, err } = await drain([state(1), state(0)], [[]], [tasks.slice(0, 1), tasks]);
  assert.deepEqual([code, err], [0, `warning: task web.2: ${Status.Err}\n`]);
});

const leftFile = { Kind: 'folder-left', Name: 'db', Text: 'files do not move', Remedy: '' };

for (const command of ['node drain --detach w1', 'node update --availability drain w1']) {
  test(`${command}: files stay behind, without a terminal → drains only with --yes`, async () => {
    for (const [preview, flags, drains] of [
      [{ Findings: [{ ...leftFile, Harm: 'data' }] }, [], false],
      [{ Findings: [{ ...leftFile, Harm: 'data' }] }, ['--yes'], true],
      [{ Findings: [{ ...leftFile, Harm: 'none' }], Warnings: [leftFile.Text] }, [], true],
    ] as const) {
      const node = { ID: 'w1', Version: { Index: 1 }, Spec: {}, Description: {} };
      const answers = {
        'GET /shoal/v1/nodes/w1/drain': { body: { ...on('w1'), ...preview } },
        'POST /shoal/v1/nodes/w1/drain': state(0),
        'GET /shoal/v1/volume-operations': { body: [] },
        'GET /nodes/w1': { body: node },
        'POST /nodes/w1/update': {},
        'GET /tasks': { body: [] },
      };
      const { code, err, seen } = await shoal([...command.split(' '), ...flags], { answers });
      assert.match(err, drains ? /^warning: files do not move\.\n$/ : /not move.*add --yes/s);
      const hasChanged = seen.some(({ request }) => request.startsWith('POST'));
      assert.deepEqual([code, hasChanged], [drains ? 0 : 1, drains]);
    }
  });
}

test('node drain: only a replica with a folder is left → it stops, and the command succeeds', async () => {
  const tied = { Name: 'db.1', ServiceID: 's1', Slot: 1, Folder: '/srv/db', Stuck: true };
  const Leaving = [{ ...tied, Problem: 'it waits for its folder' }];
  const held = { body: { ...on('w1'), NodeState: 'ready', TasksLeft: 1, Volumes: [], Leaving } };
  const { code, out, err, seen } = await drain([held, held, state(0)], [[]]);
  assert.deepEqual([code, out], [0, 'Node w1 is drained\n'], err);
  assert.ok(seen.some(({ request }) => request.startsWith('POST /nodes/id-w1/update')));
});

test('node drain: an anonymous volume, at a terminal → drains only after a yes', async () => {
  const body = { ...on('w1'), TasksLeft: 1, Volumes: [], Warnings: ['files do not move'] };
  const Findings = [{ ...leftFile, Harm: 'data' }];
  const answers = {
    'GET /shoal/v1/nodes/w1/drain': { body: { ...body, Findings } },
    'POST /shoal/v1/nodes/w1/drain': { body },
    'GET /shoal/v1/volume-operations': { body: [] },
  };
  for (const [input, drains] of [
    ['n\n', false],
    ['y\n', true],
  ] as const) {
    const options = { answers, input, isTerminal: true };
    const { code, err, seen } = await shoal(['node', 'drain', '--detach', 'w1'], options);
    assert.equal(err.split('files do not move').length, 2);
    assert.equal(code, drains ? 0 : 1);
    assert.equal(
      seen.some(({ request }) => request.startsWith('POST')),
      drains,
    );
  }
});

test('node drain: the preview fails → nothing is drained', async () => {
  const answers = {
    'GET /shoal/v1/nodes/w1/drain': { status: 503, body: { message: 'the swarm has no leader' } },
  };
  const { code, seen } = await shoal(['node', 'drain', '--detach', 'w1'], { answers });
  assert.equal(code, 1);
  assert.ok(seen.every(({ request }) => !request.startsWith('POST')));
});
