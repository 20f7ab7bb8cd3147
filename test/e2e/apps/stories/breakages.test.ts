/**
 * Breaks a swarm that runs `examples/shop`. Each breakage must appear with its cause in `shoal
 * status`, the dashboard, the metrics and at a receiver of alerts, and end when it is mended.
 */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import type { StatusJson, SwarmProblemJson } from '#services/shared/api-types/status';
import { launchBrowser } from '#test/support/browser';
import { ask, Load } from '../../edge/client.ts';
import { mustRun } from '../../support/command.ts';
import { waitFor } from '../../support/wait.ts';
import { postingWriter } from '../clients/curl.ts';
import { Receiver } from '../clients/receiver.ts';
import { Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain } from '../lab.ts';

interface Expected {
  readonly kind: string;
  readonly object: string;
  readonly cause: RegExp;
}

interface Breakage {
  /** The first one is the root of the others. */
  readonly problems: readonly Expected[];
  readonly limitsMemory?: true;
  /** Resolves at the first evidence. */
  harm(): Promise<unknown>;
  /** Runs once all problems have appeared everywhere. */
  mend(): Promise<unknown>;
}

/** An end needs a minute without a crash or a failed request, and then its message. */
const longMs = 3 * deadlineMs;
const dayMs = 86_400_000;
const lab = new AppsLab(2, 3);
const receiver = new Receiver(lab);
const posts = new Writers('post');
let page: Page;

const idle = 'sleep 1d';
const update = (flags: string, ...words: readonly string[]) =>
  lab.cli(`service update --detach ${flags}`, ...words);
const sql = (text: string) => lab.cli('service exec shop_db psql -U shop -c', text);

function create(name: string, flags: string, script: string): Promise<string> {
  const common = '--detach --no-resolve-image --stop-signal KILL --entrypoint';
  const line = `service create --name ${name} ${flags} ${common}`.replace('  ', ' ');
  return lab.cli(line, 'sh -c', 'busybox', script);
}

const run = (name: string, script: string) => update('--args', `'${script}'`, name);

async function awaitFailures(service: string, count: number): Promise<void> {
  await waitFor(`${count} failed tasks of ${service}`, deadlineMs, async () => {
    const tasks = await lab.tasks('m1', service);
    return tasks.filter(({ Status }) => Status.State === 'failed').length >= count;
  });
}

function failingUpdate(action: string, kind: string): Breakage {
  const name = `on-${action}`;
  return {
    problems: [{ kind, object: name, cause: /non-zero exit \(4\)/ }],
    harm: async () => {
      await create(name, `--update-failure-action ${action} --update-order start-first`, idle);
      await lab.awaitRunning('m1', name, 1);
      await update('--health-cmd true --health-interval 1m --args', "'exit 4'", name);
      await awaitFailures(name, 1);
    },
    mend: () => update('--no-healthcheck --args', "'sleep 2d'", name),
  };
}

function bundleFile(leftMs: number): string {
  const { leaf, intermediate, key } = serverCertificate(['old.test'], Date.now() + leftMs);
  const file = join(lab.directory, `bundle-${leftMs}.pem`);
  writeFileSync(file, leaf + intermediate + key);
  return file;
}

let hanging: Load | undefined;
let visitors: NodeJS.Timeout | undefined;

/** These do not disturb each other. */
const sideBySide: Readonly<Record<string, Breakage>> = {
  'a constraint that no node meets': {
    problems: [{ kind: 'missing-replicas', object: 'picky', cause: /node\.labels\.zone==east/ }],
    harm: () => create('picky', '--constraint node.labels.zone==east', idle),
    mend: () => update('--constraint-rm node.labels.zone==east picky'),
  },
  'a program that crashes every few seconds': {
    problems: [{ kind: 'crash-loop', object: 'shaky', cause: /non-zero exit \(3\)/ }],
    harm: () => create('shaky', '', 'sleep 8; exit 3').then(() => awaitFailures('shaky', 2)),
    mend: () => run('shaky', idle),
  },
  'too little memory': {
    problems: [{ kind: 'out-of-memory', object: 'greedy', cause: /more memory than its limit/ }],
    limitsMemory: true,
    harm: async () => {
      await create('greedy', '--limit-memory 16M --restart-delay 20s', 'exec tail /dev/zero');
      await awaitFailures('greedy', 1);
    },
    mend: () => run('greedy', idle),
  },
  'a job that fails': {
    problems: [{ kind: 'job-failed', object: 'report', cause: /non-zero exit \(5\)/ }],
    harm: async () => {
      await create('report', '--mode replicated-job --restart-condition none', 'exit 5');
      await awaitFailures('report', 1);
    },
    mend: () => run('report', 'true'),
  },
  'an update that pauses': failingUpdate('pause', 'update-paused'),
  'an update that is rolled back': failingUpdate('rollback', 'update-aborted'),
  'a shop that has lost its table': {
    problems: [{ kind: 'route-errors', object: domain, cause: /% of the requests fail/ }],
    harm: () => sql('alter table orders rename to lost'),
    mend: () => sql('alter table lost rename to orders'),
  },
  'an application that answers no request': {
    problems: [{ kind: 'route-hangs', object: 'slow.test', cause: /answers nothing|no answer/ }],
    harm: async () => {
      await lab.createApp('slow', '--route slow.test:8080 --env HANG_EVERY=1');
      const ca = await lab.cli('route ca');
      const client = { gate: lab.gate('m1', 443), host: 'slow.test', ca, patienceMs: 2_000 };
      hanging = new Load([client, client]);
    },
    mend: () => lab.cli('service update --env-rm HANG_EVERY slow').then(() => hanging?.stop()),
  },
  'a stop-first update whose task never listens': {
    problems: [
      { kind: 'missing-replicas', object: 'late', cause: /no task is ready; task late\.1/ },
      { kind: 'route-down', object: 'late.test', cause: /no task of late is ready/ },
    ],
    harm: async () => {
      await lab.createApp('late', '--route late.test:8080 --mount src=up,dst=/up');
      const client = {
        gate: lab.gate('m1', 443),
        host: 'late.test',
        ca: await lab.cli('route ca'),
      };
      visitors = setInterval(() => ask(client).catch(() => undefined), 500);
      await update('--env-add LISTEN_AFTER_MS=86400000 late');
    },
    mend: () => lab.cli('service update --env-rm LISTEN_AFTER_MS late'),
  },
  'a certificate that expires in a week': {
    problems: [{ kind: 'certificate', object: 'old.test', cause: /expires at/ }],
    harm: async () => {
      await lab.cli('secret create old-tls', bundleFile(7 * dayMs));
      await lab.createApp('old', '--route old.test:8080 --route-certificate old-tls');
    },
    mend: () => lab.cli('secret update old-tls', bundleFile(90 * dayMs)),
  },
  'a dump that fails before a backup': {
    problems: [{ kind: 'backup', object: 'notes', cause: /the last backup failed/ }],
    harm: async () => {
      const labels = 'volume-label=shoal.backup.schedule=@daily,volume-label=shoal.backup.before';
      await create('notes', `--mount src=notes,dst=/notes,${labels}=/notes/dump`, idle);
      await lab.awaitRunning('m1', 'notes', 1);
      await assert.rejects(lab.cli('backup run notes'));
    },
    mend: async () => {
      await lab.cli('service exec notes -- sh -c', 'echo true >/notes/dump; chmod +x /notes/dump');
      await lab.cli('backup run notes');
    },
  },
  'a disk that fills': {
    problems: [{ kind: 'disk-filling', object: 'm3', cause: /free/ }],
    harm: async () => {
      const script =
        'fallocate -l $(( $(df --output=avail -k "$0" | tail -1) - 35000 ))K "$0/ballast"';
      await mustRun('sh', ['-c', script, lab.path('m3', 'data')]);
    },
    mend: async () => rmSync(lab.path('m3', 'data', 'ballast')),
  },
};

async function listed(): Promise<readonly SwarmProblemJson[]> {
  const { code, stdout, stderr } = await lab.shoal('m1', 'status', '--format', 'json');
  const { Problems }: StatusJson = JSON.parse(stdout || assert.fail(stderr));
  assert.equal(code, Problems.length === 0 ? 0 : 1);
  return Problems;
}

/** Many breakages wait at once, so they ask the API instead of starting a program each time. */
async function find({ kind, object, cause }: Expected): Promise<SwarmProblemJson> {
  const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status?only=problems');
  const own = Problems.filter((problem) => problem.Object.Name === object);
  const found = own.find(({ Kind, Cause }) => Kind === kind && cause.test(Cause));
  return found ?? assert.fail(JSON.stringify(own));
}

async function seriesOf({ ID }: SwarmProblemJson): Promise<string> {
  const curl = ['curl', '-fsS', '--noproxy', '*', '127.0.0.1:9323/metrics'];
  const lines = (await lab.mustExec(await lab.leader('m1'), ...curl)).split('\n');
  const own = lines.filter((line) => line.includes(`id="${ID}"`));
  return own.join('\n').replaceAll('\\"', '"');
}

function entryOf({ kind, object }: Expected) {
  return page.locator(`.problems .listed[data-kind="${kind}"]`).filter({ hasText: object });
}

/** A follower that begins after its root was announced arrives in `Lasting`. */
function awaitAlert(part: 'Begun' | 'Ended', { ID }: SwarmProblemJson): Promise<SwarmProblemJson> {
  return waitFor(`${ID} in ${part} of an alert`, longMs, async () =>
    receiver
      .alerts()
      .flatMap(({ Begun, Lasting, Ended }) => (part === 'Begun' ? [...Begun, ...Lasting] : Ended))
      .find((problem) => problem.ID === ID),
  );
}

async function appearsAndEnds(t: TestContext, { problems, harm, mend }: Breakage): Promise<void> {
  await harm();
  const startMs = performance.now();
  const seconds = (): string => ((performance.now() - startMs) / 1000).toFixed(0);
  const appearing = problems.map(async (expected) => {
    const problem = await waitFor(`${expected.kind} is listed`, deadlineMs, () => find(expected));
    const inStatus = seconds();
    const told = await awaitAlert('Begun', problem);
    t.diagnostic(`${expected.kind}: in status after ${inStatus} s, alerted after ${seconds()} s`);
    assert.match(told.Cause, expected.cause);
    assert.ok((await listed()).some(({ ID }) => ID === problem.ID));
    assert.match(await seriesOf(problem), expected.cause);
    await entryOf(expected).getByText(expected.cause).waitFor();
    return { expected, problem, told };
  });
  const appeared = await Promise.all(appearing).finally(mend);
  for (const { expected, problem, told } of appeared) {
    await waitFor(`${problem.ID} has ended`, longMs, async () => {
      const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status?only=problems');
      return Problems.every(({ ID }) => ID !== problem.ID);
    });
    assert.equal(await seriesOf(problem), '');
    await entryOf(expected).waitFor({ state: 'detached' });
    // What follows from another problem ends with the message of that one.
    await awaitAlert('Ended', { ...problem, ID: told.RootID ?? problem.ID });
  }
}

function awaitNoProblem(): Promise<unknown> {
  return waitFor('all is well', longMs, async () => {
    const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status?only=problems');
    return Problems.length === 0 || assert.fail(JSON.stringify(Problems));
  });
}

/** The status of the balancer's check; `000` without an answer. */
async function healthOf(host: string): Promise<string> {
  const curl = 'curl -sm3 --noproxy * -o /dev/null -w %{http_code}'.split(' ');
  return (await lab.exec('switch', ...curl, `http://${lab.address(host)}/.shoal/health`)).stdout;
}

async function flappingLink(t: TestContext): Promise<void> {
  clearInterval(visitors);
  await lab.cli('service rm late notes slow old');
  const { host } = await lab.placeOf('shop_db');
  const earlier = receiver.alerts().length;
  // The other clients are patient, and their orders outlast each cut.
  const ca = await lab.cli('route ca');
  const order = { gate: lab.gate('m1', 443), host: domain, ca, path: '/orders', body: 'tea' };
  visitors = setInterval(() => ask({ ...order, patienceMs: 2_000 }).catch(() => undefined), 500);
  let isMended = false;
  const flap = async (): Promise<void> => {
    while (!isMended) {
      await lab.lab('partition', host);
      await sleep(10_000);
      await lab.lab('heal');
      await sleep(12_000);
    }
  };
  const [startMs, flapping] = [performance.now(), flap()];
  try {
    const unsteady = { kind: 'node-unsteady', object: host, cause: /was lost \d+ times/ };
    await waitFor('the node is unsteady', longMs, () => find(unsteady));
    await waitFor('an alert about the orders', longMs, async () =>
      receiver
        .alerts()
        .slice(earlier)
        .some(({ Text }) => Text.includes(`route ${domain}`)),
    );
    t.diagnostic(`alerted after ${((performance.now() - startMs) / 1000).toFixed(0)} s`);
    const ended = receiver
      .alerts()
      .slice(earlier)
      .flatMap(({ Ended }) => Ended);
    assert.ok(ended.every(({ Object: { Name } }) => Name !== host && Name !== domain));
  } finally {
    isMended = true;
    await flapping;
  }
}

async function blockedTunnel(): Promise<void> {
  const rule = 'chain in { type filter hook input priority -10; udp dport 4789 drop; }';
  await lab.mustExec('m3', 'nft', `table inet blocked { ${rule}; }`);
  try {
    const silent = { kind: 'network', object: 'm3', cause: /VXLAN \(UDP port 4789\)/ };
    const problem = await waitFor('the tunnel is listed', longMs, () => find(silent));
    await awaitAlert('Begun', problem);
    assert.equal(await healthOf('m3'), '503');
    await lab.lab('stop', 'm3');
    await lab.lab('start', 'm3');
    // Longer than a new leader keeps a problem without seeing it.
    await sleep(60_000);
    assert.equal((await find(silent)).Since, problem.Since);
  } finally {
    await lab.mustExec('m3', 'nft', 'delete table inet blocked');
  }
  await awaitNoProblem();
}

async function hungProxy(): Promise<void> {
  const worker = (await lab.mustExec('m2', 'pgrep', '--newest', '--exact', 'haproxy')).trim();
  await lab.mustExec('m2', 'kill', '-STOP', worker);
  assert.equal(await healthOf('m2'), '000');
  await waitFor('m2 serves again', longMs, async () => (await healthOf('m2')) === '200');
  await awaitNoProblem();
}

async function removedNode(): Promise<void> {
  const host = (await lab.placeOf('shop_db')).host === 'w1' ? 'w2' : 'w1';
  // The file is encrypted. A single key with its certificate takes more than this.
  const hasKeys = (): boolean => statSync(lab.path(host, 'data', 'worker', 'edge')).size > 500;
  assert.deepEqual([await healthOf(host), hasKeys()], ['200', true]);
  await lab.powerOff(host);
  await lab.cli(`node rm --force ${host}`);
  await lab.lab('power-on', host);
  await waitFor(`${host} has deleted its keys`, deadlineMs, async () => !hasKeys());
  await waitFor(
    `${host} has closed its ports`,
    deadlineMs,
    async () => (await healthOf(host)) === '000',
  );
}

describe('breakages', () => {
  let dashboard: ChildProcessWithoutNullStreams;
  let browser: Browser;

  before(async () => {
    lab.environment.SHOALD_ARGS = '--metrics-addr 127.0.0.1:9323';
    lab.upFlags = ['--disk', 'm3=512M'];
    await lab.startWith('postgres', 'shop');
    for (const host of ['m2', 'm3']) await lab.cli(`node update --availability pause ${host}`);
    await lab.createPassword('shop_db-password');
    await lab.createBackupTarget();
    await receiver.start();
    await lab.deploy('shop', 'shop');
    await lab.trustRoutes();
    await posts.start(
      postingWriter(lab, '--http2', { path: '/orders', fields: '', status: 201 }, 5),
    );
    dashboard = spawn('node', lab.cliArguments(['dashboard', '--no-open']));
    const link = await createInterface(dashboard.stdout)[Symbol.asyncIterator]().next();
    browser = await launchBrowser();
    page = await browser.newPage({ reducedMotion: 'reduce' });
    page.setDefaultTimeout(deadlineMs);
    await page.goto(link.value ?? '');
  });
  after(async () => {
    posts.stop();
    clearInterval(visitors);
    dashboard?.kill();
    await Promise.all([browser?.close(), hanging?.stop()]);
    await lab.down();
  });

  test('the first deployment → no problem, and no alert', async () => {
    assert.deepEqual([await listed(), receiver.alerts()], [[], []]);
  });

  describe('side by side', { concurrency: true }, () => {
    for (const [name, breakage] of Object.entries(sideBySide)) {
      test(name, async (t) => {
        if (breakage.limitsMemory && (await lab.skipsWithoutMemoryLimits(t))) return;
        await appearsAndEnds(t, breakage);
      });
    }
  });

  test('a node with the database and 20 services is lost, and the leader changes → one alert', async (t) => {
    const { host } = await lab.placeOf('shop_db');
    const names = Array.from({ length: 20 }, (_, index) => `tied${index}`);
    for (const name of names) await create(name, `--constraint node.hostname==${host}`, idle);
    for (const name of names) await lab.awaitRunning('m1', name, 1);
    const earlier = receiver.alerts().length;
    await appearsAndEnds(t, {
      problems: [
        { kind: 'node-down', object: host, cause: /is down/ },
        { kind: 'waits-for-data', object: 'shop_db', cause: /volume "shop_db" is on node/ },
      ],
      harm: () => lab.powerOff(host),
      mend: async () => {
        const leader = await lab.leader('m1');
        await lab.lab('kill', leader);
        await lab.lab('start', leader);
        await lab.leader('m1');
        // A test message passes the new leader after anything that it had to repeat.
        await waitFor('a message of the new leader', deadlineMs, () => lab.cli('alert test'));
        await lab.powerOn(host);
      },
    });
    const alerts = receiver.alerts().slice(earlier);
    const begins = alerts.filter(({ Begun }) => Begun.length > 0);
    assert.equal(begins.length, 1, alerts.map(({ Text }) => Text).join('\n'));
    await lab.cli('service rm', ...names);
  });

  test('one of three managers is lost → the majority has none to spare', (t) =>
    appearsAndEnds(t, {
      problems: [
        { kind: 'node-down', object: 'm2', cause: /is down/ },
        { kind: 'no-spare-manager', object: '', cause: /2 of 3 managers are reachable/ },
      ],
      harm: () => lab.powerOff('m2'),
      mend: () => lab.powerOn('m2'),
    }));

  test('a tunnel is blocked, and the daemon restarts → the problem stays', blockedTunnel);
  test('HAProxy hangs → it is replaced', hungProxy);
  test(
    "the link of the database's node flaps → the node and the orders are announced",
    flappingLink,
  );
  test('a removed node returns → it takes no clients', removedNode);

  test('two of three managers are lost → status says that there is no leader, and what to do', async () => {
    for (const host of ['m2', 'm3']) await lab.lab('power-off', host);
    const [first] = await waitFor('no leader', deadlineMs, async () => {
      const problems = await listed();
      return /1 of 3 managers/.test(problems[0]?.Cause ?? '') && problems;
    });
    assert.equal(first?.Kind, 'no-leader');
  });
});
