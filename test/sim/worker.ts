/** The process in which seeds run, one at a time. `simulator.ts` bundles and starts it. */
import { loadProfiles } from './profiles.ts';
import type { Answer, Request } from './simulator.ts';

const profiles = await loadProfiles();

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function answer({ profile, seed, options, isTraced = false }: Request): Promise<Answer> {
  const { run, mustBeSeen } = profiles[profile];
  process.setSourceMapsEnabled(isTraced);
  const before = process.cpuUsage();
  const result = await run(seed, { ...options, ...(isTraced && { onLine: print }) });
  const { user, system } = process.cpuUsage(before);
  return { ...result, mustBeSeen, processorMs: (user + system) / 1_000 };
}

process.on('message', async (request: Request) => process.send?.(await answer(request)));
process.on('disconnect', () => process.exit());
