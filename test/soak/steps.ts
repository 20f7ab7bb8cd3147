/** What operators and faults do to the swarm. Each step leaves all hosts up and active. */
import assert from 'node:assert/strict';
import type { Random } from '#lib/random';
import { type AppsLab, deadlineMs } from '../e2e/apps/lab.ts';
import { waitFor } from '../e2e/support/wait.ts';
import { shopBase } from './examples.ts';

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
] as const;
const volumes = ['shop_db', 'blog_db', 'blog_files'] as const;

export interface Step {
  readonly name: string;
  /** No order of the shop may fail during this step. */
  readonly isUnnoticed?: boolean;
  /** `pick` chooses at random, and the log of the run shows its choices. */
  run(lab: AppsLab, pick: <T>(choices: readonly T[]) => T): Promise<unknown>;
}

async function deployShop(lab: AppsLab): Promise<void> {
  await lab.changeImage('shop:latest', shopBase);
  await lab.deploy('shop', 'shop');
}

async function release(lab: AppsLab, end: 'promote' | 'abort'): Promise<void> {
  await lab.cli('service update --force --release 50%:manual --release-check health shop_web');
  await lab.cli(`service ${end} shop_web`);
  // The file has no steps. `status` lists an abort until the next update.
  await deployShop(lab);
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

async function powerCycle(lab: AppsLab, host: string): Promise<void> {
  try {
    await lab.powerOff(host);
  } finally {
    await lab.powerOn(host);
  }
}

export const steps: readonly Step[] = [
  { name: 'deploy', isUnnoticed: true, run: deployShop },
  {
    name: 'release',
    isUnnoticed: true,
    run: (lab, pick) => release(lab, pick(['promote', 'abort'])),
  },
  { name: 'deploy a crash', isUnnoticed: true, run: deployCrash },
  { name: 'preview', isUnnoticed: true, run: tryPreview },
  { name: 'look inside', isUnnoticed: true, run: lookInside },
  { name: 'back up', isUnnoticed: true, run: (lab, pick) => lab.cli('backup run', pick(volumes)) },
  { name: 'restart', run: (lab, pick) => lab.cli('service update --force', pick(services)) },
  { name: 'move', run: (lab, pick) => lab.cli('volume move', pick(volumes)) },
  { name: 'drain', run: (lab, pick) => drain(lab, pick(taskHosts)) },
  { name: 'kill a task', run: (lab, pick) => killTask(lab, pick(services)) },
  {
    name: 'kill a program',
    run: (lab, pick) => killProgram(lab, pick(restartedHosts), pick(['containerd', 'haproxy'])),
  },
  { name: 'kill a daemon', run: (lab, pick) => killDaemon(lab, pick(restartedHosts)) },
  { name: 'freeze the leader', run: freezeLeader },
  { name: 'cut off', run: (lab, pick) => lab.cutShortly(pick(taskHosts)) },
  { name: 'power off', run: (lab, pick) => powerCycle(lab, pick(restartedHosts)) },
];

/** Yields all steps in a random order, again and again, so that each hour has the same mix. */
export function* shuffled(random: Random): Generator<Step, never> {
  for (;;) {
    const left = [...steps];
    while (left.length > 0) yield* left.splice(random.integer(left.length), 1);
  }
}
