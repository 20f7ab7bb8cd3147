import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stackLabel } from '#model/access/roles';
import { type Answers, type Outcome, shoal } from '../../testing/shoal.ts';

const service = (name: string, stack = 'shop') => ({
  ID: `id-${name}`,
  Spec: {
    Name: name,
    Labels: { [stackLabel]: stack },
    Mode: { Replicated: { Replicas: 2 } },
    TaskTemplate: { ContainerSpec: { Image: 'nginx:1' } },
  },
});
const object = (name: string) => ({ ID: `id-${name}`, Spec: { Name: name } });
const task = (State: string) => ({
  ID: 'task1',
  ServiceID: 'id-shop_web',
  Slot: 1,
  DesiredState: 'running',
  CreatedAt: '2026-01-01T00:00:00Z',
  Spec: { ContainerSpec: { Image: 'nginx:1' } },
  Status: { State, Timestamp: '2026-01-01T00:00:00Z' },
});

const empty: Answers = Object.fromEntries(
  ['services', 'networks', 'secrets', 'configs', 'tasks', 'nodes'].map((kind) => [
    `GET /${kind}`,
    { body: [] },
  ]),
);
const answers: Answers = {
  ...empty,
  'GET /services': { body: [service('shop_web10'), service('shop_web'), service('a_b', 'a')] },
  'GET /networks': { body: [{ Id: 'n1', Name: 'shop_default' }] },
  'GET /secrets': { body: [object('shop_key')] },
  'GET /configs': { body: [object('shop_conf')] },
  'DELETE /services/id-a_b': {},
  'DELETE /services/id-shop_web': {},
  'DELETE /services/id-shop_web10': {},
  'DELETE /secrets/id-shop_key': {},
  'DELETE /configs/id-shop_conf': {},
  'DELETE /networks/n1': {},
};
const requests = ({ seen }: Outcome): string[] => seen.map(({ request }) => request);
const byLabel = `filters={"label":{"${stackLabel}=shop":true}}`;

test('stack ls: services of two stacks → a line per stack', async () => {
  const run = await shoal(['stack', 'ls'], { answers });
  assert.equal(run.out, 'NAME      SERVICES\na         1\nshop      2\n');
  const json = await shoal(['stack', 'ls', '--format', 'json'], { answers });
  assert.equal(json.out, '{"Name":"a","Services":"1"}\n{"Name":"shop","Services":"2"}\n');
});

test('stack services: a stack → table of its services; an unknown stack → a note, exit code 0', async () => {
  const run = await shoal(['stack', 'services', '-f', 'name=web', 'shop'], { answers });
  assert.match(run.out, /^ID +NAME +MODE +REPLICAS +IMAGE +PORTS\nid-a_b .*\nid-shop_web /);
  const filters = `{"label":{"${stackLabel}=shop":true},"name":{"web":true}}`;
  assert.deepEqual(requests(run), [`GET /services?filters=${filters}&status=true`]);
  const none = await shoal(['stack', 'services', 'x'], { answers: empty });
  assert.deepEqual([none.code, none.out, none.err], [0, '', 'Nothing found in stack: x\n']);
});

test('stack ps: a stack → its tasks; an unknown stack → an error', async () => {
  const tasks = { ...answers, 'GET /tasks': { body: [task('running')] } };
  const run = await shoal(['stack', 'ps', '--format', '{{.Name}}', 'shop'], { answers: tasks });
  assert.equal(run.out, 'shop_web.1\n');
  assert.equal(requests(run)[0], `GET /tasks?${byLabel}`);
  const none = await shoal(['stack', 'ps', 'x'], { answers: empty });
  assert.deepEqual([none.code, none.err], [1, 'Error: nothing found in stack: x\n']);
});

test('stack rm → removes services, secrets, configs, networks in this order', async () => {
  const run = await shoal(['stack', 'rm', 'shop'], { answers });
  assert.equal(run.code, 0, run.err);
  assert.deepEqual(run.out.split('\n'), [
    'Removing service a_b',
    'Removing service shop_web',
    'Removing service shop_web10',
    'Removing secret shop_key',
    'Removing config shop_conf',
    'Removing network shop_default',
    '',
  ]);
  assert.ok(requests(run).includes(`GET /networks?${byLabel}`));
  assert.equal(requests(run).at(-1), 'DELETE /networks/n1');
});

test('stack rm: an object cannot be removed → removes the others, then fails', async () => {
  const refusal = { status: 400, body: { message: 'it is in use' } };
  const refused = { ...answers, 'DELETE /secrets/id-shop_key': refusal };
  const run = await shoal(['stack', 'rm', 'shop'], { answers: refused });
  assert.equal(run.code, 1);
  assert.equal(requests(run).at(-1), 'DELETE /networks/n1');
  assert.equal(
    run.err,
    'Failed to remove secret id-shop_key: it is in use\n' +
      'Error: failed to remove some resources from stack: shop\n',
  );
});

test('stack rm --detach=false → waits until the tasks have ended', async () => {
  const tasks = [{ body: [task('running')] }, { body: [task('shutdown')] }];
  const words = ['stack', 'rm', '--detach=false', 'shop'];
  const run = await shoal(words, { answers: { ...answers, 'GET /tasks': tasks } });
  assert.equal(run.code, 0, run.err);
  assert.equal(requests(run).filter((request) => request === `GET /tasks?${byLabel}`).length, 2);
});

test('stack rm --detach=false: a task is never reported as ended → fails, and says why', async () => {
  const words = ['stack', 'rm', '--detach=false', 'shop'];
  const running = { body: [task('running')] };
  const run = await shoal(words, { answers: { ...answers, 'GET /tasks': running } });
  assert.equal(run.code, 1);
  assert.match(run.err, /stack shop is removed, but 1 task has not stopped: "shoal node ls"/);
});

test('stack rm: a blank name → refused before anything is removed', async () => {
  const run = await shoal(['stack', 'rm', 'shop', ' '], { answers });
  assert.deepEqual([run.code, run.err, run.seen], [1, 'Error: invalid stack name: " "\n', []]);
});
