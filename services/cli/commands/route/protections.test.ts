/** The commands that wait until the nodes have confirmed the protections of routes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lagText } from '#proto/model/edge/lag-text';
import { type Answer, type Outcome, type RunOptions, shoal } from '../../testing/shoal.ts';

const Spec = {
  Name: 'web',
  Labels: { 'shoal.route': 'a.test', 'shoal.route.users': 'staff' },
  Mode: { Replicated: { Replicas: 0 } },
  TaskTemplate: { ContainerSpec: { Image: 'app' } },
};
const service = { ID: 'web', Version: { Index: 1 }, Spec, PreviousSpec: Spec };
const route = { Host: 'a.test', Path: '', ServiceID: 'web', ServiceName: 'web' };
const confirmed: Answer = { body: { Routes: [route] } };
const warning = /warning: a\.test: w1 may still serve it without its newest protections\n/g;

function lagging(Down = false): Answer {
  const LaggingNodes = [{ Hostname: 'w1', Down }];
  return { body: { Routes: [{ ...route, LaggingNodes, Error: lagText('w1') }] } };
}

async function run(
  line: string,
  lists: readonly Answer[],
  options?: RunOptions,
): Promise<Outcome & { readonly looks: number }> {
  const moved = { ServiceName: 'web', Moved: [], CopiedLabels: [], Warnings: [] };
  const answers = {
    'GET /shoal/v1/routes': lists,
    'GET /services': { body: [service] },
    'GET /services/web': { body: service },
    'GET /tasks': { body: [] },
    'GET /nodes': { body: [] },
    'GET /secrets/staff': { body: { Spec: { Name: 'staff' } } },
    'POST /secrets/create': { body: { ID: 's2' } },
    'POST /services/create': { body: { ID: 'web' } },
    'POST /services/web/update': { body: {} },
    'POST /shoal/v1/services/web/rollback': { body: { Changes: [] } },
    'POST /shoal/v1/routes/move': { body: moved },
  };
  const outcome = await shoal(line.split(' '), { answers, input: 'ann:one', ...options });
  assert.equal(outcome.code, 0, outcome.err);
  const looks = outcome.seen.filter(({ request }) => request.startsWith('GET /shoal/v1/routes'));
  return { ...outcome, looks: looks.length };
}

for (const line of [
  'service create --no-resolve-image --route a.test --route-users staff app',
  'service create -q --no-resolve-image --route a.test --route-users staff app',
  'service update --route-allow 192.0.2.1 web',
  'service rollback web',
  'service rollback --to 1 web',
  'route move a.test web',
  'secret update staff -',
]) {
  test(`${line}: a node lags → waits for it, and warns once if it does not catch up`, async () => {
    const caughtUp = await run(line, [lagging(), lagging(), confirmed]);
    assert.deepEqual([caughtUp.looks, caughtUp.err.match(warning)], [3, null]);
    assert.equal((await run(line, [lagging()])).err.match(warning)?.length, 1);
  });
}

test('protections: a node that is down, Ctrl-C, --detach, a failing list → no wait, and exit code 0', async () => {
  const line = 'secret update staff -';
  for (const { looks, err } of [
    await run(line, [lagging(true)]),
    await run(line, [lagging()], { interrupt: true }),
  ]) {
    assert.deepEqual([looks, err.match(warning)?.length], [1, 1]);
  }
  assert.equal((await run(`${line} -d`, [lagging()])).looks, 0);
  const { err } = await run(line, [{ status: 503, body: { message: 'no leader' } }]);
  assert.match(err, /cannot check whether all nodes enforce the protections: no leader/);
});
