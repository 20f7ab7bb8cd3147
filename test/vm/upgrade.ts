/**
 * A swarm of an earlier release, with a route, a database and its backups, is upgraded from the apt
 * repository and rebooted, with the commands of the maintenance guide.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  backups,
  createBackupTarget,
  createDatabase,
  databaseStarts,
  orderAndBackUp,
  orders,
  query,
} from './database.ts';
import { eventually, hosts, root, type VmLab } from './lab.ts';
import { installCommands } from './manual.ts';
import { awaitPair, createPair } from './network.ts';
import { release } from './packages.ts';
import { serveRepository } from './repository.ts';
import { awaitRoute, domain, failuresIn, trustRoutes } from './route.ts';
import { testSteps } from './steps.ts';
import { assertWebOnBothNodes, awaitWeb } from './web.ts';

/** What the release has made, and the later steps must find again. */
interface Story {
  readonly lab: VmLab;
  certificates: string[];
  oldBackup: string;
}

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  version: string;
};

async function awaitVersions(lab: VmLab, ...expected: readonly string[]): Promise<void> {
  const format = '{{.Hostname}} {{.Status}} {{.EngineVersion}}';
  const lines = hosts.map((host, index) => `${host} Ready ${expected[index]}`);
  await eventually('the versions of the nodes', async () => {
    assert.equal(await lab.mustDocker('m1', 'node', 'ls', '--format', format), lines.join('\n'));
    return true;
  });
}

async function deploy(story: Story): Promise<void> {
  const { lab } = story;
  await awaitVersions(lab, release.version, release.version);
  await lab.loadImages(hosts);
  const ways = ['--publish', '8080:80', '--label', `shoal.route=${domain}:80`];
  await lab.createService('web', '--replicas', '3', ...ways, 'whoami:1');
  await assertWebOnBothNodes(lab);
  await trustRoutes(lab);
  story.certificates = await awaitRoute(lab);
  await createPair(lab, 'vault', '--opt', 'encrypted');
  await awaitPair(lab, 'vault');
}

async function backUp(story: Story): Promise<void> {
  const { lab } = story;
  await Promise.all([createDatabase(lab), createBackupTarget(lab)]);
  await orderAndBackUp(lab, 'apple');
  await query(lab, `insert into orders values ('bread')`);
  const ids = await backups(lab);
  assert.match(ids.join(), /^\w+$/);
  story.oldBackup = ids.join();
}

/** Requires that the services answer, and that the database has stopped cleanly each time. */
async function assertServed({ lab, certificates }: Story, starts: number): Promise<void> {
  await awaitWeb(lab);
  await awaitPair(lab, 'vault');
  assert.deepEqual(await awaitRoute(lab), certificates);
  assert.equal(await orders(lab), 'apple bread');
  assert.deepEqual(await databaseStarts(lab), Array(starts).fill('was shut down'));
}

async function upgradeNodes(story: Story, which: string, ...versions: string[]): Promise<void> {
  const { lab } = story;
  const processes = (): Promise<string[][]> =>
    Promise.all(hosts.map((each) => lab.processes(each)));
  const before = await processes();
  const failures = await failuresIn(lab, async () => {
    assert.equal((await lab.maintain(`upgrade ${which}`)).match(/^Node \w+ runs /gm)?.length, 1);
  });
  assert.deepEqual(failures, []);
  await awaitVersions(lab, ...versions);
  await assertServed(story, 1);
  assert.deepEqual(await processes(), before);
}

async function upgradeManager(story: Story): Promise<void> {
  await serveRepository(story.lab);
  const setUp = installCommands().filter((line) => !line.includes('apt-get'));
  await Promise.all(hosts.map((host) => story.lab.sh(host, setUp.join('\n'))));
  await upgradeNodes(story, 'm1', version, release.version);
}

/** The processes that outlive the daemon stay in its unit, and containers inherit no protection. */
async function inspectUnit({ lab }: Story): Promise<void> {
  const traitsOf = async (name: string): Promise<string[]> => {
    const script = `for pid in $(pgrep --exact ${name}); do
      echo $(cat /proc/$pid/oom_score_adj /proc/$pid/cgroup); done`;
    return [...new Set((await lab.sh('w1', script)).split('\n'))];
  };
  assert.ok((await traitsOf('haproxy')).includes('-500 0::/system.slice/shoald.service'));
  assert.match((await traitsOf('postgres')).join('\n'), /^0 0::\/shoal\/\w+$/);
}

async function reboot(story: Story): Promise<void> {
  const { lab } = story;
  const bootIds = (): Promise<string[]> =>
    Promise.all(hosts.map((host) => lab.sh(host, 'cat /proc/sys/kernel/random/boot_id')));
  const before = await bootIds();
  await lab.maintain('reboot --all --balancer-delay 1s');
  assert.equal(new Set([...before, ...(await bootIds())]).size, 2 * hosts.length);
  assert.equal(await lab.cli('node ls --format {{.Availability}}'), 'Active\nActive');
  await assertServed(story, 2);
}

async function rebootWithoutDrain(story: Story): Promise<void> {
  await story.lab.lab('reboot', 'w1');
  await story.lab.awaitReady();
  await assertServed(story, 3);
}

async function restore({ lab, oldBackup }: Story): Promise<void> {
  await orderAndBackUp(lab, 'cheese');
  const ids = await backups(lab);
  assert.ok(ids.length === 2 && ids.includes(oldBackup), ids.join());
  await lab.cli(`backup restore db --id ${oldBackup} --yes`);
  assert.equal(await orders(lab), 'apple');
}

async function assertClean({ lab }: Story): Promise<void> {
  for (const host of hosts) {
    assert.equal(await lab.sh(host, 'systemctl --failed --no-legend'), '');
    const journal = await lab.sh(host, 'journalctl --identifier=systemd --output=cat');
    assert.doesNotMatch(journal, /^shoald.*(timed out|Failed with)|Failed unmounting/m);
  }
  assert.match(await eventually('no problem is left', () => lab.cli('status')), /^No problems/);
}

export function upgrade(lab: VmLab): void {
  const story: Story = { lab, certificates: [], oldBackup: '' };
  testSteps(story, {
    [`${release.version} on both nodes → its port, route and networks answer`]: deploy,
    [`a database on ${release.version} → it is backed up through sftp`]: backUp,
    'node upgrade of the manager → every container stays, and no request fails': upgradeManager,
    'node upgrade of the rest → every container stays, and no request fails': () =>
      upgradeNodes(story, '--all', version, version),
    'after the upgrade → the unit protects HAProxy from the OOM killer, but no container':
      inspectUnit,
    'node reboot → the same certificate and rows, after a clean stop': reboot,
    'a reboot without a drain → systemd lets the database stop cleanly': rebootWithoutDrain,
    "a new backup, and a restore of the release's → the rows of that time": restore,
    'at the end → no unit has failed, and status lists no problem': assertClean,
  });
}
