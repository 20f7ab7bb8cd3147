/**
 * `npm run bench -- SUITE`: measures and prints. Neither a missed goal nor a row that got worse
 * changes the exit code.
 */
import { parseOptions } from '../measure/options.ts';
import { alternateRuns } from './against/alternate-runs.ts';
import { buildOf, Refusal } from './against/old-build.ts';
import { header } from './header.ts';
import { say } from './output.ts';
import { type Suite, suites } from './suites.ts';

const nameWidth = 12;
/** Fewer rounds cannot tell a change from noise, and each one more runs two builds. */
const roundsAgainst = 3;

function usage(): string {
  const flags = '[--against COMMIT] [--rounds N] [--quick] [--only TEXT] [--alone] [--path-node]';
  const lines = Object.entries(suites).map(
    ([name, { about }]) => `  ${name.padEnd(nameWidth)}${about}\n`,
  );
  return `usage: npm run bench -- SUITE ${flags}\n${lines.join('')}`;
}

function defaultRounds(suite: Suite, quick: boolean, hasOld: boolean): number {
  if (hasOld) return roundsAgainst;
  return quick ? (suite.quickRounds ?? 1) : suite.rounds;
}

async function main(): Promise<number> {
  const parsed = parseOptions(process.argv.slice(2));
  const suite = Object.entries(suites).find(([name]) => name === parsed?.suite)?.[1];
  if (parsed === undefined || suite === undefined) {
    process.stderr.write(usage());
    return 2;
  }
  const { suite: name, against } = parsed;
  const old = against === undefined ? undefined : await buildOf(against, name, suite);
  const rounds = parsed.rounds ?? defaultRounds(suite, parsed.options.quick, old !== undefined);
  const options = { ...parsed.options, rounds, ...(old === undefined ? {} : { old }) };
  say(await header(name, suite.peers ?? [], options));
  const alternates = old !== undefined && suite.against === 'runs';
  const isComplete = await (alternates ? alternateRuns(name, old, options) : suite.run(options));
  return isComplete ? 0 : 1;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof Refusal)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
