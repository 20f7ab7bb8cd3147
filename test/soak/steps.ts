/** What operators and faults do to the swarm. Each step leaves all hosts up and active. */
import assert from 'node:assert/strict';
import type { Random } from '#lib/random';
import { type AppsLab, deadlineMs, domain } from '../e2e/apps/lab.ts';
import { ask } from '../e2e/edge/client.ts';
import { waitFor } from '../e2e/support/wait.ts';
import { type Examples, floatingGroups, type GroupName, shopBase } from './examples.ts';

/** The first manager has the clients, and takes no replicas. */
export const taskHosts = ['m2', 'm3', 'w1', 'w2'] as const;
/**
 * Maps the hosts whose daemons are restarted to a host of the same role. The other daemons are never
 * restarted, because a restart hides a leak of memory or descriptors.
 */
export const peersOfRestarted = { m3: 'm2', w2: 'w1' } as const;
const restartedHosts = Object.keys(peersOfRestarted);
const services = [
  'shop_web',
  'shop_db',
  'blog_wordpress',
  'blog_db',
  'galera_db',
  'monitoring_prometheus',
  'ha_db',
  'ha_etcd',
  'news_web',
] as const;
const volumes = ['shop_db', 'blog_db', 'blog_files', 'ha_dump'] as const;
const visitors: readonly GroupName[] = ['orders', ...floatingGroups];

/** Chooses at random, and the log of the run shows the choice. */
type Picker = <T>(choices: readonly T[]) => T;

export interface Step {
  readonly name: string;
  /** No request of these clients may fail during this step. */
  readonly spares?: readonly GroupName[];
  run(examples: Examples, pick: Picker): Promise<unknown>;
}

async function deployShop(lab: AppsLab, ...flags: readonly string[]): Promise<void> {
  await lab.changeImage('shop:latest', shopBase);
  await lab.deploy('shop', 'shop', domain, ...flags);
}

async function release(lab: AppsLab, end: 'promote' | 'abort'): Promise<void> {
  await lab.cli('service update --force --release 50%:manual --release-check health shop_web');
  await lab.cli(`service ${end} shop_web`);
  // `status` lists an abort until the next update. The file has no steps, so it takes them away.
  await deployShop(lab, '--yes');
}

async function deployCrash(lab: AppsLab): Promise<void> {
  const flags = '--update-failure-action rollback --health-http :8080/ --args false';
  await assert.rejects(lab.cli(`service update ${flags} shop_web`), /roll(ed )?back/);
  await deployShop(lab);
}

/** A network, a secret, a published port and a route that come and go. */
async function tryPreview(lab: AppsLab): Promise<void> {
  await lab.cli('network create --driver overlay preview');
  await lab.createPassword('preview');
  const flags = '--network preview --secret preview --publish 80 --route preview.test:80';
  await lab.cli(`service create --name preview --replicas 3 --init ${flags} busybox httpd -f`);
  for (const kind of ['service', 'secret']) await lab.cli(`${kind} rm preview`);
  await waitFor('the network is removed', deadlineMs, () => lab.cli('network rm preview'));
}

async function lookInside(lab: AppsLab): Promise<void> {
  await lab.cli('service run shop_web node migrate.js');
  await lab.cli('service exec shop_db true');
  await lab.cli('stack logs --tail 20 blog');
  await lab.cli('stack logs --since 1d --grep POST blog');
  await lab.cli('stack stats --no-stream');
}

async function drain(lab: AppsLab, host: string): Promise<void> {
  try {
    await lab.cli(`node drain --yes ${host}`);
  } finally {
    await lab.cli(`node update --availability active ${host}`);
  }
}

async function freezeLeader(lab: AppsLab): Promise<void> {
  const leader = await lab.leader('m1');
  const pid = (await lab.status()).find(({ host }) => host === leader)?.pid ?? assert.fail(leader);
  const witness = leader === 'm1' ? 'm2' : 'm1';
  process.kill(pid, 'SIGSTOP');
  try {
    await waitFor('another leader', deadlineMs, async () => (await lab.leader(witness)) !== leader);
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  await lab.awaitState(leader, 'ready');
}

async function killTask(lab: AppsLab, service: string): Promise<void> {
  const { host, container } = await lab.placeOf(service);
  await lab.mustDocker(host, 'kill', container);
  await waitFor(
    `another task of ${service}`,
    deadlineMs,
    async () => (await lab.placeOf(service)).container !== container,
  );
}

async function killProgram(lab: AppsLab, host: string, program: string): Promise<void> {
  const oldest = (): Promise<string> => lab.mustExec(host, 'pgrep', '--oldest', '--exact', program);
  const pid = await oldest();
  await lab.mustExec(host, 'kill', '-KILL', pid.trim());
  await waitFor(`${program} runs again`, deadlineMs, async () => (await oldest()) !== pid);
}

async function killDaemon(lab: AppsLab, host: string): Promise<void> {
  await lab.lab('kill', host);
  await lab.lab('start', host);
  await lab.awaitState(host, 'ready');
}

/** The host has the floating address when it loses power. */
async function powerCycle({ lab, address }: Examples, host: string): Promise<void> {
  await address.moveTo(host);
  const site = await address.site(domain);
  try {
    await lab.powerOff(host);
    await waitFor('another host answers at the address', deadlineMs, () => ask(site));
  } finally {
    await lab.powerOn(host);
  }
}

async function moveAddress({ lab, address }: Examples, pick: Picker): Promise<void> {
  const holder = await address.awaitHolder();
  await address.moveTo(pick(lab.hosts.filter((host) => host !== holder)));
}

async function killKeepalived({ lab, address }: Examples, host: string): Promise<void> {
  await address.moveTo(host);
  await killProgram(lab, host, 'keepalived');
}

async function awaitSuccessor({ database }: Examples, former: string): Promise<void> {
  await waitFor(
    'another primary',
    deadlineMs,
    async () => (await database.primary()).host !== former,
  );
}

async function switchPrimary(examples: Examples): Promise<void> {
  const { database } = examples;
  const { host } = await database.primary();
  // Only the synchronous replica can take over.
  const sql = `select application_name from pg_stat_replication where sync_state = 'sync'`;
  const [candidate] = await database.query(sql);
  await database.patronictl(`switchover --force --candidate ${candidate}`);
  await awaitSuccessor(examples, host);
}

/** Its host also has the floating address, so each side of the partition gets a holder. */
async function cutOffPrimary(examples: Examples): Promise<void> {
  const { lab, address, database } = examples;
  const { host } = await database.primary();
  await address.moveTo(host);
  await lab.lab('partition', host);
  try {
    await awaitSuccessor(examples, host);
  } finally {
    await lab.lab('heal');
  }
  await lab.awaitState(host, 'ready');
}

/** The leader must find the commit by itself. */
async function pushGood({ news }: Examples): Promise<void> {
  await news.pushGood();
  await news.awaitResult('deployed');
}

async function pushBad({ news }: Examples): Promise<void> {
  await news.pushBad();
  await news.sync();
  await news.awaitResult('failed');
  // `status` lists a failed commit until the next good one.
  await news.pushGood();
  await news.sync();
  await news.awaitResult('deployed');
}

/** The next leader must finish the deployment, and the former one must drop its checkout. */
async function freezeDeployingLeader({ lab, news }: Examples): Promise<void> {
  const taskIds = async (): Promise<string[]> =>
    (await lab.tasks('m1', 'news_web')).map(({ ID }) => ID);
  const former = new Set(await taskIds());
  await news.pushGood();
  await news.sync();
  await waitFor('a task of the commit', deadlineMs, async () =>
    (await taskIds()).some((id) => !former.has(id)),
  );
  await freezeLeader(lab);
  await news.awaitResult('deployed');
}

export const steps: readonly Step[] = [
  { name: 'deploy', spares: visitors, run: ({ lab }) => deployShop(lab) },
  {
    name: 'release',
    spares: visitors,
    run: ({ lab }, pick) => release(lab, pick(['promote', 'abort'])),
  },
  { name: 'deploy a crash', spares: visitors, run: ({ lab }) => deployCrash(lab) },
  { name: 'preview', spares: visitors, run: ({ lab }) => tryPreview(lab) },
  { name: 'look inside', spares: visitors, run: ({ lab }) => lookInside(lab) },
  {
    name: 'back up',
    spares: visitors,
    run: ({ lab }, pick) => lab.cli('backup run', pick(volumes)),
  },
  { name: 'restart', run: ({ lab }, pick) => lab.cli('service update --force', pick(services)) },
  { name: 'move', run: ({ lab }, pick) => lab.cli('volume move', pick(volumes)) },
  { name: 'drain', run: ({ lab }, pick) => drain(lab, pick(taskHosts)) },
  { name: 'kill a task', run: ({ lab }, pick) => killTask(lab, pick(services)) },
  {
    name: 'kill a program',
    run: ({ lab }, pick) => killProgram(lab, pick(restartedHosts), pick(['containerd', 'haproxy'])),
  },
  { name: 'kill a daemon', run: ({ lab }, pick) => killDaemon(lab, pick(restartedHosts)) },
  { name: 'freeze the leader', run: freezeDeployingLeader },
  { name: 'cut off', run: ({ lab }, pick) => lab.cutShortly(pick(taskHosts)) },
  { name: 'power off', run: (examples, pick) => powerCycle(examples, pick(restartedHosts)) },
  { name: 'move the address', spares: ['orders'], run: moveAddress },
  {
    name: 'kill keepalived',
    spares: ['orders'],
    run: (examples, pick) => killKeepalived(examples, pick(restartedHosts)),
  },
  { name: 'switch the primary', spares: ['orders', 'floating-orders', 'news'], run: switchPrimary },
  { name: 'cut off the primary', run: cutOffPrimary },
  { name: 'push a good commit', spares: visitors, run: pushGood },
  { name: 'push a bad commit', spares: visitors, run: pushBad },
];

/** Yields all steps in a random order, again and again, so that each hour has the same mix. */
export function* shuffled(random: Random): Generator<Step, never> {
  for (;;) {
    const left = [...steps];
    while (left.length > 0) yield* left.splice(random.integer(left.length), 1);
  }
}
