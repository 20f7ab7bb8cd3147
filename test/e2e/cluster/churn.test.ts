/**
 * Starts and removes containers while the daemon and containerd are killed, and looks for leftovers.
 * With `SHOAL_LAB_USERNS=private`, they have user namespaces.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { seededRandom } from '#lib/random';
import { Lab } from '../support/lab.ts';
import { assertDefaultRuntime } from '../support/runtimes.ts';
import { waitFor } from '../support/wait.ts';

const starts = Number(process.env.SHOAL_CHURN_STARTS ?? 1_000);
/** The replicas of each service. The last service has a volume. */
const stack = { web: 80, api: 12, cron: 2, db: 6 };
const startsPerRound = Object.values(stack).reduce((sum, count) => sum + count);
const deadlineMs = 180_000;
/** containerd pauses 500 times as long as its last collection took. */
const garbageMs = 900_000;

const lab = new Lab();
const random = seededRandom(1);

before(async () => {
  await lab.up('--managers', '1', '--workers', '1');
  await lab.loadImages(['w1']);
});
after(() => lab.down());

async function deploy(round: number): Promise<void> {
  for (const [name, Replicas] of Object.entries(stack)) {
    const Mounts = name === 'db' ? [{ Type: 'volume', Target: '/data' }] : [];
    const Args = ['sh', '-c', 'trap exit TERM; sleep 1000 & wait'];
    const { status, body } = await lab.http('m1', 'POST', '/services/create', {
      Name: `${name}${round}`,
      Labels: { 'com.docker.stack.namespace': 'churn' },
      Mode: { Replicated: { Replicas } },
      TaskTemplate: {
        ContainerSpec: { Image: 'busybox', Args, Mounts },
        Placement: { Constraints: ['node.role==worker'] },
      },
    });
    assert.equal(status, 201, body);
  }
}

/** Kills the daemon, containerd or both, as soon as so many of the round's containers run. */
async function killAt(isDue: (running: number) => boolean): Promise<void> {
  await waitFor('the time to kill', deadlineMs, async () =>
    isDue((await lab.containers('w1')).filter(({ State }) => State === 'running').length),
  );
  const victims = random.integer(3);
  if (victims > 0) await lab.exec('w1', 'sh', '-c', 'kill -KILL $(pidof containerd)');
  if (victims === 2) return;
  await lab.lab('kill', 'w1');
  await lab.lab('start', 'w1');
}

async function runRound(round: number, killed?: 'in starts' | 'in removals'): Promise<void> {
  const names = Object.keys(stack).map((name) => `${name}${round}`);
  const threshold = random.integer(startsPerRound);
  await deploy(round);
  if (killed === 'in starts') await killAt((running) => running >= threshold);
  for (const [index, count] of Object.values(stack).entries()) {
    await lab.awaitRunning('m1', names[index] ?? '', count, deadlineMs);
  }
  await assertDefaultRuntime(lab, 'w1');
  for (const name of names) await lab.http('m1', 'DELETE', `/services/${name}`);
  if (killed === 'in removals') await killAt((running) => running <= threshold);
  await waitFor(
    'no container is left',
    deadlineMs,
    async () => (await lab.containers('w1')).length === 0,
  );
}

/** Leaves out what is kept on purpose: logs of removed tasks, volumes, and the node's own records. */
async function inventory(): Promise<string[]> {
  const script = `ps -e -o args= | grep '^[^ ]*containerd-shim\\|^[^ ]*c\\?runc\\? '
    cut -d ' ' -f 5 /proc/self/mountinfo
    find /run "$0" | grep -vE "^$0/(container-logs|volumes|usage|network/tables)"
    find /sys/fs/cgroup -type d -path "*/$1/w1/*"`;
  const words = [lab.path('w1', 'data'), await labCgroup()];
  return (await lab.exec('w1', 'sh', '-c', script, ...words)).stdout.split('\n');
}

async function labCgroup(): Promise<string> {
  const text = await lab.mustExec('w1', 'sh', '-c', 'cat /proc/$(pidof containerd)/cgroup');
  return /([^/]+)\/w1\//.exec(text)?.[1] ?? assert.fail(text);
}

test(`${starts} starts and removals with killed daemons → no shim, mount or file is left`, async () => {
  await runRound(0);
  const known = new Set(await inventory());
  const rounds = Math.ceil(starts / startsPerRound);
  for (let round = 1; round <= rounds; round++) {
    await runRound(round, round % 2 === 0 ? 'in starts' : 'in removals');
  }
  // A killed containerd forgets that it has garbage, until the next removal.
  await runRound(rounds + 1);
  await waitFor('nothing is left', garbageMs, async () => {
    assert.deepEqual(
      (await inventory()).filter((line) => !known.has(line)),
      [],
    );
    return true;
  });
});
