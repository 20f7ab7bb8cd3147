/** `npm run bench -- userns`: the start of a task with its own user namespace, beside one without. */
import { spawnSync } from 'node:child_process';
import { AppsLab } from '../e2e/apps/lab.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { ratioAtMost } from '../measure/goal.ts';
import type { BenchOptions } from '../measure/options.ts';
import { type Metric, renderReport } from '../measure/report.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { downAtExit } from './shutdown.ts';
import { secondsSince, stepMs } from './skeleton/measurement.ts';
import { until } from './until.ts';

const volumeFiles = 100_000;
const goal = ratioAtMost(1.3);

const cases = [
  { id: 'small', what: 'create → running, busybox', Image: 'busybox', volume: 'empty', count: 1 },
  {
    id: 'large',
    what: `  PostgreSQL's image, ${volumeFiles} files`,
    Image: 'postgres:19',
    volume: 'full',
    count: 1,
  },
  { id: 'many', what: '  30 replicas of busybox', Image: 'busybox', volume: '', count: 30 },
];
const metrics: readonly Metric[] = cases.map(({ id, what }) => ({ id, what, unit: 's', goal }));

/** The runtime that the node uses for a task with the label, so that both sides can name it. */
async function runtimeOf(lab: AppsLab): Promise<string> {
  const format =
    '{{range .Description.Runtimes}}{{if and .Default (not .UsernsProblem)}}{{.Name}}{{end}}{{end}}';
  return (await lab.cli('node inspect self --format', format)).trim() || 'runc';
}

async function secondsToStart(
  lab: AppsLab,
  { Image, volume, count }: (typeof cases)[number],
  Labels: object,
): Promise<number> {
  const Mounts = volume === '' ? [] : [{ Type: 'volume', Source: volume, Target: '/data' }];
  const ContainerSpec = { Image, Labels, Mounts, Command: ['sleep', '1000'], StopGracePeriod: 0 };
  const spec = {
    Name: 'timed',
    Mode: { Replicated: { Replicas: count } },
    TaskTemplate: { ContainerSpec },
  };
  const began = performance.now();
  await lab.http('m1', 'POST', '/services/create', spec);
  await until({ what: 'the tasks run', deadlineMs: stepMs, periodMs: 3 * count }, async () => {
    const tasks = await lab.tasks('m1', 'timed');
    return tasks.filter(({ Status }) => Status.State === 'running').length === count || undefined;
  });
  const seconds = secondsSince(began);
  await lab.http('m1', 'DELETE', '/services/timed');
  await until(
    { what: 'they are gone', deadlineMs: stepMs, periodMs: 200 },
    async () => (await lab.containers('m1')).length === 0 || undefined,
  );
  return seconds;
}

export async function runUserns({ rounds }: BenchOptions): Promise<boolean> {
  const lab = new AppsLab(0);
  const [own, peer] = [new SampleCollector(), new SampleCollector()];
  const report = (): void => {
    const sides = {
      own: { title: 'private', samples: own.samples },
      peer: { title: 'host', samples: peer.samples },
    };
    process.stdout.write(`${renderReport({ metrics, ...sides })}\n`);
  };
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.start();
    await lab.loadImages(['m1']);
    await lab.loadStandIns('postgres');
    await lab.cli(
      'run --rm -v full:/data -w /data busybox sh -c',
      `seq ${volumeFiles} | xargs touch`,
    );
    const runtime = await runtimeOf(lab);
    const sides = [
      ['private', own],
      ['host', peer],
    ] as const;
    // The first round fills the caches.
    for (let round = 0; round <= rounds; round++) {
      for (const each of cases) {
        for (const [mode, collector] of round % 2 === 0 ? sides : sides.toReversed()) {
          const seconds = await secondsToStart(lab, each, {
            'shoal.userns': mode,
            'shoal.runtime': runtime,
          });
          if (round > 0) collector.add({ [each.id]: seconds });
        }
      }
    }
    report();
    process.stdout.write(`runtime: ${runtime}\n`);
    return true;
  } finally {
    release();
    await lab.down();
  }
}
