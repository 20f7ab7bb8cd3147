/**
 * `npm run bench -- builds`: `docker build` with buildx against a node, compared with buildah run
 * directly, and what large contexts cost the daemon.
 */
import { spawnSync } from 'node:child_process';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import { must } from '#lib/assert';
import { mustRun } from '../e2e/support/command.ts';
import { Lab } from '../e2e/support/lab.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { waitFor } from '../e2e/support/wait.ts';
import { ratioAtMost } from '../measure/goal.ts';
import { type BenchOptions, isChosen } from '../measure/options.ts';
import { type Metric, renderReport } from '../measure/report.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { clientPath, freshClientConfig, skipWithoutClients } from '../support/current-clients.ts';
import { HttpClient } from './http.ts';
import { cpuMs, largestMB } from './processes/process-usage.ts';
import { downAtExit } from './shutdown.ts';
import { secondsSince, stepMs } from './skeleton/measurement.ts';
import { until } from './until.ts';

const host = 'm1';
const restartsMax = 5;
const buildMs = 900_000;
/** More pings would be a large part of the processor time of the daemon. */
const probePeriodMs = 100;

/** Has the usual shape: dependencies first, then the sources. */
const tenSteps = `FROM busybox
ARG VERSION=1
ENV APP_VERSION=$VERSION
WORKDIR /app
COPY dependencies ./
RUN cp dependencies installed
COPY source ./
RUN cat installed source >built
EXPOSE 80
CMD ["cat", "built"]
`;

/** The cheapest way to run buildah: it sets up no network. */
const directFlags = ['--layers', '--format=docker', '--pull=never', '--network=none'];

const rebuilds: readonly Metric[] = [
  { id: 'cached', what: 'cached rebuild of ten steps', unit: 's', goal: ratioAtMost(1.5) },
  { id: 'restarted', what: 'cached rebuild after a restart of the daemon', unit: 's' },
  { id: 'changed', what: 'rebuild after a change of the source', unit: 's' },
  { id: 'client', what: 'rebuild: the start of the client alone', unit: 's' },
];

/** Each script fills the current directory. */
const largeContexts = [
  { title: 'context of 1 GB', script: 'head -c 1GB /dev/urandom >data' },
  {
    title: 'context of 100,000 files',
    script:
      'for n in $(seq 100); do mkdir $n; head -c 1MB /dev/urandom | split -b 1000 -a 3 - $n/; done',
  },
];

const costs = [
  ['growth of memory', 'MB'],
  ['processor time of the daemon', 's'],
  ['slowest answer to a ping', 'ms'],
  // If this is as long, the benchmark or the whole machine has stalled, not the daemon.
  ['longest pause of the benchmark', 'ms'],
] as const;

const passes = ['first', 'unchanged'];

function costMetrics(title: string): readonly Metric[] {
  return passes.flatMap((pass) =>
    costs.map(([cost, unit]) => {
      const what = `${title}, ${pass}: ${cost}`;
      return { id: what, what, unit };
    }),
  );
}

class Bench {
  readonly lab = new Lab();
  readonly own = new SampleCollector();
  readonly peer = new SampleCollector();

  async rebuilds(rounds: number, alone: boolean): Promise<void> {
    const context = await this.#context('ten', tenSteps);
    const change = (text: string): Promise<void> => writeFile(join(context, 'source'), text);
    await writeFile(join(context, 'dependencies'), 'none\n');
    await this.#buildah('pull', `docker-archive:${join(this.lab.images, 'busybox.tar')}`);
    const build = ['build', '--tag', 'bench', context];
    const sides = [
      { samples: this.own, run: (): Promise<string> => this.#docker(...build) },
      {
        samples: this.peer,
        run: (): Promise<string> => this.#buildah(...build.toSpliced(1, 0, ...directFlags)),
      },
    ].slice(0, alone ? 1 : 2);
    await change('first');
    for (const { run } of sides) await run();
    for (let round = 0; round < rounds; round++) {
      for (const { samples, run } of sides) samples.add({ cached: await this.#time(run) });
      this.own.add({ client: await this.#time(() => this.#docker('buildx', 'version')) });
    }
    // The daemon has forgotten its results and loads the builder's code, so it runs buildah.
    for (let round = 0; round < Math.min(rounds, restartsMax); round++) {
      await this.#settle();
      await this.lab.lab('stop', host);
      await this.lab.lab('start', host);
      await waitFor('the daemon', stepMs, () => this.lab.get(host, '/images/json'));
      for (const { samples, run } of sides) samples.add({ restarted: await this.#time(run) });
    }
    for (let round = 0; round < rounds; round++) {
      await change(`round ${round}`);
      for (const { samples, run } of sides) samples.add({ changed: await this.#time(run) });
    }
  }

  async largeContext(title: string, script: string): Promise<void> {
    const context = await this.#context(title.replaceAll(/\W/g, ''), 'FROM scratch\nCOPY . /\n');
    await mustRun('sh', ['-ec', `cd "$1"; ${script}`, 'sh', context], { timeoutMs: buildMs });
    const pids = [must((await this.lab.status())[0], 'the lab has a host').pid];
    const client = new HttpClient(this.lab.socket(host));
    for (const pass of passes) {
      await this.#settle();
      const [startMB, startMs] = [largestMB(pids), cpuMs(pids)];
      let [peakMB, slowestMs, isDone] = [startMB, 0, false];
      const probe = async (): Promise<void> => {
        for (; !isDone; await setTimeout(probePeriodMs)) {
          const began = performance.now();
          await client.request('GET', '/_ping');
          slowestMs = Math.max(slowestMs, performance.now() - began);
          peakMB = Math.max(peakMB, largestMB(pids));
        }
      };
      const built = this.#docker('build', '--quiet', context).finally(() => {
        isDone = true;
      });
      const pauses = monitorEventLoopDelay();
      pauses.enable();
      await Promise.all([built, probe()]).finally(() => pauses.disable());
      const values = [
        peakMB - startMB,
        (cpuMs(pids) - startMs) / 1000,
        slowestMs,
        pauses.max / 1e6,
      ];
      for (const [index, [cost]] of costs.entries()) {
        this.own.add({ [`${title}, ${pass}: ${cost}`]: values[index] ?? 0 });
      }
    }
    await this.#docker('system', 'prune', '--force');
  }

  async #context(name: string, dockerfile: string): Promise<string> {
    const context = join(this.lab.directory, name);
    await mkdir(context);
    await writeFile(join(context, 'Dockerfile'), dockerfile);
    return context;
  }

  /** The node syncs and tidies after its answer. That must not slow the next measurement. */
  async #settle(): Promise<void> {
    const work = this.lab.path(host, 'data/build/work');
    await until({ what: 'the end of the build', deadlineMs: stepMs, periodMs: 25 }, async () =>
      (await readdir(work).catch(() => [])).length === 0 ? true : undefined,
    );
    await mustRun('sync', ['--file-system', this.lab.directory], { timeoutMs: stepMs });
  }

  async #time(run: () => Promise<unknown>): Promise<number> {
    await this.#settle();
    const began = performance.now();
    await run();
    return secondsSince(began);
  }

  #docker(...args: readonly string[]): Promise<string> {
    const config = freshClientConfig(join(this.lab.directory, 'client'));
    const env = { ...config, DOCKER_HOST: `unix://${this.lab.socket(host)}` };
    return mustRun(clientPath('docker'), args, { env, timeoutMs: buildMs });
  }

  /** Its mounts end with its namespace. Its storage is on the file system of the node's. */
  #buildah(...args: readonly string[]): Promise<string> {
    const storage = [
      `--root=${this.lab.path(host, 'data/direct/storage')}`,
      `--runroot=${join(this.lab.directory, 'direct')}`,
      '--storage-driver=overlay',
      '--cgroup-manager=cgroupfs',
    ];
    return mustRun('unshare', ['--mount', 'buildah', ...storage, ...args], { timeoutMs: buildMs });
  }
}

export async function runBuilds(options: BenchOptions): Promise<boolean> {
  if (skipWithoutClients) {
    process.stderr.write(`${skipWithoutClients}\n`);
    return false;
  }
  const { quick, rounds, chosen, alone } = options;
  const hasRebuilds = rebuilds.some(({ what }) => isChosen(chosen, what));
  const contexts = quick ? [] : largeContexts.filter(({ title }) => isChosen(chosen, title));
  const metrics = [
    ...(hasRebuilds ? rebuilds : []),
    ...contexts.flatMap(({ title }) => costMetrics(title)),
  ];
  const bench = new Bench();
  const { lab } = bench;
  const report = (): void => {
    const own = { title: 'docker build', samples: bench.own.samples };
    const peer = { title: 'buildah', samples: bench.peer.samples };
    process.stdout.write(`${renderReport({ metrics, own, peer })}\n`);
  };
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.up('--managers', '1', '--workers', '0');
    await lab.loadImages([host]);
    if (hasRebuilds) await bench.rebuilds(rounds, alone);
    for (const { title, script } of contexts) await bench.largeContext(title, script);
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
