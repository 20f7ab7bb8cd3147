/** `npm run bench -- pulls`: what a pull of a real image costs a node, including its sync. */
import { join } from 'node:path';
import { mustRun } from '../e2e/support/command.ts';
import { renderComparison } from '../measure/comparison.ts';
import type { BenchOptions, Build } from '../measure/options.ts';
import { type Column, type Metric, renderReport } from '../measure/report.ts';
import { rotated } from '../measure/rotation.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { publish, registry } from './apps/registry.ts';
import { checkout } from './checkout.ts';
import { LabHosts } from './cluster/lab-hosts.ts';
import { say } from './output.ts';
import { cpuMs } from './processes/process-usage.ts';
import { downAtExit } from './shutdown.ts';
import { secondsSince, stepMs } from './skeleton/measurement.ts';

const metrics: readonly Metric[] = [
  { id: 'cpu', what: 'pull of PostgreSQL, CPU of the node', unit: 'ms' },
  { id: 'daemonCpu', what: '  of shoald alone', unit: 'ms' },
  { id: 'seconds', what: '  until the command ends', unit: 's' },
];

class PullingNode extends LabHosts {
  readonly #results = new SampleCollector();
  #image = '';

  constructor(build: Build) {
    super(build, { SHOALD_ARGS: `--insecure-registry ${registry}` });
  }

  get column(): Column {
    return { title: this.title, samples: this.#results.samples };
  }

  protected override async startDaemons(): Promise<void> {
    await this.lab(['up', '--managers', '1', '--workers', '0']);
    this.#image = await publish(this, 'postgres', 'first');
  }

  async measure(): Promise<void> {
    const pids = [await this.pid('m1')];
    // Otherwise the pull's sync would pay for earlier writes.
    await mustRun('sync', ['--file-system', this.labDirectory], { timeoutMs: stepMs });
    const [nodeMs, daemonMs, began] = [this.systemCpuMs('m1'), cpuMs(pids), performance.now()];
    await this.#docker('pull', this.#image);
    this.#results.add({
      cpu: this.systemCpuMs('m1') - nodeMs,
      daemonCpu: cpuMs(pids) - daemonMs,
      seconds: secondsSince(began),
    });
    await this.#docker('rmi', this.#image);
  }

  async #docker(...args: readonly string[]): Promise<void> {
    const env = { DOCKER_HOST: `unix://${join(this.labDirectory, 'm1', 'docker.sock')}` };
    await mustRun('docker', args, { env, timeoutMs: stepMs });
  }
}

export async function runPulls(options: BenchOptions): Promise<boolean> {
  const own = new PullingNode(checkout);
  const old = options.old && new PullingNode(options.old);
  const nodes = old === undefined ? [own] : [own, old];
  const report = (): void => {
    const input = { metrics, own: own.column };
    say(old === undefined ? renderReport(input) : renderComparison({ ...input, old: old.column }));
  };
  const release = downAtExit(nodes, report);
  try {
    for (const node of nodes) await node.up();
    for (let round = 0; round < options.rounds; round++) {
      for (const node of rotated(nodes, round)) await node.measure();
    }
    report();
    return true;
  } finally {
    release();
    for (const node of nodes) node.downNow();
  }
}
