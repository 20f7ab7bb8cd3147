/**
 * `npm run bench -- images`: the time from `service create` to a running task on a worker without
 * the image. It comes from another node or from a registry in the lab.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { DistributionJson } from '#services/shared/api-types/node';
import { mustRun } from '../e2e/support/command.ts';
import { Lab } from '../e2e/support/lab.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { type Goal, ratioAtMost, valueAtMost } from '../measure/goal.ts';
import { type BenchOptions, isChosen } from '../measure/options.ts';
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
const packMs = 300_000;

interface TestImage {
  readonly name: string;
  readonly title: string;
  /** A shell command that prints the content besides the 2 MB of busybox. */
  readonly data: string;
  /** A loaded image has plain layers; a pulled one has the registry's compressed blobs. */
  readonly isLoaded: boolean;
  readonly goal: Goal;
}

const images: readonly TestImage[] = [
  { name: 'small:1', title: '2 MB, loaded', data: 'true', isLoaded: true, goal: valueAtMost(2) },
  {
    name: 'programs:1',
    title: '200 MB of programs, loaded',
    data: 'while cat "$2/bin/busybox"; do :; done | head -c 198MB',
    isLoaded: true,
    goal: ratioAtMost(1),
  },
  // The hardest case: random data unpacks fastest, so the transfer has the largest share.
  {
    name: 'random:1',
    title: '200 MB of random data, pulled',
    data: 'head -c 198MB /dev/urandom',
    isLoaded: false,
    goal: ratioAtMost(1),
  },
];

interface Case extends Metric {
  readonly image: TestImage;
  /** The host that has the image. */
  readonly holder: string;
}

const cases: readonly Case[] = images.flatMap((image) =>
  Object.entries({ m1: 'manager', w1: 'worker' }).map(([holder, role]) => {
    const what = `${image.title} on a ${role}`;
    return { id: what, what, unit: 's', goal: image.goal, image, holder };
  }),
);

const folderOf = (lab: Lab, name: string): string => join(lab.directory, name.replace(':', '-'));

async function pushImage(lab: Lab, { name, data }: TestImage): Promise<void> {
  const script = `source "$1/images/archive.sh"
    busybox_rootfs "$2"
    ${data} >"$2/data"
    image_pack "$2" '{"Env":["PATH=/bin"]}' "$3" "$2.tar"
    rm -r "$2"
    "$1/registry.sh" push "$2.tar" "$3"`;
  const options = { env: lab.environment, timeoutMs: packMs };
  await mustRun('bash', ['-ec', script, 'pack', infra, folderOf(lab, name), name], options);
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

async function timeCopy(lab: Lab, { image: { name, isLoaded }, holder }: Case): Promise<number> {
  if (isLoaded) {
    await lab.mustDocker(holder, 'load', '-i', `${folderOf(lab, name)}.tar`);
  } else {
    await lab.mustDocker(holder, 'pull', `${registry}/${name}`);
    await lab.mustDocker(holder, 'tag', `${registry}/${name}`, name);
    await lab.mustDocker(holder, 'rmi', `${registry}/${name}`);
  }
  if (holder === 'm1') return timeStart(lab, name);
  // A worker's tag does not count, because the lab cannot reach Docker Hub.
  const found = await lab.get<DistributionJson>('m1', `/distribution/${name}/json?from=nodes`);
  return timeStart(lab, `${name}@${found.Descriptor.digest}`);
}

export async function runImages(options: BenchOptions): Promise<boolean> {
  const { rounds, chosen, alone } = options;
  const metrics = cases.filter(({ what }) => isChosen(chosen, what));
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
    for (const image of new Set(metrics.map((each) => each.image))) {
      await pushImage(lab, image);
    }
    for (const each of Array.from({ length: rounds }, () => metrics).flat()) {
      copied.add({ [each.id]: await timeCopy(lab, each) });
      if (alone) continue;
      pulled.add({ [each.id]: await timeStart(lab, `${registry}/${each.image.name}`) });
    }
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
