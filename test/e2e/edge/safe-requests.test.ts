/** What clients get for their GETs, which share connections, when tasks and nodes come and go. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { type Ask, echo, Load } from './client.ts';
import { EdgeLab } from './edge-lab.ts';

const lab = new EdgeLab(1, 1);
const deadlineMs = 120_000;
const page: Ask = { gate: lab.gate('m1', 443), host: 'web.internal', path: '/?ms=100' };

/** Half of them use HTTP/2. */
async function visitors(t: TestContext): Promise<Load> {
  const ca = await lab.mustShoal('m1', 'route ca');
  await waitFor('the route', deadlineMs, () => echo({ ...page, ca }));
  const load = new Load(Array.from({ length: 8 }, (_, at) => ({ ...page, ca, isHttp2: at < 4 })));
  t.after(() => load.stop());
  await waitFor('answers', deadlineMs, async () => load.tally.requests > 50);
  return load;
}

describe('a site with a task on each of two nodes', long, () => {
  before(async () => {
    await lab.start();
    // The lost task must stay listed for longer than a client waits.
    await lab.mustDocker('m1', 'swarm', 'update', '--dispatcher-heartbeat', '30s');
    await lab.createApp('web', '--route web.internal:8080 --replicas 2');
  });
  after(() => lab.down());

  test('an update, and a canary that drops every GET → that one is aborted, and no GET fails', async (t) => {
    const load = await visitors(t);
    await lab.mustShoal('m1', 'service update --env-add VERSION=2 web');
    const release = 'service update --env-add VERSION=dropping --release 25%:1m web';
    await assert.rejects(lab.mustShoal('m1', release), /was aborted.* \d+ of \d+ requests/);
    assert.deepEqual((await load.stop()).failures, []);
  });

  test('a node loses its power → the GETs on its idle connections go to the other task', async (t) => {
    assert.equal(
      new Set((await lab.awaitRunning('m1', 'web', 2)).map(({ NodeID }) => NodeID)).size,
      2,
    );
    const load = await visitors(t);
    // A request that the task has already received would wait until the task is replaced.
    const deaf =
      "nft 'table inet deaf { chain in { type filter hook input priority -10; drop; }; }'";
    await lab.mustExec('w1', 'sh', '-c', `${deaf}; sleep 1`);
    await lab.lab('power-off', 'w1');
    assert.deepEqual((await load.stop()).failures, []);
  });
});
