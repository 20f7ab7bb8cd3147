/** `npm run bench -- faults`: what customers lose when the machine with all roles has a fault. */
import { spawnSync } from 'node:child_process';
import { messageOf } from '#lib/errors';
import { Receiver } from '../e2e/apps/clients/receiver.ts';
import { type Fault, faults, hungDisk } from '../e2e/apps/faults/table.ts';
import { runTrial } from '../e2e/apps/faults/trial.ts';
import { HaLab } from '../e2e/apps/postgres-ha.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { valueAtMost } from '../measure/goal.ts';
import { type BenchOptions, isChosen } from '../measure/options.ts';
import { type Metric, renderReport } from '../measure/report.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { say } from './output.ts';
import { downAtExit } from './shutdown.ts';

function metricsOf(fault: Fault): Metric[] {
  const { name } = fault;
  const write = { id: `${name} write`, what: '  → a write to the swarm', unit: 's' };
  return [
    { id: `${name} pages`, what: `${name}: pages fail`, unit: 's', goal: valueAtMost(15) },
    { id: `${name} orders`, what: '  orders fail', unit: 's', goal: valueAtMost(45) },
    ...(fault === hungDisk ? [{ ...write, goal: valueAtMost(15) }] : []),
    { id: `${name} alert`, what: '  → the alert', unit: 's', goal: valueAtMost(120) },
  ];
}

export async function runFaults({ rounds, chosen }: BenchOptions): Promise<boolean> {
  const wanted = faults.filter(({ name }) => isChosen(chosen, name));
  const results = new SampleCollector();
  const own = { title: 'Shoal', samples: results.samples };
  const report = (): void => say(renderReport({ metrics: wanted.flatMap(metricsOf), own }));
  const lab = new HaLab();
  lab.upFlags = ['--disk', '4G'];
  const receiver = new Receiver(lab);
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.startShop();
    await receiver.start();
    for (const fault of Array.from({ length: rounds }, () => wanted).flat()) {
      try {
        const { seconds } = await runTrial(lab, receiver, fault);
        for (const [id, value] of Object.entries(seconds)) {
          results.add({ [`${fault.name} ${id}`]: value });
        }
      } catch (error) {
        results.failed(`${fault.name}: ${messageOf(error)}`);
      }
    }
    report();
    for (const failure of results.failures) say(failure);
    return results.failures.length === 0;
  } finally {
    release();
    await lab.down();
  }
}
