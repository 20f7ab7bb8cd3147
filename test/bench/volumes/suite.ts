/**
 * `npm run bench -- volumes`: moves of a volume between two workers, beside plain rsync. Both copy the
 * same changing files. rsync makes one pass and a sync, which leaves an inconsistent copy. The time of
 * a move also includes its later passes, and the stop and the start of the task.
 */
import { spawnSync } from 'node:child_process';
import { must } from '#lib/assert';
import { directPort } from '#machine/volumes/copy/direct-links';
import { EdgeLab } from '../../e2e/edge/edge-lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { ratioAtMost, valueAtMost } from '../../measure/goal.ts';
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { cpuMsOf, daemonBytes, labCpuFolder, watchDaemonBytes } from '../cluster/accounting.ts';
import { downAtExit } from '../shutdown.ts';
import { PlainRsync, skipWithoutSshd } from './plain-rsync.ts';
import { fileBytes, Workload } from './workload.ts';

const full = { fewFiles: 2_000, files: 20_000 };
const brief = { fewFiles: 500, files: 2_000 };
type Sizes = typeof full & { readonly rounds: number };
const megabyte = 1e6;
/** The heap of a daemon varies by this much from one move to the next. */
const noiseMB = 20;

function metricsOf({ fewFiles, files }: Sizes): Metric[] {
  const size = (count: number): string => `${(count * fileBytes) / megabyte} MB`;
  return [
    {
      id: 'time',
      what: `move ${size(files)} in ${files} files`,
      unit: 's',
      goal: ratioAtMost(1.3),
    },
    { id: 'cpu', what: '  processor time of all hosts', unit: 's' },
    { id: 'unencrypted', what: "  beside rsync's daemon, without encryption", unit: 's' },
    { id: 'relayed', what: '  through the leader', unit: 's' },
    {
      id: 'stop',
      what: 'no answer, with 1 % of the files changing',
      unit: 's',
      goal: valueAtMost(3),
    },
    { id: 'few', what: `peak memory of a worker's daemon, ${size(fewFiles)}`, unit: 'MB' },
    { id: 'many', what: `  ${size(files)}`, unit: 'MB' },
    { id: 'growth', what: '  difference', unit: 'MB', goal: valueAtMost(noiseMB) },
    { id: 'leader', what: 'growth of the leader that passes the data on', unit: 'MB' },
  ];
}

interface Bench {
  readonly lab: EdgeLab;
  readonly workload: Workload;
  /** Of the daemons, by host. */
  readonly pids: ReadonlyMap<string, number>;
  readonly own: SampleCollector;
  readonly peer: SampleCollector;
}

interface Timing {
  readonly time: number;
  readonly cpu: number;
  readonly stop: number;
}

function pidOf({ pids }: Bench, host: string): number {
  return must(pids.get(host), 'the lab has this host');
}

/** The client and the task run in all measurements, so that they cost each side the same. */
async function timeOf(bench: Bench, work: () => Promise<void>): Promise<Timing> {
  const folder = labCpuFolder(pidOf(bench, 'm1'));
  let [time, cpu] = [0, 0];
  const gapMs = await bench.workload.longestGapMs(async () => {
    const [startMs, startCpuMs] = [performance.now(), cpuMsOf(folder)];
    await work();
    [time, cpu] = [(performance.now() - startMs) / 1_000, (cpuMsOf(folder) - startCpuMs) / 1_000];
  });
  return { time, cpu, stop: gapMs / 1_000 };
}

async function move(bench: Bench): Promise<Timing & { readonly peakMB: number }> {
  const peaks = ['w1', 'w2'].map((host) => {
    const pid = pidOf(bench, host);
    const [before, growth] = [daemonBytes(pid), watchDaemonBytes(pid)];
    return () => (before + growth()) / megabyte;
  });
  const timing = await timeOf(bench, () => bench.workload.move());
  const peakMB = Math.max(...peaks.map((peak) => peak()));
  await bench.workload.removeFormerCopy();
  return { ...timing, peakMB };
}

async function measureRsync(bench: Bench, rsync: PlainRsync): Promise<void> {
  const { owner, other } = bench.workload;
  const directory = await bench.workload.directory();
  for (const how of ['ssh', 'daemon'] as const) {
    const { time, cpu } = await timeOf(bench, () => rsync.copy(how, directory, owner, other));
    bench.peer.add(how === 'ssh' ? { time, cpu, relayed: time } : { unencrypted: time });
    await rsync.clear(other);
  }
}

async function measureRelay(bench: Bench): Promise<void> {
  const rules = `add table inet bench; add chain inet bench input { type filter hook input priority 0; }
    add rule inet bench input tcp dport ${directPort} reject with tcp reset`;
  await bench.lab.mustExec(bench.workload.owner, 'nft', rules);
  const growth = watchDaemonBytes(pidOf(bench, 'm1'));
  const { time } = await move(bench);
  bench.own.add({ relayed: time, leader: growth() / megabyte });
}

async function measure(bench: Bench, sizes: Sizes, { alone, chosen }: BenchOptions): Promise<void> {
  const { lab, workload, own } = bench;
  if (skipWithoutSshd) process.stdout.write(`no rsync over ssh: ${skipWithoutSshd}\n`);
  const rsync = alone || skipWithoutSshd ? undefined : new PlainRsync(lab);
  await rsync?.start(['w1', 'w2']);
  await workload.start();
  await workload.growTo(sizes.fewFiles);
  // Each daemon has sent and received before its memory counts.
  await move(bench);
  const { peakMB: few } = await move(bench);
  own.add({ few });
  await workload.growTo(sizes.files);
  for (let round = 0; round < sizes.rounds && isChosen(chosen, 'direct'); round++) {
    if (rsync !== undefined) await measureRsync(bench, rsync);
    const { peakMB, ...timing } = await move(bench);
    own.add({ ...timing, unencrypted: timing.time, many: peakMB, growth: peakMB - few });
  }
  if (isChosen(chosen, 'relayed')) await measureRelay(bench);
}

export async function runVolumes(options: BenchOptions): Promise<boolean> {
  const { quick, rounds } = options;
  const sizes = { ...(quick ? brief : full), rounds };
  const [own, peer] = [new SampleCollector(), new SampleCollector()];
  const report = (): void => {
    const table = renderReport({
      metrics: metricsOf(sizes),
      own: { title: 'Shoal', samples: own.samples },
      peer: { title: 'rsync over ssh', samples: peer.samples },
    });
    process.stdout.write(`${table}\n`);
  };
  const lab = new EdgeLab(1, 2);
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.start();
    const pids = new Map((await lab.status()).map(({ host, pid }) => [host, pid]));
    await measure({ lab, workload: new Workload(lab), pids, own, peer }, sizes, options);
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
