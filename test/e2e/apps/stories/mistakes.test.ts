/** Deploys `examples/shop` with one common mistake after the other, while clients send orders. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { registryFlags, type TaskJson } from '../../support/lab.ts';
import { postingWriter, protocols } from '../clients/curl.ts';
import { assertEachOnce, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain, exampleFile } from '../lab.ts';

interface Mistake {
  /** The services of a second Compose file, and its other sections. */
  readonly services: string;
  readonly more?: string;
  /** The line that names the cause. */
  readonly cause: RegExp;
  /** A refusal comes before any change, and a warning leaves the exit code at 0. */
  readonly end: 'a refusal' | 'a failure' | 'a warning';
  readonly limitsMemory?: true;
}

const [openRegistry, privateRegistry] = ['10.77.0.254:5000', '10.77.0.254:5001'];
const evaluate = (code: string): string => `command: [node, --eval, "${code}"]`;

const mistakes: Readonly<Record<string, Mistake>> = {
  'an unknown key': {
    services: 'web: {enviroment: {LOG: debug}}',
    cause: /enviroment.*environment/,
    end: 'a refusal',
  },
  'a misplaced label': {
    services: 'web: {labels: {shoal.route: "www.site.test:8080"}}',
    cause: /shoal\.route.*deploy\.labels/,
    end: 'a refusal',
  },
  'a missing secret': {
    services: 'web: {secrets: [api-key]}',
    more: 'secrets: {api-key: {external: true}}',
    cause: /secret.*api-key/,
    end: 'a refusal',
  },
  'a tag that the registry lacks': {
    services: `web: {image: "${openRegistry}/shop:9"}`,
    cause: /shop:9.*(not found|unknown)/,
    end: 'a refusal',
  },
  'no login': {
    services: `web: {image: "${privateRegistry}/shop:1"}`,
    cause: /--with-registry-auth/,
    end: 'a refusal',
  },
  'a wrong image whose registry does not answer': {
    services: 'web: {image: "shop:9"}',
    cause: /failed on node.*No such image: shop:9/,
    end: 'a failure',
  },
  'a wrong command': {
    services: 'web: {command: [nodee, server.js]}',
    cause: /nodee.*not found/,
    end: 'a failure',
  },
  'a wrong bind source': {
    services: 'web: {volumes: ["/srv/no-such-uploads:/uploads"]}',
    cause: /does not exist: \/srv\/no-such-uploads/,
    end: 'a failure',
  },
  // The database is updated stop-first.
  'a wrong image of the database': {
    services: 'db: {image: "postgres:71"}',
    cause: /failed on node.*No such image: postgres:71/,
    end: 'a failure',
  },
  'a wrong bind source of the database': {
    services: 'db: {volumes: ["/srv/no-such-dumps:/dumps"]}',
    cause: /does not exist: \/srv\/no-such-dumps/,
    end: 'a failure',
  },
  'a constraint that no node meets': {
    services: 'web: {deploy: {placement: {constraints: [node.labels.zone==east]}}}',
    cause: /node\.labels\.zone ?== ?east/,
    end: 'a failure',
  },
  'a wrong health check': {
    services: 'web: {healthcheck: {test: "wget -qO- 127.0.0.1:8080/healthz"}}',
    cause: /health check.*404 Not Found/,
    end: 'a failure',
  },
  'a route to a wrong port': {
    services: `web: {deploy: {labels: {shoal.route: "${domain}:3000"}}}`,
    cause: /port 3000.*8080/,
    end: 'a refusal',
  },
  'a new version that listens on another port than its route': {
    services: `web: {${evaluate('http.createServer().listen(3000)')}}`,
    cause: /port 8080 of its route: it listens on 3000/,
    end: 'a failure',
  },
  'a route to a program on loopback': {
    services: `web: {${evaluate("http.createServer().listen(8080, '127.0.0.1')")}}`,
    cause: /port 8080 of its route: it listens only on 127\.0\.0\.1:8080/,
    end: 'a failure',
  },
  'too little memory': {
    services: 'web: {deploy: {resources: {limits: {memory: 8M}}}}',
    cause: /more memory than its limit/,
    end: 'a failure',
    limitsMemory: true,
  },
  'a crash': {
    services: 'web: {environment: {PGPASSWORD_FILE: /run/secrets/password}}',
    cause: /^shop_web\.\d \| .*ENOENT.*\/run\/secrets\/password/,
    end: 'a failure',
  },
  'a wrong target of a published port': {
    services: 'web: {ports: ["8000:3000"]}',
    cause: /published port 8000 leads to port 3000, but the task listens .*8080/,
    end: 'a warning',
  },
  'a failed migration': {
    services:
      'migrate: {environment: {PGDATABASE: orders}}, ' +
      // The new version would fail every order.
      'web: {environment: {PGDATABASE: orders}}',
    cause: /^shop_migrate\.\d \| .*database "orders" does not exist/,
    end: 'a failure',
  },
};

const lab = new AppsLab(2);
const posts = new Writers('post');

interface Outcome {
  readonly code: number;
  readonly output: string;
  /** The time until the line with the cause; undefined if there is none. */
  readonly delay: string | undefined;
}

/** When the swarm stored the first trouble of a new task or, without one, the first start. */
async function knownAtMs(startMs: number, cause: RegExp): Promise<number | undefined> {
  const all = await lab.get<TaskJson[]>('m1', '/tasks');
  const statuses = all.filter((t) => Date.parse(t.CreatedAt) > startMs).map((t) => t.Status);
  const troubled = statuses.filter(({ Err, Message }) => Err || cause.test(Message));
  const telling = troubled.length > 0 ? troubled : statuses.filter((s) => s.State === 'running');
  const times = telling.map(({ Timestamp = '' }) => Date.parse(Timestamp));
  return times.length === 0 ? undefined : Math.min(...times);
}

async function delayOfLine(startMs: number, cause: RegExp): Promise<string> {
  const lineMs = Date.now();
  const knownMs = await knownAtMs(startMs, cause);
  const seconds = ((lineMs - (knownMs ?? startMs)) / 1000).toFixed(1);
  return `${seconds} s after ${knownMs === undefined ? 'its start' : "the task's status"}`;
}

async function deploy({ services, more = '', cause }: Mistake): Promise<Outcome> {
  const file = join(lab.directory, 'mistake.yml');
  writeFileSync(file, `services: {${services}}\n${more}\n`);
  const words = ['stack', 'deploy', '-c', exampleFile('shop'), '-c', file, 'shop'];
  const startMs = Date.now();
  const env = { ...process.env, DOMAIN: domain };
  const child = spawn('node', lab.cliArguments(words), { env, timeout: 2 * deadlineMs });
  let output = '';
  let delay: Promise<string> | undefined;
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (line) => {
      output += `${line}\n`;
      if (cause.test(line)) delay ??= delayOfLine(startMs, cause);
    });
  }
  const [code] = await once(child, 'close');
  return { code, output, delay: await delay };
}

/** Leaves out the job, which a rollback does not return. */
async function specs(): Promise<unknown[]> {
  const read = (name: string): Promise<ServiceJson> => lab.get('m1', `/services/${name}`);
  return [(await read('shop_web')).Spec, (await read('shop_db')).Spec];
}

describe('mistakes in a deployment', () => {
  let good: unknown[] = [];

  before(async () => {
    lab.environment.SHOALD_ARGS = registryFlags;
    await lab.startWith('postgres', 'shop');
    await lab.registry('up');
    await lab.registry('push', join(lab.images, 'busybox.tar'), 'shop:1');
    await lab.createPassword('shop_db-password');
    await lab.createBackupTarget();
    await lab.deploy('shop', 'shop');
    await lab.trustRoutes();
    good = await specs();
    const form = { path: '/orders', fields: '', status: 201 };
    await posts.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 10)));
  });
  after(() => {
    posts.stop();
    return lab.down();
  });

  for (const [name, mistake] of Object.entries(mistakes)) {
    test(`${name} → ${mistake.end}, with the cause, and no order fails`, async (context) => {
      if (mistake.limitsMemory && (await lab.skipsWithoutMemoryLimits(context))) return;
      const failures = await posts.failuresIn(async () => {
        const { code, output, delay } = await deploy(mistake);
        const wayBack = /go back with "shoal (.*)"/.exec(output)?.[1];
        if (wayBack !== undefined) await lab.cli(wayBack);
        // The warning advises to correct the file.
        if (mistake.end === 'a warning') await lab.deploy('shop', 'shop');
        assert.ok(delay !== undefined, `no line matches ${mistake.cause}:\n${output}`);
        context.diagnostic(`the command named the cause ${delay}`);
        assert.equal(code, mistake.end === 'a warning' ? 0 : 1, output);
        assert.equal(wayBack !== undefined, mistake.end === 'a failure', output);
        assert.deepEqual(await specs(), good);
        await lab.awaitRunning('m1', 'shop_web', 2);
      });
      assert.deepEqual(failures, []);
    });
  }

  test('in all that time, each acknowledged order was stored once', async (context) => {
    const acknowledged = posts.acknowledged();
    const sql = ['psql', '-U', 'shop', '-Atc', 'select item from orders'];
    const stored = await lab.cli('service exec shop_db', ...sql);
    assertEachOnce(acknowledged, stored.trim().split('\n'));
    context.diagnostic(`${acknowledged.length} orders`);
  });
});
