/** `examples/redis-ha` under writes, through power cuts and an update. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { mustRun } from '../../support/command.ts';
import { waitFor } from '../../support/wait.ts';
import { assertEachOnce, type Writer, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

const lab = new AppsLab(3);
lab.upFlags = ['--disk', '1G'];
const writers = new Writers('entry');
const slots = [1, 2, 3];
const pauseMs = 200;
let client: string[] = [];

/** Sends the commands on one connection, and returns the lines of the answers. */
async function ask(host: string, ...commands: readonly string[]): Promise<string[]> {
  const [file = '', ...args] = client;
  const script = `printf '%s\\n' "$@" | timeout 5 redis-cli -h ${host}`;
  return (await mustRun(file, [...args, 'sh', '-c', script, '-', ...commands])).trim().split('\n');
}

const append: Writer = async (nextItem) => {
  await sleep(pauseMs);
  const item = nextItem();
  const detail = await ask('redis', `rpush entries ${item}`, 'wait 1 2000').then(String, String);
  return [{ item, outcome: /^\d+,[12]$/.test(detail) ? 'acknowledged' : 'failed', detail }];
};

/** The attributes of each change of the primary so far. */
async function changes(): Promise<Record<string, string>[]> {
  const line =
    'events --since 1h --until 0s --filter type=role --filter event=primary --format json';
  const events = (await lab.cli(line)).trim().split('\n');
  return events.map((event) => JSON.parse(event).Actor.Attributes);
}

/** Does the work. Afterwards each member has all acknowledged entries, and Sentinel knows it. */
async function survives(t: TestContext, work: () => Promise<unknown>): Promise<void> {
  const failures = await writers.failuresIn(work);
  const expected = writers.acknowledged();
  for (const slot of slots) {
    await waitFor(`member ${slot} has all entries`, deadlineMs, async () => {
      assertEachOnce(expected, await ask(`redis-${slot}`, 'lrange entries 0 -1'));
      const report = await ask(`sentinel-${slot}`, 'info sentinel', 'sentinel replicas main');
      assert.match(report.join(), /status=ok.*slaves=2,sentinels=3/);
      assert.doesNotMatch(report.join(), /s_down|disconnected/);
      return true;
    });
  }
  t.diagnostic(`${failures.length} writes failed, and ${expected.length} are stored`);
}

describe('Redis with Sentinel', () => {
  before(async () => {
    await lab.startWith('redis');
    await lab.deploy('redis-ha', 'queue');
    client = await lab.startClient('redis:7.2', 'queue_default');
    await writers.start(append);
  });
  after(() => {
    writers.stop();
    return lab.down();
  });

  test('the primary loses power and its configuration → writes go on, and it returns as a replica', async (t) => {
    const { host } = await lab.placeOf('queue_redis', 1);
    const sentinel = await lab.mustDocker(host, 'ps', '-q', '--filter', 'name=queue_sentinel');
    await survives(t, async () => {
      const empty = ': >sentinel.conf; sync sentinel.conf';
      await lab.mustDocker(host, 'exec', sentinel.trim(), 'sh', '-c', empty);
      await lab.lab('power-cut', host);
      await writers.awaitSuccess();
      await lab.powerOn(host);
    });
    assert.match(await lab.cli('service logs queue_sentinel'), /sentinel.conf is damaged/);
    assert.equal((await ask('redis-1', 'role'))[0], 'slave');
    const [, failover, ...later] = await changes();
    assert.deepEqual([failover?.['from.name'], later], [host, []]);
    assert.match(failover?.reason ?? '', /^(no-answer|node-down)$/);
  });

  test('a new image → each member stops cleanly, and the primary changes once', async (t) => {
    const { length } = await changes();
    await lab.changeImage('redis:7.2');
    await survives(t, () => lab.planned(() => lab.deploy('redis-ha', 'queue')));
    assert.deepEqual(
      (await changes()).slice(length).map(({ reason }) => reason),
      ['stopped'],
    );
  });

  test('a new image while a node is off → no member stops until it is back', async (t) => {
    await lab.changeImage('redis:7.2');
    const deploy = (): Promise<string> => lab.deploy('redis-ha', 'queue');
    await survives(t, async () => {
      await lab.changeWithout('w3', 'queue_redis', deploy);
      await deploy();
    });
  });

  test('all members lose power → they return with all entries', (t) =>
    survives(t, async () => {
      await Promise.all(slots.map((slot) => lab.lab('power-cut', `w${slot}`)));
      await Promise.all(slots.map((slot) => lab.powerOn(`w${slot}`)));
    }));
});
