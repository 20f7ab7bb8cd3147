/**
 * `npm run save-release -- VERSION`: builds a released version from its commit, uses its features
 * in a lab, and saves what it has stored. Needs root and the history of the repository.
 */
import assert from 'node:assert/strict';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DeploymentsJson } from '#services/shared/api-types/deployments';
import { startPebble } from '../edge/pebble.ts';
import { encrypt, provideDecryption } from '../support/age.ts';
import { mustRun } from '../support/command.ts';
import { GitServer } from '../support/git-server.ts';
import { asUser, startIssuer, trust } from '../support/pipeline.ts';
import { waitFor } from '../support/wait.ts';
import {
  type Answer,
  archived,
  archiveOf,
  commits,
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

const busybox = '--mount type=bind,src=/run/busybox,dst=/busybox,readonly';
const onWorker = '--constraint node.role==worker';
const buildMs = 600_000;
const alertMs = 600_000;
/** Random bytes, caches, and a log that describes the machine. */
const leftOut = ['*/data/reserve', '*/data/restic', '*/data/build', 'containerd.log'];

const stack = `
services:
  front:
    image: files:1
    ports: ['${ports.front}:80']
    volumes: ['/run/busybox:/busybox:ro']
    secrets: [token]
    configs: [motd]
    deploy: { restart_policy: { delay: 0s }, placement: { constraints: [node.role == worker] } }
secrets: { token: { file: token } }
configs: { motd: { file: motd } }
`;

const pushedStack = `
services:
  page:
    build: .
    ports: ['${ports.pushed}:80']
    volumes: ['/run/busybox:/busybox:ro']
    deploy: { restart_policy: { delay: 0s } }
`;

const sealedStack = `
services:
  page:
    image: files:1
    env_file: settings.env.age
    ports: ['${ports.sealed}:80']
    volumes:
      - /run/busybox:/busybox:ro
      - ./page:/page
      - ./site:/site:ro
      - ./config:/config
      - ./data:/data
    deploy: { restart_policy: { delay: 0s }, placement: { constraints: [node.role == worker] } }
`;

const refusedStack = (volume: string): string => `
services:
  store:
    image: files:1
    volumes: ['/run/busybox:/busybox:ro', '${volume}:/data']
    deploy: { restart_policy: { delay: 0s }, placement: { constraints: [node.role == worker] } }
volumes: { ${volume}: {} }
`;

const depotStack = `
services:
  store:
    image: files:1
    volumes: ['/run/busybox:/busybox:ro', 'goods:/data']
    secrets: [token]
    deploy: { restart_policy: { delay: 0s }, placement: { constraints: [node.role == worker] } }
  drill:
    image: files:1
    deploy: { mode: replicated-job, labels: { shoal.drill: '0 0 29 2 *' } }
secrets: { token: { file: token } }
volumes: { goods: { labels: { shoal.backup.schedule: '0 0 29 2 *' } } }
`;

const wanted = versions.find((each) => each === process.argv[2]);
if (wanted === undefined) throw new Error(`name one of the versions ${versions.join(', ')}`);
if (existsSync(archiveOf(wanted))) throw new Error(`${archiveOf(wanted)} exists, and must stay`);
const build = join(root, 'infra/commit-build.sh');
const checkout = (await mustRun(build, [commits[wanted]], { timeoutMs: buildMs })).trim();
const lab = new UpgradeLab();

/** Runs the command line of the released version. Releases differ in what needs `--yes`. */
async function shoal(line: string, ...args: readonly string[]): Promise<string> {
  const cli = [join(checkout, 'dist/services/cli/main.js'), '-H', `unix://${lab.socket('m1')}`];
  const words = [...line.split(' '), ...args];
  try {
    return await mustRun('node', [...cli, ...words]);
  } catch (error) {
    if (!/and add --yes/.test(String(error))) throw error;
    return mustRun('node', [...cli, ...words.toSpliced(2, 0, '--yes')]);
  }
}

function docker(host: string, line: string, ...args: readonly string[]): Promise<string> {
  return lab.mustDocker(host, ...line.split(' '), ...args);
}

function createService(name: string, flags: string, ...args: readonly string[]): Promise<string> {
  const quick = '--no-resolve-image --restart-delay 0s';
  return shoal(`service create --name ${name} ${quick} ${busybox} ${flags}`, ...args, 'files:1');
}

function userFile(name: string, text: string): string {
  writeFileSync(lab.path('user', name), text);
  return lab.path('user', name);
}

function writeNote(host: string, volume: string, text: string): void {
  writeFileSync(lab.path(host, 'data/volumes', volume, '_data/note'), text);
}

async function useServices(): Promise<void> {
  const image = join(lab.directory, 'image.tar');
  await mustRun(join(import.meta.dirname, 'image.sh'), [image]);
  for (const host of lab.hosts) await docker(host, 'load -i', image);
  await docker('m1', 'swarm update --autolock --snapshot-interval 30 --dispatcher-heartbeat 20s');
  await docker('m1', 'node update --label-add zone=a w1');
  await docker('m1', 'network create -d overlay --attachable --subnet 10.20.0.0/24 back');
  await createService('web', `--mode global --network back -p ${ports.web}:80 -e VERSION=1`);
  await shoal('service update --env-add VERSION=2 --label-add team=shop web');
  await createService(
    'db',
    `${onWorker} --network back -p ${ports.db}:80 --mount src=db,dst=/data`,
  );
  writeNote('w1', 'db', 'rows');
  await docker('w1', `run -d --name single --restart always --network back ${busybox} files:1`);
}

async function useStacksAndUsers(): Promise<void> {
  userFile('token', 'a secret');
  userFile('motd', 'a config');
  await shoal('stack deploy --resolve-image never shop -c', userFile('stack.yml', stack));
  await createService('report', '-d --mode replicated-job --schedule', '0 0 29 2 *');
  await shoal('user add olga --role operator --stack shop -o', lab.path('user', 'olga.tar'));
  await docker('w1', 'network create --subnet 172.30.0.0/24 private');
  await docker('w1', 'volume create --label kept=yes spare');
}

/** Only the manager has loaded the image, and the service has no mount for its VOLUME. */
async function useLoadedImage(): Promise<void> {
  const image = join(lab.directory, 'queue.tar');
  await mustRun(join(import.meta.dirname, 'image.sh'), [image, 'queue:1', '/queue']);
  await docker('m1', 'load -i', image);
  const flags = `--restart-delay 0s ${busybox} ${onWorker} -p ${ports.queue}:80`;
  await shoal(`service create --name queue ${flags} queue:1`);
  await shoal('service exec queue -- /busybox sh -c', 'echo jobs >/queue/note');
}

/** The service keeps its data in a folder of the worker, and has the settings for planned work. */
async function useFolder(): Promise<void> {
  mkdirSync(lab.path('w1', 'folders/ledger'));
  writeFileSync(lab.path('w1', 'folders/ledger/note'), 'entries');
  const folder = '--mount type=bind,src=/var/local/ledger,dst=/data';
  const waits =
    '--route ledger.internal:80 --route-wait 10s --hold-routes --ready-http :80/version';
  await docker('m1', 'node update --availability pause m1');
  await createService('ledger', `-p ${ports.ledger}:80 ${folder} ${waits}`);
  await docker('m1', 'node update --availability active m1');
}

/** Returns a certificate of each kind: of the swarm's authority, by ACME, and from a secret. */
async function useRoutes(): Promise<Record<string, string>> {
  await shoal(`swarm update ${(await startPebble(lab, 'w1')).flags}`);
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -days 90';
  const subject = '-subj /CN=own -addext subjectAltName=DNS:own.example.com';
  const pem = await mustRun('openssl', `${request} ${subject}`.split(' '));
  await shoal('secret create own', userFile('own.pem', pem));
  await shoal('service update --route-add own.example.com:80 --route-certificate own web');
  const routes = '--route site.internal:80 --route www.example.com:80';
  await createService('site', `${onWorker} ${routes} -e VERSION=1`);
  await shoal('service update --env-add VERSION=2 --release 50%:manual site');
  await waitFor('the order', deadlineMs, async () =>
    /pebble/i.test(new X509Certificate(await lab.certificate('w1', 'www.example.com')).issuer),
  );
  const certificates: Record<string, string> = {};
  for (const name of ['site.internal', 'www.example.com', 'own.example.com']) {
    certificates[name] = await lab.certificate('w1', name);
  }
  return certificates;
}

/** The volume `moved` has one text in its backup, one on its former node, and one on its owner. */
async function useBackupsAndMoves(): Promise<void> {
  await shoal('secret create password', lab.path('user', 'passphrase'));
  await shoal('backup target create share --url /run/backups --password-secret password');
  const mount = 'src=moved,dst=/data,volume-label=shoal.backup.schedule=0 0 29 2 *';
  await docker('m1', 'node update --availability pause w1');
  await createService('moved', `-p ${ports.moved}:80 --mount`, mount);
  await docker('m1', 'node update --availability active w1');
  writeNote('m1', 'moved', 'in the backup');
  await shoal('backup run moved');
  await shoal('backup run --state');
  writeNote('m1', 'moved', 'before the move');
  await shoal('volume move moved --to w1');
  writeNote('w1', 'moved', 'after the move');
}

async function useProtections(): Promise<void> {
  await shoal('secret create staff', userFile('staff', 'ann:open sesame\n'));
  const route = '--route staff.internal:80 --route-users staff --route-deny-paths /run --route-log';
  const health = '--health-http :80/version --health-interval 1s';
  await createService('staff', `${onWorker} ${route} ${health} --secret-env VERSION=password`);
  await lab.routed('w1', 'staff.internal', '--user', 'ann:open sesame');
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = userFile('cosign.pub', `${publicKey.export({ type: 'spki', format: 'pem' })}`);
  await shoal(`swarm update --require-signature signed.example.com/shop=${key}`);
}

/** The job fits on no node. That holds an update, and is a problem that the receiver does not get. */
async function useProblemsAndAlerts(): Promise<void> {
  await shoal('secret create hook', userFile('hook', 'http://127.0.0.1:2/closed'));
  await shoal('swarm update --alert-secret hook');
  await shoal('alert mute --for 24h service=web');
  await createService('later', `${onWorker} -p ${ports.later}:80 -e VERSION=1`);
  await createService('migrate', '-d --mode replicated-job --constraint node.labels.zone==b');
  const dependency = '--label-add shoal.depends-on=migrate:completed';
  await shoal(`service update -d --env-add VERSION=2 ${dependency} later`);
  await waitFor('a failed alert', alertMs, async () => /sending/.test(await shoal('alert ls')));
}

/** The second deployment removes a service, which only its record keeps. */
async function useDeployments(): Promise<void> {
  const service = { image: 'files:1', deploy: { replicas: 0 } };
  for (const name of ['first', 'second']) {
    const file = userFile('renamed.yml', JSON.stringify({ services: { [name]: service } }));
    await shoal(`stack deploy --resolve-image never --prune --message ${name} renamed -c`, file);
  }
}

/** The archive gets the repository and the key of its server, so that tests can push to it. */
async function useGit(version: Version): Promise<void> {
  const server = new GitServer(lab);
  await server.start();
  const Dockerfile = 'FROM files:1\nCOPY page /page\n';
  await server.commit('First', { 'compose.yml': pushedStack, Dockerfile, page: 'first' });
  await shoal('secret create git', server.path('https'));
  await shoal(`stack follow --git ${server.url} --git-secret git --build pushed`);
  await server.commit('Second', { page: 'second' });
  await shoal('stack sync pushed');
  if (isAtLeast(version, '0.6.0')) await useBranches(server);
  await server.shell('rm -rf .git/hooks');
  cpSync(server.path(''), lab.path('user', 'git'), { recursive: true });
}

/** Two more stacks follow the branches of their names. The last commit of `refused` is refused. */
async function useBranches(server: GitServer): Promise<void> {
  const follow = (name: string, ...flags: readonly string[]): Promise<string> =>
    shoal(`stack follow --git ${server.url} --git-secret git --ref ${name} ${name}`, ...flags);
  const key = lab.path('user', 'age.key');
  const settings = await encrypt(key, 'VERSION=a sealed value\n');
  await shoal('secret create age', key);
  await shoal('secret create registry', userFile('registry', 'registry.example.com ann:sesame\n'));
  await server.shell('git checkout -qb sealed; mkdir site config');
  const paths = { page: 'a file', 'site/note': 'a folder', 'config/note': 'a setting' };
  await server.commit('Seal', {
    'compose.yml': sealedStack,
    'settings.env.age': settings,
    ...paths,
  });
  await follow(
    'sealed',
    ...'--decrypt-secret age --registry-secret registry --image-wait 5m'.split(' '),
  );
  writeNote('w1', 'sealed_path.data', 'uploads');

  await server.shell('git checkout -qb refused main');
  await server.commit('Store', { 'compose.yml': refusedStack('rows') });
  await follow('refused');
  writeNote('w1', 'refused_rows', 'rows');
  await server.commit('Rename', { 'compose.yml': refusedStack('other') });
  await assert.rejects(shoal('stack sync refused'), /is refused/);
  await server.shell('git checkout -q main');
}

/**
 * Saves the certificate and key of a login under each rule. The rule `former` has excluded its
 * login, and `ended` has done so for a while.
 */
async function useLogins(version: Version): Promise<void> {
  const { flags } = await startIssuer(lab);
  const logIn = async (rule: string, token: string): Promise<void> => {
    const rights = '--pipeline --claim ref=main --role viewer --yes';
    const login = await trust(lab, `${rule} ${flags} ${rights}`);
    await asUser(lab, `${login} <${join(lab.directory, token)}`);
    const show = 'cd $DOCKER_CONFIG/contexts/tls/*/docker; cat cert.pem key.pem';
    userFile(`${rule}.pem`, await asUser(lab, show));
  };
  // A login takes the first rule by name that admits it.
  await logIn('former', 'first.jwt');
  await shoal('user update former --exclude-add repo:shop');
  if (isAtLeast(version, '0.6.0')) {
    await logIn('ended', 'third.jwt');
    await shoal('user update ended --exclude-add repo:shop');
    await shoal('user update ended --exclude-rm repo:shop');
  }
  await logIn('ci', 'second.jwt');
  await shoal(
    `user trust team ${flags} --claim groups=shop --scopes profile --role admin --exclude bo@example.com`,
  );
  await shoal(`swarm update --dashboard-host ${dashboardHost}`);
  if (isAtLeast(version, '0.6.0'))
    await shoal('user update team --only-scopes profile --redirect-host localhost');
}

/** The two replicas of `pair` share a volume and a folder, and the second one is the primary. */
async function useAvailability(): Promise<void> {
  await shoal(`swarm update --edge-address ${floatingAddress}`);
  const recovery = '--label shoal.volumes.away=recover --label shoal.volumes.loss-max=48h';
  const daily = '--mount src=daily,dst=/data,volume-label=shoal.backup.schedule=@daily';
  await createService('daily', `--replicas 0 ${recovery} ${daily}`);
  const mounts = '--mount src=pair,dst=/data --mount type=bind,src=/run/backups,dst=/folder';
  const replicas = '--replicas 2 --label shoal.volumes.together=true -e VERSION={{.Task.Slot}}';
  const shell = '--mount type=bind,src=/run/busybox,dst=/bin/sh,readonly';
  const flags = `${onWorker} -p ${ports.pair}:80 ${mounts} ${replicas} ${shell}`;
  await createService('pair', flags, '--primary-cmd', 'test $VERSION = 2');
}

/** The record of the role counts both changes. */
async function changePrimary(): Promise<void> {
  for (let count = 1; count <= primaryChanges; count++) {
    await shoal('service update --force --update-monitor 0s pair');
    await waitFor('the change', deadlineMs, async () => (await lab.primaryChanges()) >= count);
  }
}

/** A copy gets no bind mount, and so no busybox: its service has no replica, and the drill fails. */
async function useCopies(): Promise<void> {
  await shoal('stack deploy --resolve-image never depot -c', userFile('depot.yml', depotStack));
  writeNote('w1', 'depot_goods', 'goods');
  await shoal('backup run depot_goods');
  await shoal('service scale depot_store=0');
  await assert.rejects(shoal('service run-now depot_drill'), /drill/);
  await shoal('stack copy --expires 2160h depot trial');
}

/** The lab's addresses are private, so only the choice of encryption is stored. */
async function useIsolation(): Promise<void> {
  await shoal('swarm update --public-traffic encrypted');
  const data = '--mount src=mapped,dst=/data';
  await createService('mapped', `${onWorker} -p ${ports.mapped}:80 --userns private ${data}`);
  await shoal('service exec mapped -- /busybox sh -c', 'echo mine >/data/note');
}

/** Both services are removed. Only the lines of `private` are erased. */
async function useKeptLogs(): Promise<void> {
  await shoal('swarm update --log-retention 30d,10%');
  for (const name of ['diary', 'private']) {
    const create = `service create --name ${name} --no-resolve-image ${busybox} ${onWorker} files:1`;
    await shoal(`${create} /busybox sh -c`, `echo line of ${name}; . /serve`);
    await shoal(`service rm ${name}`);
    await waitFor('the removal', deadlineMs, async () => {
      return (await docker('w1', `ps -aq --filter name=${name}`)).trim() === '';
    });
  }
  await shoal('service erase-logs --yes private');
}

/** The update stores a consent, and sets the written volume aside. */
async function useDiscards(): Promise<void> {
  const flags = `${onWorker} -p ${ports.scratch}:80 --mount dst=/scratch`;
  await createService('scratch', flags);
  await shoal('service exec scratch -- /busybox sh -c', 'echo draft >/scratch/note');
  await shoal('service update --force --yes --update-monitor 0s scratch');
}

/** The manager has only a copy of the image, which the swarm's record of the tag keeps. */
async function useRememberedTag(): Promise<void> {
  const image = join(lab.directory, 'spare.tar');
  await mustRun(join(import.meta.dirname, 'image.sh'), [image, 'spare:1', '/spare']);
  await docker('m1', 'node update --label-add shoal.image-tags=trusted w1');
  await docker('w1', 'load -i', image);
  const id = (await docker('w1', 'inspect --format {{.Id}} spare:1')).trim();
  await waitFor('the copy', deadlineMs, () => docker('m1', 'image inspect', id));
}

async function createPlugin(): Promise<void> {
  const folder = join(lab.directory, 'plugin');
  mkdirSync(join(folder, 'rootfs'), { recursive: true });
  const api = { types: ['docker.volumedriver/1.0'], socket: 'files.sock' };
  const config = { entrypoint: ['/files'], interface: api, network: { type: 'host' } };
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  await docker('w1', 'plugin create files', folder);
}

async function answersOf(version: Version): Promise<Answer[]> {
  const m1 = ['/swarm', '/nodes', '/services', '/networks/back', '/networks/ingress'];
  const w1 = ['/images/files:1/json', '/volumes/db', '/containers/single/json'];
  if (isAtLeast(version, '0.2.0')) {
    m1.push('/secrets', '/configs', '/shoal/v1/users', '/shoal/v1/services/web/history');
    w1.push('/networks/private', '/volumes/spare');
  }
  if (isAtLeast(version, '0.3.0')) {
    const lists = ['volumes', 'volume-operations', 'backup-targets', 'routes/ca'];
    m1.push(...lists.map((list) => `/shoal/v1/${list}`));
    w1.push('/plugins');
  }
  if (isAtLeast(version, '0.4.0')) m1.push('/shoal/v1/services/later/history');
  if (isAtLeast(version, '0.5.0')) {
    m1.push('/shoal/v1/followed-stacks');
    m1.push(...['renamed', 'pushed'].map((name) => `/shoal/v1/stacks/${name}/history`));
  }
  if (isAtLeast(version, '0.6.0')) {
    m1.push('/shoal/v1/backups', '/images/queue:1/json');
    for (const name of ['sealed', 'refused']) {
      const stack = `/shoal/v1/stacks/${name}`;
      const { Deployments } = await lab.get<DeploymentsJson>('m1', `${stack}/deployments?all=1`);
      m1.push(`${stack}/history?all=1`);
      m1.push(...Deployments.map(({ ID }) => `${stack}/records/${ID}/log`));
    }
  }
  if (isAtLeast(version, '0.7.0')) {
    m1.push('/shoal/v1/copies', '/shoal/v1/volumes/trial_goods');
    w1.push('/images/spare:1/json');
  }
  const answers: Answer[] = [];
  for (const [host, paths] of Object.entries({ m1, w1 })) {
    for (const path of paths) answers.push({ host, path, body: await lab.get(host, path) });
  }
  return answers;
}

async function save(version: Version): Promise<void> {
  await lab.buildCheckout();
  lab.useDaemon(checkout, Date.now());
  if (isAtLeast(version, '0.6.0')) provideDecryption(lab);
  await lab.up('--managers', '1', '--workers', '1');
  mkdirSync(lab.path('user'));
  const passphrase = userFile('passphrase', 'correct horse battery');
  let certificates: Saved['certificates'] = {};
  await useServices();
  if (isAtLeast(version, '0.2.0')) await useStacksAndUsers();
  // The backup of the state saves this image.
  if (isAtLeast(version, '0.6.0')) await useLoadedImage();
  if (isAtLeast(version, '0.3.0')) {
    await createPlugin();
    await useBackupsAndMoves();
    certificates = await useRoutes();
  }
  if (isAtLeast(version, '0.5.0')) {
    await useDeployments();
    await useGit(version);
    await useAvailability();
    await useLogins(version);
  }
  if (isAtLeast(version, '0.6.0')) {
    await changePrimary();
    await useFolder();
  }
  if (isAtLeast(version, '0.7.0')) {
    await useCopies();
    await useIsolation();
    await useKeptLogs();
    await useDiscards();
    await useRememberedTag();
  }
  if (isAtLeast(version, '0.4.0')) {
    await useProtections();
    await useProblemsAndAlerts();
  }
  await shoal('cluster backup --passphrase-file', passphrase, lab.path('user', 'backup'));
  const unlockKey = (await docker('m1', 'swarm unlock-key -q')).trim();
  const answers = await answersOf(version);
  // The manager stops first, so that it does not take the worker for lost.
  for (const host of lab.hosts) await lab.lab('stop', host);
  await lab.onAllHosts('power-off');
  const saved: Saved = { timeMs: Date.now(), unlockKey, answers, certificates };
  userFile('saved.json', JSON.stringify(saved));
  const options = ['--numeric-owner', '--sparse', ...leftOut.map((name) => `--exclude=${name}`)];
  await mustRun('tar', ['-czf', archiveOf(version), '-C', lab.path('.'), ...options, ...archived]);
}

await save(wanted).finally(() => lab.down());
