/**
 * `npm run bench -- push`: from `stack sync` to the first answer of a one-line change, compared with
 * `stack deploy --build` of the same files.
 */
import { spawnSync } from 'node:child_process';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { EdgeLab, peerPort, publishedPort } from '../e2e/edge/edge-lab.ts';
import { mustRun } from '../e2e/support/command.ts';
import { GitServer } from '../e2e/support/git-server.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { ratioAtMost } from '../measure/goal.ts';
import type { BenchOptions } from '../measure/options.ts';
import { type Metric, renderReport } from '../measure/report.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { httpRequest } from '../support/http-request.ts';
import { downAtExit } from './shutdown.ts';
import { stepMs } from './skeleton/measurement.ts';
import { until } from './until.ts';

const host = 'm1';
const pollMs = 25;
/** A lost packet must not hide the first answer until TCP sends it again. */
const requestMs = 250;

const metrics: readonly Metric[] = [
  { id: 'answer', what: 'a one-line change → its first answer', unit: 's', goal: ratioAtMost(1.2) },
  { id: 'built', what: '  until the build writes its image', unit: 's' },
  { id: 'updated', what: '  then until the update begins', unit: 's' },
  { id: 'started', what: '  then until the answer', unit: 's' },
];

const dockerfile = `FROM busybox
WORKDIR /www
COPY index.html ./
CMD ["httpd", "-f"]
`;

interface Side {
  readonly stack: string;
  readonly port: number;
  readonly command: string;
  readonly collector: SampleCollector;
}

function stackFile(port: number): string {
  return `services: { web: { build: ., ports: ["${port}:80"], stop_grace_period: 0s } }`;
}

class Bench {
  readonly lab = new EdgeLab(1, 0);
  readonly #server = new GitServer(this.lab);
  readonly pushed: Side = {
    stack: 'pushed',
    port: publishedPort,
    command: 'stack sync',
    collector: new SampleCollector(),
  };
  readonly manual: Side = {
    stack: 'manual',
    port: peerPort,
    command: `stack deploy --build -c ${this.#server.path('shop/manual.yml')}`,
    collector: new SampleCollector(),
  };

  async start(): Promise<void> {
    const { lab, pushed, manual } = this;
    const server = this.#server;
    await lab.start();
    await server.start();
    await server.commit('First', {
      'compose.yml': stackFile(pushed.port),
      'manual.yml': stackFile(manual.port),
      '.dockerignore': '.git',
      Dockerfile: dockerfile,
      'index.html': 'first',
    });
    await lab.mustShoal(host, 'secret create git', server.path('https'));
    await lab.mustShoal(
      host,
      `stack follow --yes --git ${server.url} --git-secret git --build`,
      pushed.stack,
    );
    await lab.mustShoal(host, manual.command, manual.stack);
  }

  async measure(side: Side, round: number): Promise<void> {
    const { lab } = this;
    const { stack, port, command, collector } = side;
    const line = `${stack} ${round}`;
    await mustRun('sync', ['--file-system', lab.directory], { timeoutMs: stepMs });
    await this.#server.shell(`printf '${line}' >index.html`);
    if (side === this.pushed) await this.#server.commit(line);
    const beganMs = Date.now();
    const [answeredMs] = await Promise.all([
      this.#awaitAnswer(port, line),
      lab.mustShoal(host, command, stack),
    ]);
    const { Spec, UpdateStatus } = await lab.get<ServiceJson>(host, `/services/${stack}_web`);
    const { Image } = Spec.TaskTemplate.ContainerSpec;
    const { Created } = await lab.get<{ Created: string }>(host, `/images/${Image}/json`);
    const [builtMs, updatedMs] = [Date.parse(Created), Date.parse(UpdateStatus?.StartedAt ?? '')];
    collector.add({
      answer: (answeredMs - beganMs) / 1000,
      built: (builtMs - beganMs) / 1000,
      updated: (updatedMs - builtMs) / 1000,
      started: (answeredMs - updatedMs) / 1000,
    });
  }

  /** Returns the time of the first answer with this line. */
  #awaitAnswer(port: number, line: string): Promise<number> {
    const request = { socketPath: this.lab.gate(host, port), method: 'GET', path: '/' };
    return until(
      { what: `the answer "${line}"`, deadlineMs: stepMs, periodMs: pollMs },
      async () => {
        const { body } = await httpRequest({ ...request, signal: AbortSignal.timeout(requestMs) });
        return body === line ? Date.now() : undefined;
      },
    );
  }
}

export async function runPush({ rounds, alone }: BenchOptions): Promise<boolean> {
  const bench = new Bench();
  const { lab, pushed, manual } = bench;
  const report = (): void => {
    const own = { title: 'stack sync', samples: pushed.collector.samples };
    const peer = { title: 'stack deploy --build', samples: manual.collector.samples };
    process.stdout.write(`${renderReport({ metrics, own, peer })}\n`);
  };
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await bench.start();
    const sides = alone ? [pushed] : [pushed, manual];
    for (let round = 0; round < rounds; round++) {
      for (const side of sides) await bench.measure(side, round);
      sides.reverse();
    }
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
