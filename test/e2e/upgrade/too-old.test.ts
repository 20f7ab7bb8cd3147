/** A user skips a release. The older nodes are refused, and keep their containers until they follow. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { StatusJson } from '#services/shared/api-types/status';
import { deadlineMs } from '../apps/lab.ts';
import { MixedLab, release, skip } from '../apps/mixed-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { versions } from './lab.ts';

const dropped = versions.at(-2) ?? assert.fail('there is only one release');
const lab = new MixedLab(2, [dropped, release]);
const refusal = new RegExp(
  `runs a version of Shoal before ${release}.*Install the managers' version`,
);
const members = ['m1', 'm2', 'w1'];
let untouched: string[] = [];

/** The containers of the hosts, and the tasks that the swarm has ever had for `db`. */
async function listUntouched(hosts: readonly string[]): Promise<string[]> {
  const found: string[] = [];
  for (const host of hosts) {
    const ids = (await lab.containers(host)).map(({ Id }) => Id).sort();
    const format = '{{.Name}} {{.State.Pid}} {{.State.StartedAt}}';
    found.push(await lab.mustDocker(host, 'inspect', '--format', format, ...ids));
  }
  const tasks = await lab.tasks('m2', 'db');
  return [...found, ...tasks.map(({ ID, DesiredState }) => `${ID} ${DesiredState}`)];
}

async function awaitRefused(...hosts: readonly string[]): Promise<void> {
  await waitFor(`${hosts} are listed as too old`, deadlineMs, async () => {
    const { Problems } = await lab.get<StatusJson>('m2', '/shoal/v1/status');
    const listed = Problems.filter(({ Kind }) => Kind === 'node-too-old');
    return `${listed.map((one) => one.Object.Name).sort()}` === `${hosts}`;
  });
}

async function joinWithDropped(): Promise<string> {
  const token = (await lab.mustShoal('m2', 'swarm join-token -q worker')).trim();
  return lab.releaseShoal('w2', `swarm join --token ${token} ${lab.address('m2')}:2377`);
}

describe(`nodes of ${dropped}`, { ...long, ...(skip && { skip }) }, () => {
  before(async () => {
    await lab.start();
    await lab.releaseShoal('m1', 'swarm update --dispatcher-heartbeat 5s');
    await lab.releaseShoal('w2', 'swarm leave');
    await lab.releaseShoal('m1', 'node rm --force w2');
    const sleep = '--init --no-resolve-image busybox sleep 1d';
    await lab.releaseShoal('m1', `service create --name all --mode global -p 8080:80 ${sleep}`);
    const data = '--mount src=rows,dst=/data --constraint node.hostname==w1';
    await lab.releaseShoal('m1', `service create --name db ${data} ${sleep}`);
    await lab.releaseShoal('m1', 'service exec db -- touch /data/row');
    untouched = await listUntouched(members);
  });
  after(() => lab.down());

  test('this version leads → a manager and a worker are refused, and both ends say why', async () => {
    await lab.restart('m2', 'checkout');
    await waitFor('m2 leads', deadlineMs, async () => {
      if ((await lab.leader('m2')) === 'm2') return true;
      await lab.install('m1', dropped);
      return false;
    });
    await awaitRefused('m1', 'w1');
    assert.match((await lab.shoal('m2', 'status')).stdout, /w1.*before.*Install/s);
    await waitFor('w1 gives the reason', deadlineMs, async () =>
      refusal.test(await lab.mustDocker('w1', 'info', '--format', '{{.Swarm.Error}}')),
    );
  });

  test('a machine joins, or a refused node is promoted → the same message', async () => {
    await assert.rejects(joinWithDropped(), refusal);
    await assert.rejects(lab.mustShoal('m2', 'node promote --yes w1'), refusal);
    assert.equal((await lab.nodes('m2')).length, members.length);
  });

  test('more time passes than a silent node gets → no task is replaced', async () => {
    // Six heartbeats after the election, a node without a session would be down.
    const endMs = Date.now() + 45_000;
    await waitFor('that time has passed', deadlineMs, async () => Date.now() > endMs);
    const states = (await lab.nodes('m2')).map(({ Status }) => Status.State).sort();
    assert.deepEqual(states, ['disconnected', 'disconnected', 'ready']);
    assert.deepEqual(await listUntouched(members), untouched);
  });

  test(`all nodes get ${release}, and then this version → they keep their containers`, async () => {
    await lab.install('m2', release);
    for (const host of ['m1', 'w1']) await lab.restart(host, release);
    await joinWithDropped();
    await lab.awaitRunning('m2', 'all', 4, deadlineMs);
    for (const host of ['w1', 'm2', 'm1']) await lab.restart(host, 'checkout');
    assert.deepEqual(await listUntouched(members), untouched);
    assert.equal(await lab.mustShoal('m1', 'service exec db -- ls /data'), 'row\n');
  });

  test('a refused node gets this version at once → it returns with its container', async () => {
    await awaitRefused('w2');
    const before = await listUntouched(['w2']);
    await lab.restart('w2', 'checkout');
    await awaitRefused();
    assert.deepEqual(await listUntouched(['w2']), before);
    assert.equal((await lab.tasks('m2', 'all')).length, 4);
  });
});
