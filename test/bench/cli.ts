/**
 * `npm run bench -- cli`: the time that `shoal service ls` takes from the start of its launcher to
 * its exit, beside an empty Node.js process and `docker`. All commands ask the same manager.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderComparison } from '../measure/comparison.ts';
import { ratioAtMost } from '../measure/goal.ts';
import type { BenchOptions, Build } from '../measure/options.ts';
import { type Column, type Metric, renderReport } from '../measure/report.ts';
import { rotated } from '../measure/rotation.ts';
import { median } from '../measure/summary.ts';
import { checkout } from './checkout.ts';
import { isInstalled } from './cluster/clusters.ts';
import { LabCluster } from './cluster/lab-cluster.ts';
import { createService } from './cluster/swarm-api.ts';
import { HttpClient } from './http.ts';
import { say } from './output.ts';
import { Children } from './processes/children.ts';
import { downAtExit } from './shutdown.ts';
import { stepMs } from './skeleton/measurement.ts';

const services = Array.from({ length: 10 }, (_, at) => `listed-${at}`);
/** A round reports the median of these runs. */
const runsDefault = 21;
const runsQuick = 5;
/** These runs come first and do not count. They fill the page cache and the compile cache. */
const warmUps = 8;
const metric: Metric = {
  id: 'serviceLs',
  what: `service ls, ${services.length} services`,
  unit: 'ms',
};
const goal = ratioAtMost(2);

class SingleNode extends LabCluster {
  override readonly managers = ['m1'];
  override readonly workers = [];
}

interface Command {
  readonly title: string;
  readonly file: string;
  readonly args: readonly string[];
  /** What its output has to contain. */
  readonly prints: readonly string[];
  /** One for each round. */
  readonly mediansMs: number[];
}

function listing(title: string, file: string): Command {
  return { title, file, args: ['service', 'ls'], prints: services, mediansMs: [] };
}

function launcherOf({ title, root }: Build): Command | undefined {
  const launcher = join(root, 'infra', 'commands', 'shoal');
  return existsSync(launcher) ? listing(title, launcher) : undefined;
}

function emptyProcess(directory: string): Command {
  const script = join(directory, 'empty.cjs');
  writeFileSync(script, '');
  const title = 'empty Node.js';
  return { title, file: process.execPath, args: [script], prints: [], mediansMs: [] };
}

function timeMs({ title, file, args, prints }: Command, env: NodeJS.ProcessEnv): number {
  const began = performance.now();
  const result = spawnSync(file, args, { env, encoding: 'utf8', timeout: stepMs });
  const tookMs = performance.now() - began;
  if (result.status !== 0 || !prints.every((text) => result.stdout.includes(text))) {
    throw new Error(`${title} failed: ${result.error ?? `${result.stdout}${result.stderr}`}`);
  }
  return tookMs;
}

/** The commands take turns after each run. */
function round(commands: readonly Command[], runs: number, env: NodeJS.ProcessEnv): void {
  const timesMs = new Map(commands.map((command): [Command, number[]] => [command, []]));
  for (let run = 0; run < warmUps + runs; run++) {
    for (const command of rotated(commands, run)) timesMs.get(command)?.push(timeMs(command, env));
  }
  for (const [command, times] of timesMs) command.mediansMs.push(median(times.slice(warmUps)));
}

function columnOf({ title, mediansMs }: Command): Column {
  return { title, samples: new Map([[metric.id, mediansMs]]) };
}

export async function runCli({ rounds, quick, alone, old }: BenchOptions): Promise<boolean> {
  const [shoal, older] = [launcherOf(checkout), old && launcherOf(old)];
  if (shoal === undefined || (old !== undefined && older === undefined)) {
    say(`${(old ?? checkout).title} has no launcher infra/commands/shoal`);
    return false;
  }
  const [cluster, children] = [new SingleNode(checkout), new Children()];
  const release = downAtExit([cluster, children], () => undefined);
  try {
    const empty = emptyProcess(children.directory);
    const docker = !alone && isInstalled('docker') ? listing('docker', 'docker') : undefined;
    await cluster.up();
    const socket = cluster.socket('m1');
    const client = new HttpClient(socket);
    for (const name of services) await createService(client, { name, replicas: 0 });
    // A new home, so that no context or setting of the caller sends a command elsewhere.
    const env = {
      PATH: process.env.PATH,
      HOME: children.directory,
      DOCKER_HOST: `unix://${socket}`,
    };
    const commands = [shoal, empty, docker, older].filter((command) => command !== undefined);
    for (let at = 0; at < rounds; at++) round(commands, quick ? runsQuick : runsDefault, env);
    const own = columnOf(shoal);
    say(renderReport({ metrics: [{ ...metric, goal }], own, peer: columnOf(empty) }));
    if (docker !== undefined) say(renderReport({ metrics: [metric], own, peer: columnOf(docker) }));
    if (older !== undefined)
      say(renderComparison({ metrics: [metric], own, old: columnOf(older) }));
    return true;
  } finally {
    cluster.downNow();
    children.downNow();
    release();
  }
}
