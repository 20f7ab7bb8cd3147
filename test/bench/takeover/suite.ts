/** `npm run bench -- takeover`: how long a move interrupts a group, and what `check` costs. */
import { spawnSync } from 'node:child_process';
import { DockerLab } from '../../e2e/support/docker-lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { valueAtMost } from '../../measure/goal.ts';
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { downAtExit } from '../shutdown.ts';
import { secondsSince } from '../skeleton/measurement.ts';
import { checkMetrics, measureCheck } from './check.ts';
import { deployStacks, large, small, timeCommand } from './moves.ts';

function stackMetrics(name: string, title: string): Metric[] {
  return [
    { id: `${name} move`, what: `${title}: unreachable`, unit: 's', goal: valueAtMost(10) },
    { id: `${name} move command`, what: '  the command move', unit: 's' },
    { id: `${name} undo`, what: '  unreachable in undo', unit: 's' },
  ];
}

const metrics: readonly Metric[] = [
  ...stackMetrics(small.name, 'three services with a database'),
  ...stackMetrics(large.name, 'with 1 GB in 50,000 files, image of 300 MB'),
  { id: 'lost', what: 'lost requests of another group', unit: '', goal: valueAtMost(0) },
  { id: 'sent', what: '  of', unit: '' },
  { id: 'start', what: 'start and two joins, with their images', unit: 's' },
  ...checkMetrics,
];

async function measureMoves(lab: DockerLab, rounds: number, own: SampleCollector): Promise<void> {
  await lab.upWithSwarm();
  await deployStacks(lab);
  const began = performance.now();
  await lab.startTakeover();
  own.add({ start: secondsSince(began) });
  let [lost, sent] = [0, 0];
  for (const stack of Array.from({ length: rounds }, () => [small, large]).flat()) {
    for (const verb of ['move', 'undo']) {
      const { commandSeconds, group, bystander } = await timeCommand(lab, verb, stack);
      const id = `${stack.name} ${verb}`;
      own.add({ [id]: group.outageMs / 1000, [`${id} command`]: commandSeconds });
      lost += bystander.failures;
      sent += bystander.requests;
    }
  }
  own.add({ lost, sent });
}

export async function runTakeover(options: BenchOptions): Promise<boolean> {
  const { rounds, chosen } = options;
  const own = new SampleCollector();
  const report = (): void => {
    const table = renderReport({ metrics, own: { title: 'Shoal', samples: own.samples } });
    process.stdout.write(`${table}\n`);
  };
  const lab = new DockerLab(1, 2);
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    if (isChosen(chosen, 'check')) await measureCheck(lab.directory, rounds, own);
    if (isChosen(chosen, 'move')) await measureMoves(lab, rounds, own);
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
