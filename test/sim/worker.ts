/** The process in which seeds run, one at a time. `simulator.ts` bundles and starts it. */
import { loadProfiles } from './profiles.ts';
import type { RunResult } from './run.ts';
import type { Answer, Request } from './simulator.ts';

const stackFrames = 10;
const profiles = await loadProfiles();

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function answer({ profile, seed, options, isTraced = false }: Request): Promise<Answer> {
  const { run, mustBeSeen, focusFor } = profiles[profile];
  process.setSourceMapsEnabled(isTraced);
  const before = process.cpuUsage();
  const runWith = (stackTraceLimit: number): Promise<RunResult> => {
    Error.stackTraceLimit = stackTraceLimit;
    return run(seed, { ...options, ...(isTraced && { onLine: print }) });
  };
  // Stack traces are costly, so a run has none. It is repeated if its violation shows an error.
  let result = await runWith(isTraced ? stackFrames : 0);
  if (!isTraced && result.violation?.includes('Error')) {
    const again = await runWith(stackFrames);
    if (again.violation !== undefined) result = again;
  }
  const { user, system } = process.cpuUsage(before);
  return { ...result, mustBeSeen, focusFor, processorMs: (user + system) / 1_000 };
}

process.on('message', async (request: Request) => process.send?.(await answer(request)));
process.on('disconnect', () => process.exit());
