/**
 * `npm run bench -- images`: the time from `service create` to a running task on a worker without
 * the image. The same blobs come from another node or from a registry in the lab.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { mustRun } from '../e2e/support/command.ts';
import { Lab } from '../e2e/support/lab.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { ratioAtMost, valueAtMost } from '../measure/goal.ts';
import type { BenchOptions } from '../measure/options.ts';
import { type Metric, renderReport } from '../measure/report.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { obedient } from './cluster/images.ts';
import { wantedTasks } from './cluster/swarm-api.ts';
import { HttpClient } from './http.ts';
import { downAtExit } from './shutdown.ts';
import { secondsSince, stepMs } from './skeleton/measurement.ts';
import { until } from './until.ts';

const infra = join(import.meta.dirname, '..', '..', 'infra');
const registry = '10.77.0.254:5000';
const target = 'w2';
const roundsDefault = 5;
const busyboxMegabytes = 2;

interface Case extends Metric {
  readonly megabytes: number;
  /** The host that has the image. */
  readonly holder: string;
}

const cases: readonly Case[] = [2, 200].flatMap((megabytes) =>
  Object.entries({ m1: 'manager', w1: 'worker' }).map(([holder, role]) => {
    const what = `${megabytes} MB on a ${role}`;
    const goal = megabytes === 2 ? valueAtMost(2) : ratioAtMost(1);
    return { id: what, what, unit: 's', goal, megabytes, holder };
  }),
);

/** Random data unpacks fastest, so the transfer has the largest share of the time. */
const packScript = `source "$1/images/archive.sh"
busybox_rootfs "$2"
head -c "$3"MB /dev/urandom >"$2/data"
image_pack "$2" '{"Env":["PATH=/bin"]}' "$4" "$2.tar"
"$1/registry.sh" push "$2.tar" "$4"
rm -r "$2" "$2.tar"`;

async function pushImage(lab: Lab, megabytes: number): Promise<void> {
  const folder = join(lab.directory, 'image');
  const args = [infra, folder, `${megabytes - busyboxMegabytes}`, `bench:${megabytes}`];
  const options = { env: lab.environment, timeoutMs: stepMs };
  await mustRun('bash', ['-ec', packScript, 'pack', ...args], options);
}

/** Returns the seconds until the task runs. Leaves all hosts without images. */
async function timeStart(lab: Lab, image: string): Promise<number> {
  const client = new HttpClient(lab.socket('m1'));
  const flags = ['-d', '--name', 'bench', '--constraint', `node.hostname==${target}`];
  await mustRun('sync', ['--file-system', lab.directory], { timeoutMs: stepMs });
  const began = performance.now();
  await lab.mustDocker('m1', 'service', 'create', ...flags, image, ...obedient);
  await until({ what: `a task of ${image}`, deadlineMs: stepMs, periodMs: 25 }, async () =>
    (await wantedTasks(client, 'bench')).find(({ Status }) => Status.State === 'running'),
  );
  const seconds = secondsSince(began);
  await lab.clear();
  for (const host of ['m1', 'w1', target]) await lab.mustDocker(host, 'image', 'prune', '-af');
  return seconds;
}

async function timeCopy(lab: Lab, { megabytes, holder }: Case): Promise<number> {
  const image = `bench:${megabytes}`;
  await lab.mustDocker(holder, 'pull', `${registry}/${image}`);
  await lab.mustDocker(holder, 'tag', `${registry}/${image}`, image);
  await lab.mustDocker(holder, 'rmi', `${registry}/${image}`);
  return timeStart(lab, image);
}

export async function runImages(options: BenchOptions): Promise<boolean> {
  const { quick, rounds = quick ? 1 : roundsDefault, only, alone } = options;
  const metrics = cases.filter(({ what }) => what.includes(only));
  const copied = new SampleCollector();
  const pulled = new SampleCollector();
  const report = (): void => {
    const own = { title: 'from the node', samples: copied.samples };
    const peer = { title: 'from docker-registry', samples: pulled.samples };
    process.stdout.write(`${renderReport({ metrics, own, peer })}\n`);
  };
  const lab = new Lab();
  lab.environment.SHOALD_ARGS = `--insecure-registry ${registry}`;
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.up('--managers', '1', '--workers', '2');
    await mustRun(join(infra, 'registry.sh'), ['up'], { env });
    for (const size of new Set(metrics.map(({ megabytes }) => megabytes))) {
      await pushImage(lab, size);
    }
    for (const each of Array.from({ length: rounds }, () => metrics).flat()) {
      copied.add({ [each.id]: await timeCopy(lab, each) });
      if (alone) continue;
      pulled.add({ [each.id]: await timeStart(lab, `${registry}/bench:${each.megabytes}`) });
    }
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
