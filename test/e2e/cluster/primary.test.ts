/**
 * A service's address follows its primary. Three members run on the managers, and the test elects
 * among them. Clients hold idle connections through the worker. Times are printed but not checked.
 */
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { StatusJson } from '#services/shared/api-types/status';
import type { Alert } from '../apps/clients/receiver.ts';
import { recordPackage, root, throughStandIns, version } from '../apps/stand-ins/upkeep.ts';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const managers = ['m1', 'm2', 'm3'];
const slots = [1, 2, 3];
const balanced = ['name', 'port', 'route'];
const deadlineMs = 180_000;
const shared = join(lab.directory, 'shared');
const common = `-d --no-resolve-image --network net --mount type=bind,src=${shared},dst=/shared`;
const spread = '--replicas 3 --replicas-max-per-node 1 --constraint node.role==manager';
const receiver = `http.createServer(async (request, response) => {
  console.log(JSON.stringify(JSON.parse(Buffer.concat(await request.toArray()))));
  response.end();
}).listen(8099)`;

const shoal = (line: string, ...args: readonly string[]): Promise<string> =>
  lab.mustShoal('m1', line, ...args);

function linesOf(file: string): string[] {
  return readFileSync(file, 'utf8').split('\n').slice(0, -1);
}

/** The member that each connection of the client has reached. */
function reached(client: string): number[] {
  const lines = linesOf(join(shared, client));
  return lines.flatMap((line) => /^member (\d)/.exec(line)?.[1] ?? []).map(Number);
}

function elect(...chosen: readonly number[]): void {
  for (const slot of slots) {
    const file = join(shared, `${slot}`, 'primary');
    if (chosen.includes(slot)) writeFileSync(file, '');
    else rmSync(file, { force: true });
  }
}

function clientsReach(slot: number): Promise<boolean> {
  return waitFor(`all clients reach member ${slot}`, deadlineMs, async () => {
    const last = balanced.map((client) => reached(client).at(-1));
    assert.deepEqual(last, [slot, slot, slot]);
    return true;
  });
}

async function promote(t: TestContext, slot: number): Promise<void> {
  const began = performance.now();
  elect(slot);
  await clientsReach(slot);
  t.diagnostic(`clients reach member ${slot} after ${Math.round(performance.now() - began)} ms`);
}

/** Resolves when all members run. */
async function slotOn(host: string): Promise<number> {
  for (const each of managers) await lab.awaitState(each, 'ready');
  const node = (await lab.nodes('m1')).find(({ Description }) => Description.Hostname === host);
  const tasks = await lab.awaitRunning('m1', 'db', 3);
  return tasks.find(({ NodeID }) => NodeID === node?.ID)?.Slot ?? assert.fail(`none on ${host}`);
}

/** A database promotes only members that have run as replicas. */
async function awaitStandbys(count: number): Promise<void> {
  await waitFor(`${count} standbys`, deadlineMs, async () => {
    const { PrimaryStatus } = await lab.get<ServiceJson>('m1', '/services/db');
    return PrimaryStatus?.StandbyIDs?.length === count;
  });
}

async function awaitDown(host: string): Promise<void> {
  await waitFor(`${host} is down`, deadlineMs, async () =>
    (await lab.nodes(host === 'm1' ? 'm2' : 'm1')).some(
      ({ Description, Status }) => Description.Hostname === host && Status.State === 'down',
    ),
  );
}

function alerted(kind: string, list: 'Begun' | 'Ended'): Promise<string[]> {
  return waitFor(`an alert about ${kind}`, 2 * deadlineMs, async () => {
    const alerts = linesOf(lab.logOf('receiver')).map((line): Alert => JSON.parse(line));
    const problems = alerts.flatMap((alert) => alert[list]).filter(({ Kind }) => Kind === kind);
    return problems.length > 0 && problems.map(({ Cause }) => Cause);
  });
}

before(async () => {
  await lab.up('--managers', '3', '--workers', '1');
  await lab.loadImages([...managers, 'w1']);
  for (const slot of slots) mkdirSync(join(shared, `${slot}`), { recursive: true });
  for (const file of ['member.sh', 'holder.sh'])
    copyFileSync(join(import.meta.dirname, 'testdata', file), join(shared, file));
  await lab.spawn('switch', 'receiver', process.execPath, '-e', receiver);
  writeFileSync(join(shared, 'hook'), 'http://10.77.0.254:8099/');
  await shoal('secret create hook', join(shared, 'hook'));
  await shoal('swarm update --alert-secret hook --alert-format json');
  await shoal('network create -d overlay net');
  await shoal(
    `service create --name db ${common} ${spread} --hostname db-{{.Task.Slot}} ` +
      '--env SLOT={{.Task.Slot}} --mount src=db-{{.Task.Slot}},dst=/data --update-monitor 1s ' +
      '--primary-http :8008/primary --publish 7000:7000 --route db.test:7000 --route-http serve ' +
      'busybox sh /shared/member.sh',
  );
  const client = `service create ${common} --constraint node.hostname==w1`;
  await shoal(`${client} busybox sh /shared/holder.sh /shared/name db 7000`);
  await shoal(`${client} busybox sh /shared/holder.sh /shared/peer db-1 7000`);
  const address = (await lab.status()).find(({ host }) => host === 'w1')?.address ?? '';
  for (const [name, port] of Object.entries({ port: '7000', route: '80' }))
    await lab.spawn(
      'switch',
      name,
      'sh',
      join(shared, 'holder.sh'),
      join(shared, name),
      address,
      port,
    );
});
after(() => lab.down());

test('no task passes → clients reach none, members have their names, and one alert', async (t) => {
  const [cause = ''] = await alerted('no-primary', 'Begun');
  assert.match(cause, /db\.1 on m.*db\.2 on m.*db\.3 on m/);
  assert.deepEqual([balanced.flatMap(reached), reached('peer')], [[], [1]]);
  await promote(t, 1);
  await alerted('no-primary', 'Ended');
  assert.equal((await alerted('no-primary', 'Begun')).length, 1);
});

test('two tasks pass → the primary stays, and one alert', async () => {
  elect(1, 2);
  const causes = await alerted('several-primaries', 'Begun');
  assert.match(causes.join('\n'), /^task db\.1 on m.* task db\.2 on m\d$/);
  assert.deepEqual(balanced.flatMap(reached), [1, 1, 1]);
});

test("a switchover → clients follow, and a connection to the member's own name stays", async (t) => {
  await promote(t, 2);
  assert.match(await shoal('service ps db'), /db\.2 \(primary\)/);
  await alerted('several-primaries', 'Ended');
  assert.deepEqual(reached('peer'), [1]);
});

test('each daemon is killed until its node is down → no client notices', async () => {
  for (const host of [...managers, 'w1']) {
    await lab.lab('kill', host);
    await awaitDown(host);
    const ask = 'echo | busybox nc 127.0.0.1 7000';
    assert.match(await lab.mustExec('w1', 'sh', '-c', ask), /member 2/);
    await lab.lab('start', host);
    await lab.awaitState(host, 'ready');
  }
  for (const client of balanced) assert.deepEqual(reached(client), [1, 2], client);
});

for (const fault of ['power-off', 'partition']) {
  test(`${fault} of the leader, which has the primary → clients follow the promotion`, async (t) => {
    const host = await lab.leader('m1');
    const slot = await slotOn(host);
    await promote(t, slot);
    await awaitStandbys(2);
    await lab.lab(fault, host);
    // Most elections end after the node is down, but some before.
    if (fault === 'partition') await awaitDown(host);
    await promote(t, (slot % 3) + 1);
    const connections = balanced.map(reached);
    await lab.lab(...(fault === 'partition' ? ['heal'] : ['power-on', host]));
    await slotOn(host);
    assert.deepEqual(balanced.map(reached), connections);
  });
}

test(
  'a second primary stays, and the true one hangs or its node is down → it gets no client',
  long,
  async (t) => {
    const [rival, present] = [await slotOn('m2'), await slotOn('m3')];
    await promote(t, present);
    await awaitStandbys(2);
    elect(rival, present);
    await awaitStandbys(1);
    const connections = balanced.map(reached);
    const httpd = (await lab.mustExec('m3', 'pgrep', '-x', 'httpd')).trim().split('\n');
    await lab.mustExec('m3', 'kill', '-STOP', ...httpd);
    await waitFor('the problem', deadlineMs, async () => {
      const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status');
      return Problems.some(({ Cause }) => /passes only in .* was not promoted/.test(Cause));
    });
    await lab.mustExec('m3', 'kill', '-CONT', ...httpd);
    await lab.lab('kill', 'm3');
    await awaitDown('m3');
    await lab.lab('start', 'm3');
    await slotOn('m3');
    await promote(t, present);
    assert.deepEqual(balanced.map(reached), connections);
  },
);

test('an update → the primary changes once', async (t) => {
  await promote(t, 1);
  await shoal('service update db --primary-cmd', 'test -e /shared/$SLOT/primary');
  assert.deepEqual(linesOf(join(shared, 'handovers')), ['1']);
  await clientsReach(2);
});

test('a wrong password fails the ready check → the update stops at the first replica', async () => {
  const password = join(shared, 'password');
  writeFileSync(password, 'right');
  await shoal('secret create password', password);
  await shoal(
    `service create --name pool ${spread} --no-resolve-image --secret password ` +
      '--stop-grace-period 0s --update-monitor 1s --rollback-monitor 1s --ready-cmd',
    'grep -q right /run/secrets/password || { echo login refused; exit 1; }',
    ...['busybox', 'sleep', '3600'],
  );
  await shoal('service update -d --ready-timeout 10s pool');
  writeFileSync(password, 'wrong');
  await assert.rejects(shoal('secret update password', password), /still not ready.*login refused/);
  assert.match(await shoal('service ls'), /pool .* 3\/3 \(1 not ready\)/);
  await shoal('service rollback pool');
  assert.doesNotMatch(await shoal('service ls'), /not ready/);
  await shoal('service rm pool');
});

test('node reboot, also with replicas that cannot move → the primary changes once', async (t) => {
  await shoal(`service create --name peers ${spread} --stop-grace-period 0s whoami:1`);
  const leader = await lab.leader('m1');
  const slot = await slotOn(leader === 'm1' ? 'm2' : 'm1');
  await promote(t, slot);
  rmSync(join(shared, 'handovers'), { force: true });
  for (const host of managers) recordPackage(lab, host, root, version);
  const line = `reboot --yes --balancer-delay 0s ${managers.join(' ')}`;
  const { code, stdout, stderr } = await throughStandIns(lab, line);
  assert.equal(code, 0, stdout + stderr);
  assert.deepEqual(linesOf(join(shared, 'handovers')), [`${slot}`]);
  await clientsReach((slot % 3) + 1);
});
