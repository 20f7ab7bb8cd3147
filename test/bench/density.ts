/** `npm run bench -- density`: five nodes with 1,000 containers, and on an overloaded machine. */
import { valueAtMost } from '../measure/goal.ts';
import type { BenchOptions } from '../measure/options.ts';
import type { Metric } from '../measure/report.ts';
import { median } from '../measure/summary.ts';
import { hostsOf } from './cluster/cluster.ts';
import { idleCalmMs, idleCpu } from './skeleton/idle.ts';
import type { Measurement, Setting } from './skeleton/measurement.ts';
import { cleanupMs, timeToRemove, timeToRun } from './skeleton/replicas.ts';
import { runRounds } from './skeleton/rounds.ts';
import { pause } from './until.ts';

const busyProcesses = 20;
/** Together they take about 30 s, the period in which each shim collects its garbage. */
const singleStarts = 31;
/** Each poll lists all tasks, and these starts take minutes on a slow machine. */
const patience = { periodMs: 1_000, deadlineMs: 600_000 };

const none = valueAtMost(0);
const metrics: readonly Metric[] = [
  { id: 'run900', what: 'from 100 to 1,000 containers', unit: 's' },
  { id: 'first', what: 'the first container', unit: 's' },
  { id: 'last', what: 'container 1,001', unit: 's' },
  { id: 'slowdown', what: '  against the first', unit: '×', goal: valueAtMost(1.5) },
  { id: 'idle0', what: 'idle CPU per node, empty', unit: 'ms/s' },
  { id: 'idle20', what: '  with 20 containers', unit: 'ms/s' },
  { id: 'idle200', what: '  with 200 containers', unit: 'ms/s' },
  { id: 'downFull', what: 'nodes marked down', unit: '', goal: none },
  { id: 'runLoaded', what: `100 replicas beside ${busyProcesses} busy processes`, unit: 's' },
  { id: 'downLoaded', what: '  nodes marked down', unit: '', goal: none },
];

/** Counts the events since `sinceMs` that mark a node as down. */
async function countDowns({ client }: Setting, sinceMs: number): Promise<number> {
  const filters = encodeURIComponent(JSON.stringify({ type: ['node'] }));
  const path = `/events?since=${sinceMs / 1000}&until=${Date.now() / 1000}&filters=${filters}`;
  const { status, body } = await client.request('GET', path);
  if (status !== 200) throw new Error(`GET ${path}: ${status} ${body}`);
  return body.split('\n').filter((line) => line.includes('"state.new":"down"')).length;
}

async function medianStart(setting: Setting): Promise<number> {
  const init = { name: 'single', replicas: 1, on: setting.cluster.workers[0] ?? '' };
  const seconds: number[] = [];
  while (seconds.length < singleStarts) {
    seconds.push(await timeToRun(setting, init));
    await timeToRemove(setting, init);
    await pause(cleanupMs);
  }
  return median(seconds);
}

const thousand: Measurement = {
  name: '1,000 containers',
  async run(setting) {
    const sinceMs = Date.now();
    const idle = async (): Promise<number> => {
      await pause(idleCalmMs);
      return (await idleCpu(setting)).node;
    };
    const idle0 = await idle();
    const first = await medianStart(setting);
    await timeToRun(setting, { name: 'few', replicas: 100 }, patience);
    const idle20 = await idle();
    const run900 = await timeToRun(setting, { name: 'many', replicas: 900 }, patience);
    const idle200 = await idle();
    const last = await medianStart(setting);
    const downFull = await countDowns(setting, sinceMs);
    return { run900, first, last, slowdown: last / first, idle0, idle20, idle200, downFull };
  },
};

const overloaded: Measurement = {
  name: 'overload',
  async run(setting) {
    const sinceMs = Date.now();
    const hosts = hostsOf(setting.cluster);
    const ends = hosts.map((host) => setting.cluster.keepBusy(host, busyProcesses / hosts.length));
    try {
      const runLoaded = await timeToRun(setting, { name: 'loaded', replicas: 100 }, patience);
      return { runLoaded, downLoaded: await countDowns(setting, sinceMs) };
    } finally {
      for (const end of ends) end();
    }
  },
};

export function runDensity(options: BenchOptions): Promise<boolean> {
  const suite = { measurements: [overloaded, thousand], metrics };
  return runRounds(suite, { ...options, alone: true });
}
