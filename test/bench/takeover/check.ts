/** Measures `shoal takeover check` on the state folder of a large swarm. */
import { join } from 'node:path';
import { writeLargeState } from '#services/takeover/state/testing/large-state';
import { mustRun, run } from '../../e2e/support/command.ts';
import { valueAtMost } from '../../measure/goal.ts';
import type { Metric } from '../../measure/report.ts';
import type { SampleCollector } from '../../measure/sample-collector.ts';
import { secondsSince } from '../skeleton/measurement.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const services = 1_000;
/** Makes the command print its peak memory in KiB as its last line. */
const reportMemory =
  'data:text/javascript,process.on("exit",()=>console.error(process.resourceUsage().maxRSS))';

export const checkMetrics: readonly Metric[] = [
  { id: 'check', what: 'check, 1,000 services and 15,000 tasks', unit: 's', goal: valueAtMost(5) },
  { id: 'check memory', what: '  peak memory', unit: 'MB', goal: valueAtMost(300) },
];

export async function measureCheck(
  directory: string,
  rounds: number,
  own: SampleCollector,
): Promise<void> {
  await mustRun('npm', ['--prefix', root, 'run', '--silent', 'build']);
  const dockerRoot = join(directory, 'large');
  await writeLargeState(dockerRoot, services);
  // Neither daemon runs, so the command reads only the folder.
  const absent = `unix://${join(directory, 'absent.sock')}`;
  const docker = ['--docker-host', absent, '--docker-root', dockerRoot];
  const args = ['-H', absent, 'takeover', 'check', ...docker];
  const env = { NODE_OPTIONS: `--import=${encodeURI(reportMemory)}` };
  for (let round = 0; round < rounds; round++) {
    const began = performance.now();
    const { code, stdout, stderr } = await run(join(root, 'infra/commands/shoal'), args, { env });
    if (code !== 0) throw new Error(`check exited with ${code}\n${stdout}${stderr}`);
    const kibibytes = Number(stderr.trim().split('\n').at(-1));
    own.add({ check: secondsSince(began), 'check memory': (kibibytes * 1024) / 1e6 });
  }
}
