/**
 * The node of a database is lost, its certificate expires, and its Raft log vanishes. Each repair is
 * made of the commands of the manual, or of those that a message recommends.
 */
import assert from 'node:assert/strict';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun } from '../../support/command.ts';
import { buildImages } from '../../support/images.ts';
import { Lab } from '../../support/lab.ts';
import { commandIn, commandsIn, mustType, scriptsOf, type } from '../../support/manual.ts';
import { assertDefaultRuntimes } from '../../support/runtimes.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs, password } from '../lab.ts';

const apps = join(import.meta.dirname, '..');
const [lostNode = ''] = scriptsOf('backups.md', 'A lost node');
const [rebuildBind = ''] = scriptsOf('../reference/backups.md', 'Volumes with driver options');
const [joinAgain = ''] = scriptsOf('managers.md', 'Joining again');
const [allExpired = ''] = scriptsOf('../reference/managers.md', 'Expired certificates');

const lab = new Lab();
const clockFile = join(lab.directory, 'clock');
const backedUp = 'volume-label=shoal.backup.schedule=@yearly';
/** Each host has its own /run. */
const bind = (name: string): string =>
  `volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/run/${name}`;

/** The services beside the database, with their flags. Each volume is mounted at its name. */
const neighbours: Readonly<Record<string, { flags?: string; volumes: Record<string, string[]> }>> =
  {
    notes: { flags: '--constraint node.hostname==m3', volumes: { notes: [backedUp], drafts: [] } },
    site: { volumes: { index: [backedUp], files: [backedUp, bind('files')] } },
    uploads: { volumes: { uploads: [backedUp, bind('uploads')] } },
    logs: { flags: '--mode global --constraint node.hostname==m3', volumes: { logs: [backedUp] } },
    cache: { volumes: { cache: [] } },
    queue: { volumes: { queue: [] } },
  };

/** Returns all that the command prints. Answers a question with yes, as the error says. */
async function sh(host: string, line: string, expectedCode = 0): Promise<string> {
  const { code, stdout, stderr } = await type(lab, host, line);
  if (stderr.includes('add --yes')) return sh(host, `${line} --yes`, expectedCode);
  assert.equal(code, expectedCode, `${line} on ${host}:\n${stdout}${stderr}`);
  return stdout + stderr;
}

function refusalOf(line: string): Promise<string> {
  return sh('m1', line, 1);
}

function awaitOutput(host: string, line: string, pattern: RegExp): Promise<string> {
  return waitFor(`${line} shows ${pattern}`, deadlineMs, async () => {
    const { stdout, stderr } = await type(lab, host, line);
    assert.match(stdout + stderr, pattern);
    return stdout + stderr;
  });
}

function awaitExplanation(service: string, pattern: RegExp): Promise<string> {
  return awaitOutput('m1', `shoal service explain ${service}`, pattern);
}

function awaitError(host: string, pattern: RegExp): Promise<string> {
  return awaitOutput(host, `shoal info --format '{{.Swarm.Error}}'`, pattern);
}

async function idOf(host: string): Promise<string> {
  return (await lab.get<{ Swarm: { NodeID: string } }>(host, '/info')).Swarm.NodeID;
}

function linesOf(script: string, words: Readonly<Record<string, string>>): string[] {
  const filled = Object.entries(words).reduce((text, [a, b]) => text.replaceAll(a, b), script);
  return filled.trim().split('\n');
}

/** Runs a command in the task of a service, on whichever host has it. */
function inTask(service: string, ...command: readonly string[]): Promise<string> {
  return waitFor(`${service} answers`, deadlineMs, async () => {
    const [task] = await lab.awaitRunning('m1', service, 1, 0);
    const node = (await lab.nodes('m1')).find(({ ID }) => ID === task?.NodeID);
    const container = task?.Status.ContainerStatus?.ContainerID ?? '';
    return lab.mustDocker(node?.Description.Hostname ?? '', 'exec', container, ...command);
  });
}

function sql(text: string): Promise<string> {
  return inTask('db', 'psql', '-qAt', '-h', '127.0.0.1', '-U', 'postgres', '-c', text);
}

async function assertRestored(service: string, volume: string): Promise<void> {
  assert.equal(await inTask(service, 'cat', `/${volume}/file`), `${volume}\n`);
}

let rows = 0;

/** Checks that the database has every row so far, and adds one. */
async function assertRows(): Promise<void> {
  assert.equal(await sql('select count(*) from orders'), `${rows}\n`);
  await sql(`insert into orders values (${++rows}) on conflict do nothing`);
  for (const host of ['m1', 'm2']) {
    assert.doesNotMatch(await lab.mustDocker(host, 'volume', 'ls', '-q'), /^db$/m);
  }
}

async function loadImages(host: string, ...names: readonly string[]): Promise<void> {
  const build = join(apps, 'images/build.sh');
  const built = await Promise.all(
    names.map((one) => mustRun(build, [one], { timeoutMs: 900_000 })),
  );
  for (const archive of [...built, join(lab.images, 'busybox.tar')]) {
    await lab.mustDocker(host, 'load', '--quiet', '--input', archive.trim());
  }
}

async function joinAs(host: string, role: string): Promise<void> {
  await sh(host, commandIn(await sh('m1', `shoal swarm join-token ${role}`), 'swarm join '));
}

/** `beforeRemoval` runs while the machine has two entries. */
async function joinByPage(
  host: string,
  role: string,
  beforeRemoval?: (oldId: string) => Promise<void>,
): Promise<void> {
  const TOKEN = (await mustType(lab, 'm1', `shoal swarm join-token --quiet ${role}`)).trim();
  const OLD_ID = await idOf(host);
  for (const line of linesOf(joinAgain, { OLD_ID, TOKEN, '192.0.2.10': '10.77.0.11' })) {
    if (line.includes('node rm')) await beforeRemoval?.(OLD_ID);
    await sh(line.endsWith('# on the machine') ? host : 'm1', line);
  }
}

/** For a swarm that has a leader. */
async function joinByMessage(host: string, message: string): Promise<void> {
  const commands = commandsIn(message).filter((one) => !one.includes('--force-new-cluster'));
  assert.match(commands.join(), /swarm leave.*join-token.*node rm/, message);
  for (const command of commands) {
    const output = await sh(command.includes('swarm leave') ? host : 'm1', command);
    if (command.includes('join-token')) await sh(host, commandIn(output, 'swarm join '));
  }
}

/** The hosts are off while the clocks of all daemons advance to this many hours from now. */
async function sleepUntil(hours: number, ...hosts: readonly string[]): Promise<void> {
  await Promise.all(hosts.map((host) => lab.lab('power-off', host)));
  const dueMs = Date.now() + hours * 3_600_000;
  writeFileSync(clockFile, `+${hours}h`);
  // A running daemon reads the file only once a second, and accepts the certificates until then.
  for (const host of ['m1', 'm2', 'm3'].filter((one) => !hosts.includes(one))) {
    await waitFor(`the clock of ${host} has advanced`, deadlineMs, async () => {
      const { SystemTime } = await lab.get<{ SystemTime: string }>(host, '/info');
      return Date.parse(SystemTime) >= dueMs;
    });
  }
  await Promise.all(hosts.map(powerOn));
}

async function powerOn(host: string): Promise<void> {
  await lab.lab('power-on', host);
  await waitFor(`${host} answers`, deadlineMs, () => lab.get(host, '/info'));
}

let hasFailed = false;

/** Each test continues from the one before, so after a failure the others would only time out. */
function chapter(title: string, body: () => Promise<void>): void {
  test(title, async (t) => {
    if (hasFailed) return t.skip('an earlier test has failed');
    hasFailed = true;
    await body();
    hasFailed = false;
  });
}

async function deploy(): Promise<void> {
  await sh('m3', 'mkdir /run/files /run/uploads');
  await sh('m1', 'for node in m1 m2; do shoal node update --availability pause $node; done');
  const create = 'service create --detach --no-resolve-image --restart-delay 0s --name';
  const data = `--mount src=db,dst=/var/lib/postgresql,${backedUp}`;
  const flags = `--env POSTGRES_PASSWORD=${password} --constraint node.hostname==m3`;
  await lab.mustShoal('m1', `${create} db ${flags} ${data} postgres:19`);
  for (const [service, { flags = '', volumes }] of Object.entries(neighbours)) {
    const mounts = Object.entries(volumes).map(
      ([name, options]) => `--mount ${[`src=${name},dst=/${name}`, ...options].join()}`,
    );
    const program = '--stop-grace-period 0s busybox sleep 1000d';
    await sh('m1', `shoal ${create} ${service} ${flags} ${mounts.join(' ')} ${program}`);
    const script = Object.keys(volumes).map((name) => `echo ${name} >/${name}/file`);
    await inTask(service, 'sh', '-c', script.join(';'));
  }
  await sh('m1', 'for node in m1 m2; do shoal node update --availability active $node; done');
  await sql('create table if not exists orders (id int primary key)');
  await assertRows();
}

before(async () => {
  await lab.up('--managers', '3', '--workers', '0');
  await buildImages(lab.images);
  await Promise.all([loadImages('m1'), loadImages('m2'), loadImages('m3', 'postgres')]);
  await sh('m1', `echo ${password} | shoal secret create backups -`);
  const url = join(lab.directory, 'backups');
  await sh('m1', `shoal backup target create share --password-secret backups --url ${url}`);
  await deploy();
  await sh('m1', 'shoal backup run');
});
after(() => assertDefaultRuntimes(lab).finally(() => lab.down()));

describe('a manager is lost with its disk', () => {
  let LOST_ID = '';
  const step = (text: string): string =>
    linesOf(lostNode, { LOST_ID }).find((line) => line.includes(text)) ?? assert.fail(text);

  before(async () => {
    LOST_ID = await idOf('m3');
    await lab.lab('power-off', 'm3');
    const disk = lab.path('m3', 'data');
    for (const name of readdirSync(disk)) rmSync(join(disk, name), { recursive: true });
    await lab.awaitState('m3', 'down');
  });

  chapter(
    'a pinned task with a volume without backup → all advice names one command, which recovers it',
    async () => {
      const explanation = await awaitExplanation(
        'notes',
        /once another node meets the constraints/,
      );
      const command = commandIn(explanation, 'volume recover');
      const { stdout: report } = await type(lab, 'm1', 'shoal doctor');
      const refusals = ['shoal volume move notes', 'shoal backup restore notes'].map(refusalOf);
      for (const message of [report, ...(await Promise.all(refusals))]) {
        assert.equal(commandIn(message, 'volume recover notes'), command);
      }
      await sh('m1', `${commandIn(await refusalOf(command), '--constraint-rm')} --detach`);
      assert.match(await sh('m1', command), /drafts: has no backup and STARTS EMPTY/);
      await assertRestored('notes', 'notes');
    },
  );

  chapter('the page → the database has its rows on a new machine of the same name', async () => {
    assert.deepEqual(linesOf(lostNode, { LOST_ID }), ['demote', 'recover', 'node rm'].map(step));
    await powerOn('m3');
    await loadImages('m3', 'postgres');
    await sh('m1', 'shoal swarm update --cert-expiry 1h');
    await joinAs('m3', 'worker');
    await sh('m1', step('demote'));
    await awaitOutput('m1', 'shoal status --all', /service logs has started empty on m3/);
    const output = await refusalOf(step('recover'));
    const leftOut = output.match(/(?<=volume )\w+(?= is left out)/g)?.sort();
    assert.deepEqual(leftOut, ['files', 'index', 'uploads']);
    assert.match(output, /no backup is known of volume cache/);
    await assertRows();
  });

  chapter('a global service → the page has filled its volume on the new machine', async () => {
    await assertRestored('logs', 'logs');
    await waitFor('the volume has no problem', deadlineMs, async () => {
      const { stdout } = await type(lab, 'm1', 'shoal status --all');
      assert.match(stdout, /node m3/);
      assert.doesNotMatch(stdout, /volume logs/);
      return true;
    });
  });

  chapter(
    'a volume with o: bind → the page rebuilds it, and node rm names the rest of its task',
    async () => {
      assert.match(await refusalOf(step('node rm')), /once volume files is in use on another node/);
      await sh('m2', 'mkdir /run/files');
      for (const line of linesOf(rebuildBind, { LOST_ID, NODE: 'm2', '/srv/': '/run/' })) {
        await sh(line.endsWith('# on m2') ? 'm2' : 'm1', line);
      }
      await sh('m1', commandIn(await refusalOf(step('node rm')), 'volume recover index'));
      await assertRestored('site', 'index');
      await assertRestored('site', 'files');
      assert.equal(await sh('m2', 'cat /run/files/file'), 'files\n');
    },
  );

  chapter(
    'node rm → the commands of its warnings and of explain start the remaining replicas',
    async () => {
      const restore = commandIn(await awaitExplanation('uploads', /--to/), 'backup restore');
      assert.equal(commandIn(await refusalOf('shoal volume recover uploads'), 'restore'), restore);
      const warnings = await sh('m1', step('node rm'));
      assert.equal(commandIn(warnings, 'restore uploads'), restore);
      assert.equal(commandIn(await awaitExplanation('uploads', /removed/), 'restore'), restore);
      await sh('m1', restore);
      await sh(
        'm1',
        'shoal service update -d --mount-add src=uploads-restored,dst=/uploads uploads',
      );
      await assertRestored('uploads', 'uploads');

      const abandon = commandIn(warnings, 'abandon cache');
      assert.equal(commandIn(await awaitExplanation('cache', /removed/), 'abandon'), abandon);
      await sh('m1', abandon);
      await sh('m1', commandIn(await awaitExplanation('queue', /removed/), '--label-add'));
      for (const name of ['cache', 'queue']) assert.equal(await inTask(name, 'ls', `/${name}`), '');
    },
  );

  after(() => sh('m1', `shoal service rm ${Object.keys(neighbours).join(' ')}`));
});

describe('certificates expire', () => {
  before(async () => {
    writeFileSync(clockFile, '+0');
    lab.environment.SHOALD = `${join(apps, 'shifted-daemon.sh')} ${clockFile}`;
    for (const command of ['stop', 'start']) {
      await Promise.all(['m1', 'm2'].map((host) => lab.lab(command, host)));
    }
    await lab.leader('m1');
  });

  chapter(
    'of a worker → the page brings it back; meanwhile errors name its former entry',
    async () => {
      await sleepUntil(2, 'm3');
      await awaitError('m3', /expired/);
      await joinByPage('m3', 'worker', async (oldId) => {
        const messages = [
          await awaitExplanation('db', /joined again/),
          await refusalOf('shoal backup run db'),
          await refusalOf('shoal volume recover db'),
        ];
        for (const one of messages)
          assert.equal(commandIn(one, 'node rm'), `shoal node rm ${oldId}`);
      });
      await assertRows();
      await sh('m1', 'shoal backup run db');
    },
  );

  chapter('of one manager of three → the commands of its error bring it back', async () => {
    await sh('m1', 'shoal node promote m3');
    await awaitOutput('m1', 'shoal node ls', /m3 +Ready +Active +Reachable/);
    await sh('m1', 'shoal swarm update --cert-expiry 2160h');
    await sleepUntil(4, 'm3');
    await joinByMessage('m3', await awaitOutput('m3', 'shoal node ls', /expired.*node rm/));
    await assertRows();
  });

  chapter(
    'of all nodes → the page brings back the managers, and its error the worker',
    async () => {
      await sh('m1', 'shoal node demote m2');
      await awaitOutput('m2', 'shoal node ls', /Worker nodes/);
      await sleepUntil(100 * 24, 'm1', 'm2', 'm3');
      const command = commandIn(await awaitError('m1', /expired/), 'swarm init');
      assert.equal(command, allExpired.trim());
      await sh('m1', allExpired);
      await joinByPage('m3', 'manager');
      await joinByMessage('m2', await awaitError('m2', /expired/));
      await assertRows();
      const nodes = await sh('m1', `shoal node ls --format '{{.Hostname}} {{.Status}}'`);
      assert.equal(nodes, 'm1 Ready\nm2 Ready\nm3 Ready\n');
    },
  );
});

describe('a manager is replaced by what messages say', () => {
  chapter('its Raft log is missing → the commands of its error bring it back', async () => {
    await sh('m1', 'shoal node promote m2');
    await awaitOutput('m1', 'shoal node ls', /m2 +Ready +Active +Reachable/);
    await lab.lab('stop', 'm3');
    rmSync(lab.path('m3', 'data', 'swarm', 'raft'), { recursive: true });
    await lab.lab('start', 'm3');
    await joinByMessage('m3', await awaitError('m3', /Raft log .* is missing/));
    await assertRows();
  });

  chapter(
    'it has joined again without a demotion → the command of service ps ends the wait',
    async () => {
      await sh('m3', 'shoal swarm leave --force');
      await joinAs('m3', 'worker');
      const line = `shoal service ps --no-trunc --format '{{.Error}}' db`;
      const tasks = await awaitOutput('m1', line, /joined again/);
      const command = commandIn(tasks, 'node demote');
      assert.equal(commandIn(await refusalOf('shoal backup run db'), 'node rm'), command);
      await sh('m1', command);
      await assertRows();
    },
  );

  chapter('it was removed while it ran → the command of its error lets it join again', async () => {
    await sh('m1', 'shoal node rm --force m3');
    await sh('m3', commandIn(await awaitError('m3', /removed/), 'swarm leave'));
    await joinAs('m3', 'worker');
    await assertRows();
  });
});
