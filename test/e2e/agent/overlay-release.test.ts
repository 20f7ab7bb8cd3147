/** Service addresses and published ports during a release, on a real kernel. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTableRelease, EndpointState, type NetworkTable } from '#proto/gen/shoal';
import { ask, client, ipIn, must, netnsDirectory } from './fake-hosts.ts';
import {
  clientTask,
  holdConnection,
  hosts,
  namespaceOf,
  one,
  options,
  publish,
  useOverlayFixture,
  vip,
  vip6,
  webs,
} from './overlay-fixture.ts';

useOverlayFixture();

const canary = webs[2].taskId;

function release(canaryPercent: number, affinity = false): Promise<void> {
  return publish(
    (table): NetworkTable => ({
      ...table,
      endpoints: table.endpoints.map((row) => ({ ...row, isCanary: row.taskId === canary })),
      services: table.services.map((row) => ({
        ...row,
        affinity,
        release: createTableRelease({ canaryPercent }),
      })),
    }),
  );
}

const countsOf = (answers: readonly string[]): number[] =>
  webs.map(({ taskId }) => answers.filter((answer) => answer.startsWith(taskId)).length);

test('release: 10 % → two of twenty connections reach the canary', options, async () => {
  await release(10);
  for (const address of [vip, vip6])
    assert.deepEqual(countsOf(await ask(namespaceOf(clientTask), address, 80, 20)), [9, 9, 2]);
  assert.deepEqual(countsOf(await ask(client, one.address, 8080, 20)), [9, 9, 2]);
  for (const host of hosts)
    assert.deepEqual([...(await host.networks.verify()).values()].filter(Boolean), []);
});

test('release: affinity → a client keeps its task, or moves to the canary', options, async () => {
  const sources = Array.from({ length: 60 }, (_, index) => `192.0.2.${100 + index}`);
  await ipIn(client, ...sources.map((source) => `address add ${source}/32 dev eth0`));
  const tasksAt = async (host: string): Promise<string[]> => {
    const program = `
      const ask = (localAddress) => new Promise((done) => require('net')
        .connect({ host: '${host}', port: 8080, localAddress })
        .on('data', (d) => done(String(d).split(' ')[0])));
      Promise.all(${JSON.stringify(sources)}.map(ask))
        .then((all) => { console.log(JSON.stringify(all)); process.exit(); });`;
    const path = `--net=${netnsDirectory}/${client}`;
    return JSON.parse(await must('nsenter', [path, 'node', '-e', program])) as string[];
  };
  await release(20, true);
  const before = await tasksAt(one.address);
  assert.deepEqual(await tasksAt(webs[1].host.address), before);
  await release(70, true);
  const after = await tasksAt(one.address);
  assert.ok(after.every((task, at) => task === before[at] || task === canary));
  const [few = 0, many = 0] = [countsOf(before)[2], countsOf(after)[2]];
  assert.ok(few >= 4 && few <= 21 && many >= 32 && many <= 52, `${few}, then ${many} of 60`);
});

test('release: a task goes on standby → only its open connection reaches it', options, async () => {
  await release(100);
  const held = holdConnection(namespaceOf(clientTask), vip, 80);
  try {
    assert.match(await held.next(), /^task13 /);
    webs[2].state = EndpointState.ENDPOINT_STANDBY;
    await release(0);
    assert.deepEqual(countsOf(await ask(namespaceOf(clientTask), vip, 80, 4)), [2, 2, 0]);
    assert.equal(await held.speak(), 'still task13');
  } finally {
    held.stop();
  }
});
