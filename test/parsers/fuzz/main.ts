/**
 * A program that gives each parser as many seeded inputs as its argument says, and prints a report
 * as JSON. Run it with a small heap: an allocation that no budget covers then ends it.
 */
import { seededRandom } from '#lib/random';
import { startCounting } from '../count-work.ts';
import type { Piece, Target } from './targets.ts';

export interface Report {
  readonly name: string;
  readonly accepted: number;
  readonly refused: number;
  readonly mostWork: number;
  readonly faults: readonly string[];
}

/** The largest budget of bytes, and the punctuation of JSON. */
const resultLengthMax = 20 * 1024 * 1024;
const messageLengthMax = 2_500;
const counts = [1, 1, 1, 2, 3, 12, 30, 99, 1_000, 100_000];

const takeWork = await startCounting();
// Import the parsers only now, because counting must start before they run.
const { targets, isRefusal } = await import('./targets.ts');

function inputOf({ start, pieces, lengthMax }: Target, seed: number): string {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[random.integer(items.length)] as T;
  let room = lengthMax - start.length;
  const part = (piece: Piece, depth: number): string => {
    const [open, close] = typeof piece === 'string' ? [piece, ''] : piece;
    const count = Math.min(pick(counts), Math.floor(room / 2 / (open + close).length));
    const numbered = (_: unknown, at: number): string =>
      open.replaceAll('#N', String(at + 1)).replaceAll('#P', String(at));
    const opened = Array.from({ length: Math.max(0, count) }, numbered).join('');
    const closed = close.repeat(Math.max(0, count));
    room -= opened.length + closed.length;
    return opened + (close === '' || depth > 2 ? '' : part(pick(pieces), depth + 1)) + closed;
  };
  return start + Array.from({ length: pick([1, 2, 3, 5]) }, () => part(pick(pieces), 0)).join('');
}

async function fuzz(target: Target, inputs: number): Promise<Report> {
  const faults: string[] = [];
  let refused = 0;
  let mostWork = 0;
  for (let seed = 1; seed <= inputs; seed++) {
    const text = inputOf(target, seed);
    const fault = (what: string): number =>
      faults.push(`seed ${seed}: ${what}, for ${JSON.stringify(text.slice(-200))}`);
    await takeWork();
    try {
      const { length } = JSON.stringify((await target.parse(text)) ?? null);
      if (length > resultLengthMax) fault(`a result of ${length} characters`);
    } catch (error) {
      refused++;
      if (!isRefusal(target, error)) fault(String(error).slice(0, 200));
      else if (error.message.length > messageLengthMax) fault('a message that is too long');
    }
    const work = await takeWork();
    if (work > target.workMax) fault(`${work} units of work`);
    mostWork = Math.max(mostWork, work);
  }
  return { name: target.name, accepted: inputs - refused, refused, mostWork, faults };
}

const reports: Report[] = [];
for (const target of targets) reports.push(await fuzz(target, Number(process.argv[2])));
process.stdout.write(JSON.stringify(reports));
