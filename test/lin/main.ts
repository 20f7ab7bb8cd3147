/**
 * `npm run lin -- [DIR]`: checks the recorded histories in DIR against their published verdicts.
 * Exits with 1 if a verdict differs or is unknown, or if there are no histories.
 */

import { systemClock } from '#lib/clock';
import { publishedData } from '../support/published-data.ts';
import { checkHistories } from './published/run.ts';

/** Time limit per history; the longest takes far less than a second. */
const limitMs = 60_000;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

const folder = process.argv[2] ?? publishedData('porcupine').folder;
let passed = 0;
let failed = 0;
function limits(): { isOverdue: () => boolean } {
  const endMs = systemClock.monotonic() + limitMs;
  return { isOverdue: () => systemClock.monotonic() > endMs };
}
for (const result of checkHistories(folder, limits)) {
  const { name, verdict, expected, operationCount, explanation } = result;
  const isRight = verdict === expected;
  if (isRight) passed++;
  else failed++;
  print(`${isRight ? 'ok  ' : 'FAIL'} ${name}: ${verdict}, ${operationCount} operations`);
  if (!isRight) print(`     expected ${expected}. ${explanation}`);
}
if (passed + failed === 0) print(`no verdicts.tsv in ${folder}`);
print(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 || passed === 0 ? 1 : 0;
