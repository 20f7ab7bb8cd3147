/**
 * `npm run bench -- rebuild`: `cluster restore` of a stack with a built image and a large volume, until
 * its service runs, and then `stack copy` of it. The peer is `restic restore` of that volume
 * from the same repository, and a sync.
 */
import { spawnSync } from 'node:child_process';
import { randomFillSync } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '#lib/assert';
import { EdgeLab } from '../../e2e/edge/edge-lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { waitFor } from '../../e2e/support/wait.ts';
import { ratioAtMost, valueAtMost } from '../../measure/goal.ts';
import type { BenchOptions } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { daemonBytes, watchDaemonBytes } from '../cluster/accounting.ts';
import { downAtExit } from '../shutdown.ts';
import { fileBytes, writeFiles } from './workload.ts';

const host = 'm1';
const megabyte = 1e6;
/** The heap of a daemon varies by this much from one rebuild to the next. */
const noiseMB = 20;

interface Size {
  readonly name: 'small' | 'large' | 'image';
  readonly files: number;
  readonly imageMB: number;
}

/** In seconds: until the command ends, and until its task starts. */
type Times = Readonly<Record<'seconds' | 'runs', number>>;

function metricsOf([small, large, image]: readonly Size[]): Metric[] {
  const text = (size: Size | undefined): string =>
    `${((size?.files ?? 0) * fileBytes) / megabyte} MB of files, ${size?.imageMB} MB of image`;
  const goal = valueAtMost(noiseMB);
  return [
    { id: 'time', what: `rebuild with ${text(large)}`, unit: 's', goal: ratioAtMost(1.5) },
    {
      id: 'runs',
      what: '  until its task starts, without the 5 s for which it is watched',
      unit: 's',
    },
    { id: 'fixed', what: `  with ${text(small)}`, unit: 's' },
    {
      id: 'copy',
      what: `copy with ${text(large)}, until it runs`,
      unit: 's',
      goal: ratioAtMost(1.5),
    },
    { id: 'copied', what: '  until the command ends', unit: 's' },
    { id: 'small', what: `peak memory of the daemon, ${text(small)}`, unit: 'MB' },
    { id: 'large', what: `  more with ${text(large)}`, unit: 'MB', goal },
    { id: 'image', what: `  more with ${text(image)}`, unit: 'MB', goal },
  ];
}

const stackFile = `services:
  app: { build: ., command: sleep 1d, stop_signal: KILL, volumes: ["data:/data"] }
volumes:
  data: { labels: { shoal.backup.quiesce: none } }`;

class Bench {
  readonly lab = new EdgeLab(1, 0);
  readonly #password = join(this.lab.directory, 'password');

  /** Leaves a target with the stack, and the host without a swarm. */
  async prepare({ name, files, imageMB }: Size): Promise<void> {
    const { lab } = this;
    const project = join(lab.directory, 'project');
    mkdirSync(project, { recursive: true });
    writeFileSync(join(project, 'compose.yml'), stackFile);
    writeFileSync(join(project, 'Dockerfile'), 'FROM busybox\nCOPY ballast /');
    writeFileSync(join(project, 'ballast'), randomFillSync(Buffer.alloc(imageMB * megabyte)));
    writeFileSync(this.#password, 'a password for the benchmark');
    await lab.mustDocker(host, 'load', '-qi', join(lab.images, 'busybox.tar'));
    await lab.mustShoal(host, 'swarm init');
    await lab.mustShoal(host, 'secret create key', this.#password);
    await lab.mustShoal(
      host,
      'backup target create far --password-secret key --url',
      this.#url(name),
    );
    await lab.mustShoal(host, `stack deploy --build -c ${project}/compose.yml bench`);
    writeFiles(lab.path(host, 'data', 'volumes', 'bench_data', '_data'), 0, files);
    await lab.mustShoal(host, 'backup run bench_data');
    await this.#clear();
  }

  /** Starts with a new daemon, as a new machine does. */
  async rebuild({ name }: Size): Promise<Times & { peakMB: number; copy: Times | undefined }> {
    const { lab } = this;
    for (const command of ['stop', 'start']) await lab.lab(command, host);
    await waitFor('the daemon', 60_000, () => lab.get(host, '/info'));
    const { pid } = must((await lab.status())[0], 'the lab has a host');
    const [before, growth] = [daemonBytes(pid), watchDaemonBytes(pid)];
    const from = `--from-target ${this.#url(name)} --password-file ${this.#password}`;
    const times = await this.#timesOf(`cluster restore ${from} --replace ${host}=self`);
    const peakMB = (before + growth()) / megabyte;
    await lab.mustExec(host, 'sync');
    const copy = name === 'large' ? await this.#timesOf('stack copy bench trial') : undefined;
    await this.#clear();
    return { ...times, peakMB, copy };
  }

  async #timesOf(line: string): Promise<Times> {
    const { lab } = this;
    const startMs = Date.now();
    const seconds = await secondsOf(() => lab.mustShoal(host, line));
    const newest = (await lab.mustDocker(host, 'ps', '--latest', '--quiet')).trim();
    const startedAt = await lab.mustDocker(host, 'inspect', '-f', '{{.State.StartedAt}}', newest);
    return { seconds, runs: (Date.parse(startedAt.trim()) - startMs) / 1_000 };
  }

  async plainRestore({ name }: Size): Promise<number> {
    const folder = this.lab.path(host, 'data', 'plain');
    const restic = `restic --no-cache -r ${this.#url(name)} -p ${this.#password}`;
    const script = `${restic} restore latest --tag volume=bench_data --target $0 && sync -f $0`;
    const seconds = await secondsOf(() => this.lab.mustExec(host, 'sh', '-c', script, folder));
    rmSync(folder, { recursive: true });
    await this.lab.mustExec(host, 'sync');
    return seconds;
  }

  #url(name: string): string {
    return join(this.lab.directory, `target-${name}`);
  }

  async #clear(): Promise<void> {
    for (const line of [
      'swarm leave --force',
      'volume prune --all --force',
      'system prune --all --force',
    ])
      await this.lab.mustShoal(host, line);
    await this.lab.mustExec(host, 'sync');
  }
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1_000;
}

export async function runRebuild({ rounds, alone, quick }: BenchOptions): Promise<boolean> {
  const small: Size = { name: 'small', files: 100, imageMB: 10 };
  const large: Size = { ...small, name: 'large', files: quick ? 2_000 : 20_000 };
  const image: Size = { ...small, name: 'image', imageMB: quick ? 100 : 500 };
  const [bench, own, peer] = [new Bench(), new SampleCollector(), new SampleCollector()];
  const { lab } = bench;
  const report = (): void => {
    const sides = {
      own: { title: 'Shoal', samples: own.samples },
      peer: { title: 'restic restore', samples: peer.samples },
    };
    process.stdout.write(
      `${renderReport({ metrics: metricsOf([small, large, image]), ...sides })}\n`,
    );
  };
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    lab.upFlags = ['--bare'];
    await lab.start();
    for (const size of [small, large, image]) await bench.prepare(size);
    for (let round = 0; round < rounds; round++) {
      const base = await bench.rebuild(small);
      const { seconds: time, runs, peakMB, copy } = await bench.rebuild(large);
      const growth = {
        large: peakMB - base.peakMB,
        image: (await bench.rebuild(image)).peakMB - base.peakMB,
      };
      own.add({ time, runs, fixed: base.seconds, small: base.peakMB, ...growth });
      if (copy) own.add({ copy: copy.runs, copied: copy.seconds });
      if (alone) continue;
      const plain = await bench.plainRestore(large);
      peer.add({ time: plain, runs: plain, copy: plain, copied: plain });
      peer.add({ fixed: await bench.plainRestore(small) });
    }
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
