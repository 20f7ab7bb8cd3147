/** This version's daemons start on the data of each released version. See testdata/README.md. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { skipWithoutGitTools } from '../../support/git-tools.ts';
import { assertKept } from '../../upgrade/assert-kept.ts';
import { provideDecryption } from '../support/age.ts';
import { mustRun } from '../support/command.ts';
import { GitServer } from '../support/git-server.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import {
  archived,
  archiveOf,
  dashboardHost,
  deadlineMs,
  floatingAddress,
  isAtLeast,
  ports,
  primaryChanges,
  root,
  type Saved,
  UpgradeLab,
  type Version,
  versions,
} from './lab.ts';

const lab = new UpgradeLab();
const server = new GitServer(lab);
let saved: Saved;

/** Fields that describe the machine or the moment. All others must stay. */
const changing: ReadonlySet<string> = new Set([
  ...['Index', 'UpdatedAt', 'Description', 'Message', 'Verdict', 'LastStateBackup'],
  ...['Containers', 'Peers', 'IPsInUse', 'DynamicIPsAvailable'],
  ...['NetworkSettings', 'Pid', 'StartedAt', 'FinishedAt', 'RestartCount', 'AppArmorProfile'],
]);

function lasting(name: string, value: unknown): unknown {
  // As an object the list may grow: since 0.3.0, services also have an address on `ingress`.
  if (name === 'VirtualIPs') return { ...(value as readonly unknown[]) };
  // An empty field has no data to lose, and versions spell it differently.
  const isEmpty = ['null', '""', '{}'].includes(JSON.stringify(value));
  return isEmpty || changing.has(name) ? undefined : value;
}

/** Boots both hosts with the archive's data, at the time of the archive. */
async function boot(version: Version): Promise<void> {
  await lab.onAllHosts('power-off');
  for (const name of archived) rmSync(lab.path(name), { recursive: true, force: true });
  await mustRun('tar', ['-xzf', archiveOf(version), '-C', lab.path('.')]);
  saved = JSON.parse(readFileSync(lab.path('user', 'saved.json'), 'utf8'), lasting);
  lab.useDaemon(root, saved.timeMs);
  await lab.onAllHosts('power-on');
  await waitFor('the manager asks for its key', deadlineMs, async () =>
    (await lab.http('m1', 'GET', '/swarm')).body.includes('needs to be unlocked'),
  );
}

async function assertCertificates(host: string): Promise<void> {
  assert.equal(Object.keys(saved.certificates).length, 3);
  for (const [name, pem] of Object.entries(saved.certificates)) {
    assert.equal(await lab.certificate(host, name), pem, `${name} on ${host}`);
  }
}

async function awaitBothVersions(host: string): Promise<void> {
  const answered = new Set<string>();
  await waitFor('the stable task and the canary answer', deadlineMs, async () => {
    answered.add(await lab.routed(host, 'site.internal'));
    return answered.has('1') && answered.has('2');
  });
}

function startTests(version: Version): void {
  if (isAtLeast(version, '0.3.0')) {
    // A node restarts its tasks in place only while no manager answers. Otherwise the canary would
    // count as failed, and abort the release. In a real upgrade its container never stops.
    test('the manager is still locked → the worker serves from its own files', async () => {
      await assertCertificates('w1');
      assert.equal(await lab.read('front', '/run/secrets/token'), 'a secret');
      await awaitBothVersions('w1');
    });
  }

  test('unlocked with the old key → the API answers as the released version did', async () => {
    const { status, body } = await lab.http('m1', 'POST', '/swarm/unlock', {
      UnlockKey: saved.unlockKey,
    });
    assert.equal(status, 200, body);
    for (const answer of saved.answers) {
      await waitFor(answer.path, deadlineMs, async () => {
        assertKept(await lab.get(answer.host, answer.path), answer.body, answer.path);
        return true;
      });
    }
  });

  test('services → run from the stored image, with their ports, data and secrets', async () => {
    await lab.awaitRunning('m1', 'web', 2, deadlineMs);
    assert.equal(await lab.read('web', '/version'), '2');
    assert.equal(await lab.read('db', '/data/note'), 'rows');
    if (isAtLeast(version, '0.2.0')) {
      assert.equal(await lab.read('front', '/run/secrets/token'), 'a secret');
      assert.equal(await lab.read('front', '/motd'), 'a config');
    }
  });

  test('the container of docker run → reaches a service and its volume by name', async () => {
    const wget = 'exec single /busybox wget -qO- db/data/note'.split(' ');
    assert.equal(await waitFor('db', deadlineMs, () => lab.mustDocker('w1', ...wget)), 'rows');
  });
}

function routeAndVolumeTests(): void {
  test('routes → all nodes serve them with the same certificates', async () => {
    for (const host of lab.hosts) {
      for (const name of Object.keys(saved.certificates)) await lab.routed(host, name);
      await assertCertificates(host);
    }
  });

  test('a release that held → both versions answer, until a promotion finishes it', async () => {
    await awaitBothVersions('m1');
    await lab.mustShoal('m1', 'service promote site');
    const [task] = await lab.awaitRunning('m1', 'site', 1);
    assert.match(JSON.stringify(task?.Spec), /VERSION=2/);
    assert.match(await lab.mustShoal('m1', 'service inspect site'), /"State": "completed"/);
  });

  test('a moved volume → its owner serves it, and its backup restores', async () => {
    assert.equal(await lab.read('moved', '/data/note'), 'after the move');
    const { code, stderr } = await lab.shoal('m1', 'backup', 'restore', '--yes', 'moved');
    assert.equal(code, 0, stderr);
    // From 0.6.0 on, a backup whose receipt cannot be read would be restored with a warning.
    assert.doesNotMatch(stderr, /receipt/);
    assert.equal(await lab.read('moved', '/data/note'), 'in the backup');
  });
}

function protectionAndAlertTests(): void {
  test('a route with a password → still closed, and its task has its secret variable', async () => {
    const version = await lab.routed('m1', 'staff.internal', '--user', 'ann:open sesame');
    assert.equal(version, 'correct horse battery');
    const stranger = ['--resolve', `staff.internal:443:${lab.address('m1')}`];
    await assert.rejects(lab.curl(...stranger, 'https://staff.internal/version'), /401/);
    assert.match(
      await lab.mustShoal('m1', 'route logs staff.internal'),
      /GET staff.internal \/version/,
    );
  });

  test('a problem, its unsent alert and a mute → still listed', async () => {
    assert.match((await lab.shoal('m1', 'status')).stdout, /migrate/);
    const alerts = await lab.mustShoal('m1', 'alert ls');
    assert.match(alerts, /migrate.*sending|sending.*migrate/);
    assert.match(alerts, /service=web/);
  });

  test('an update that waits for a job → the earlier revision runs until the wait ends', async () => {
    assert.equal(await lab.read('later', '/version'), '1');
    await lab.mustDocker(
      'm1',
      'service',
      'update',
      '-d',
      '--label-rm',
      'shoal.depends-on',
      'later',
    );
    await waitFor(
      'the update',
      deadlineMs,
      async () => (await lab.read('later', '/version')) === '2',
    );
  });
}

function deploymentTests(): void {
  test('the record of a deployment → a rollback brings its removed service back', async () => {
    await lab.mustShoal('m1', 'stack rollback renamed');
    assert.match(await lab.mustShoal('m1', 'stack services renamed'), /renamed_first/);
  });

  test('a followed stack → runs its built image, and deploys only the next commit', async () => {
    assert.equal(await lab.read('pushed', '/page'), 'second');
    rmSync(server.path(''), { recursive: true, force: true });
    cpSync(lab.path('user', 'git'), server.path(''), { recursive: true });
    await server.resume();
    await server.commit('Third', { page: 'third' });
    await lab.mustShoal('m1', 'stack sync pushed');
    assert.equal(await lab.read('pushed', '/page'), 'third');
    const history = await lab.mustShoal('m1', 'stack history pushed');
    assert.deepEqual(history.match(/First|Second|Third/g)?.sort(), ['First', 'Second', 'Third']);
  });
}

/** These use the Git server that `deploymentTests` has started. */
function branchTests(): void {
  async function assertCarried(page: string): Promise<void> {
    const files = ['/version', '/page', '/site/note', '/config/note', '/data/note'];
    const found = await Promise.all(files.map((file) => lab.read('sealed', file)));
    assert.deepEqual(found, ['a sealed value', page, 'a folder', 'a setting', 'uploads']);
  }

  test('carried paths and an encrypted env file → the task has them, and nothing is deployed', async () => {
    await assertCarried('a file');
    const history = await lab.mustShoal('m1', 'stack history --no-trunc sealed');
    await lab.mustShoal('m1', 'stack sync sealed');
    assert.equal(await lab.mustShoal('m1', 'stack history --no-trunc sealed'), history);
  });

  test('the next commit of that stack → it is deployed, and keeps the data', {
    skip: skipWithoutGitTools,
    ...long,
  }, async () => {
    await server.shell('git checkout -q sealed');
    await server.commit('Edit', { page: 'edited' });
    await lab.mustShoal('m1', 'stack sync sealed');
    await assertCarried('edited');
  });

  test('a refused commit → it is refused again, and can be accepted', long, async () => {
    await assert.rejects(lab.mustShoal('m1', 'stack sync refused'), /is refused.*refused_rows/s);
    await lab.mustShoal(
      'm1',
      'stack sync refused --accept',
      await server.shell('git rev-parse refused'),
    );
    assert.match(await lab.mustShoal('m1', 'service inspect refused_store'), /refused_other/);
  });
}

function nodeDataTests(): void {
  test("a folder of a node, and an image's VOLUME → their tasks have their files", async () => {
    assert.equal(await lab.read('ledger', '/data/note'), 'entries');
    assert.equal(await lab.read('queue', '/queue/note'), 'jobs');
  });

  test('a ready check → the route leads to the task that passes it', async () => {
    await lab.routed('m1', 'ledger.internal');
  });

  test('the record of a role → its changes are still counted', async () => {
    assert.ok((await lab.primaryChanges()) >= primaryChanges);
  });
}

function copyTests(): void {
  test('a copy of a stack → it is still closed, and its removal takes its volume', async () => {
    const note = lab.path('w1', 'data/volumes/trial_goods/_data/note');
    assert.equal(readFileSync(note, 'utf8'), 'goods');
    await assert.rejects(
      lab.mustDocker('m1', 'service', 'update', '-d', '--publish-add', '9000:80', 'trial_store'),
      /closed copy of depot/,
    );
    await lab.mustShoal('m1', 'stack rm trial');
    await waitFor('the removal', deadlineMs, async () => !existsSync(note));
  });

  test('a drill that has failed → still listed', async () => {
    assert.match((await lab.shoal('m1', 'backup', 'status')).stdout, /depot_drill.*fail/);
  });
}

function isolationAndLogTests(): void {
  const inTask = (service: string, script: string): Promise<string> =>
    lab.mustShoal('m1', `service exec ${service} -- /busybox sh -c`, script);

  test('a user namespace → the task has one again, and owns its file', async () => {
    assert.equal(await lab.read('mapped', '/data/note'), 'mine');
    const script = '/busybox cat /proc/self/uid_map; /busybox stat -c %u /data/note';
    assert.match(await inTask('mapped', script), /^ *0 +[1-9]\d* +65536\n0\n$/);
  });

  test('logs of removed services → still shown, unless they were erased', async () => {
    assert.match(await lab.mustShoal('m1', 'service logs diary'), /line of diary/);
    const { stdout, stderr } = await lab.shoal('m1', 'service', 'logs', 'private');
    assert.doesNotMatch(stdout, /line of/);
    assert.match(stderr, /erased/);
  });

  test('a consent to discard files → their copy is there, and the next update does not ask', async () => {
    const filter = 'label=shoal.set-aside=discarded';
    const name = (await lab.mustDocker('w1', 'volume', 'ls', '-q', '-f', filter)).trim();
    assert.equal(
      readFileSync(lab.path('w1', 'data/volumes', name, '_data/note'), 'utf8'),
      'draft\n',
    );
    await lab.read('scratch', '/serve');
    await inTask('scratch', 'echo again >/scratch/note');
    await lab.mustShoal('m1', 'service update --force --update-monitor 0s scratch');
  });

  test("a remembered tag → it still protects the manager's copy of the image", async () => {
    const id = (await lab.mustDocker('w1', 'inspect', '--format', '{{.Id}}', 'spare:1')).trim();
    await assert.rejects(lab.mustShoal('m1', 'image rm', id), /spare:1/);
  });
}

function loginAndAddressTests(version: Version): void {
  const whoami = (rule: string): Promise<string> =>
    lab.curl(
      '--cert',
      lab.path('user', `${rule}.pem`),
      `https://${lab.address('m1')}:2376/shoal/v1/whoami`,
    );

  test('logins → one still works, and an excluded one does not, also after the exclusion', async () => {
    assert.match(await waitFor('the login', deadlineMs, () => whoami('ci')), /viewer/);
    await assert.rejects(whoami('former'), /40[13]/);
    await lab.mustShoal('m1', 'user update former --exclude-rm repo:shop');
    await assert.rejects(whoami('former'), /40[13]/);
  });

  if (isAtLeast(version, '0.6.0')) {
    test('a login that a former exclusion has ended → it stays invalid', async () => {
      await assert.rejects(whoami('ended'), /40[13]/);
    });
  }

  test('the dashboard → offers the provider of the rule for people', async () => {
    const name = ['--resolve', `${dashboardHost}:${lab.address('m1')}`];
    const url = `https://${dashboardHost}/dashboard/login`;
    const providers = await waitFor('the dashboard', deadlineMs, () => lab.curl(...name, url));
    assert.equal(JSON.parse(providers).length, 1);
  });

  test('the floating address → leads to the primary of two replicas', async () => {
    await lab.awaitRunning('m1', 'pair', 2, deadlineMs);
    const url = `http://${floatingAddress}:${ports.pair}/version`;
    const answers = await waitFor('the address', deadlineMs, () => lab.curl(url, url, url, url));
    assert.equal(answers, '2\n2\n2\n2');
  });
}

function lastTests(): void {
  test('the logs → no error, and no file was taken for damaged', () => {
    for (const host of lab.hosts) {
      const lines = readFileSync(lab.path(host, 'shoald.log'), 'utf8').split('\n');
      assert.deepEqual(
        lines.filter((line) => /"level":[56]0|damaged/.test(line)),
        [],
      );
    }
  });

  test('the backup of the swarm → restores all services', async () => {
    const idsOf = (list: unknown): string[] => (list as { ID: string }[]).map(({ ID }) => ID);
    const services = saved.answers.find(({ path }) => path === '/services')?.body;
    await lab.mustDocker('m1', 'swarm', 'leave', '--force');
    const files = ['passphrase', 'backup'].map((name) => lab.path('user', name));
    await lab.mustShoal('m1', 'cluster restore --passphrase-file', ...files);
    assert.deepEqual(idsOf(await lab.get('m1', '/services')).sort(), idsOf(services).sort());
  });
}

/** The archive's target is all that is left. A user loads the image that has no digest again. */
function disasterTests(version: Version): void {
  before(async () => {
    await lab.onAllHosts('power-off');
    for (const name of archived) rmSync(lab.path(name), { recursive: true, force: true });
    await mustRun('tar', ['-xzf', archiveOf(version), '-C', lab.path('.'), 'backups', 'user']);
    for (const host of lab.hosts) mkdirSync(lab.path(host, 'data'));
    saved = JSON.parse(readFileSync(lab.path('user', 'saved.json'), 'utf8'), lasting);
    lab.useDaemon(root, saved.timeMs);
    await lab.onAllHosts('power-on');
    for (const host of lab.hosts) await waitFor(host, deadlineMs, () => lab.get(host, '/info'));
  });

  test('a rehearsal → brings back a service with the data of its volume', async () => {
    const image = join(lab.directory, 'files.tar');
    await mustRun(join(import.meta.dirname, 'image.sh'), [image]);
    for (const host of lab.hosts) await lab.mustDocker(host, 'load', '-qi', image);
    const from = `--from-target /run/backups --password-file ${lab.path('user', 'passphrase')}`;
    await lab.mustShoal('m1', `cluster restore ${from} --rehearse --allow-empty`);
    assert.equal(
      await lab.mustShoal('m1', 'service exec moved -- /busybox cat /data/note'),
      'in the backup',
    );
    for (const line of ['swarm leave --force', 'volume prune --all --force'])
      await lab.mustShoal('m1', line);
  });

  test('the steps of that release → bring back a service with the data of its volume', async () => {
    const password = lab.path('user', 'passphrase');
    await lab.mustShoal(
      'm1',
      'cluster restore --from-target /run/backups --password-file',
      password,
    );
    const token = (await lab.mustShoal('m1', 'swarm join-token -q worker')).trim();
    await lab.mustShoal('w1', `swarm join --token ${token} ${lab.address('m1')}:2377`);
    // With the archive's heartbeat of 20 s, that takes longer than `volume recover` waits.
    await waitFor('the former nodes are down', 2 * deadlineMs, async () => {
      return (await lab.nodes('m1')).filter(({ Status }) => Status.State === 'down').length === 2;
    });
    await lab.mustShoal('m1', 'volume recover --all --yes');
    assert.equal(await lab.read('moved', '/data/note'), 'in the backup');
    assert.equal(await lab.read('front', '/run/secrets/token'), 'a secret');
  });

  if (!isAtLeast(version, '0.6.0')) return;
  test('a saved image → the swarm fetches it from the target', async () => {
    assert.match(await lab.read('queue', '/serve'), /httpd/);
  });
}

const skip = process.arch !== 'x64' && 'the saved image is for x86-64';

describe('released data', { skip }, () => {
  before(() => {
    if (!skipWithoutGitTools) provideDecryption(lab);
    return lab.up('--managers', '1', '--workers', '1', '--bare');
  });
  after(() => lab.down());

  for (const version of versions) {
    describe(`of ${version}`, version === versions.at(-1) ? {} : long, () => {
      before(() => boot(version));
      startTests(version);
      if (isAtLeast(version, '0.3.0')) routeAndVolumeTests();
      if (isAtLeast(version, '0.4.0')) protectionAndAlertTests();
      if (isAtLeast(version, '0.5.0')) {
        deploymentTests();
        loginAndAddressTests(version);
      }
      if (isAtLeast(version, '0.6.0')) {
        branchTests();
        nodeDataTests();
      }
      if (isAtLeast(version, '0.7.0')) {
        copyTests();
        isolationAndLogTests();
      }
      lastTests();
    });

    if (!isAtLeast(version, '0.5.0')) continue;
    describe(`only the backup target of ${version}`, long, () => disasterTests(version));
  }
});
