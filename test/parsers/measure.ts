/** A program that measures each row of the table and prints the results as JSON. */
import { startCounting, type TakeWork } from './count-work.ts';
import type { Parse, ParserRow } from './row.ts';

export interface Measured {
  readonly name: string;
  readonly usualWork: number;
  /** At ten times the usual size. */
  readonly largeWork: number;
  /** The error for the first size above the limit; undefined if that size is accepted. */
  readonly refusal: string | undefined;
}

/**
 * The error message if the input is refused. Refusing is fine, because a limit also bounds the
 * work.
 */
async function refusalOf(parse: Parse): Promise<string | undefined> {
  try {
    await parse();
    return undefined;
  } catch (error) {
    if (error instanceof Error && error.name === 'ShoalError') return error.message;
    throw error;
  }
}

async function measure(takeWork: TakeWork, row: ParserRow): Promise<Measured> {
  const workOf = async (size: number): Promise<number> => {
    const parse = await row.prepare(size);
    await takeWork();
    await refusalOf(parse);
    return takeWork();
  };
  // Run once without measuring, because the first run includes one-time work such as filling
  // tables.
  await refusalOf(await row.prepare(1));
  return {
    name: row.name,
    usualWork: await workOf(row.usual),
    largeWork: await workOf(10 * row.usual),
    refusal: row.refused && (await refusalOf(await row.prepare(row.refused.size))),
  };
}

const takeWork = await startCounting();
// Import the parsers only now, because counting must start before they run.
const { parserRows } = await import('./table.ts');
const results: Measured[] = [];
for (const row of parserRows) results.push(await measure(takeWork, row));
process.stdout.write(JSON.stringify(results));
