/** Finds Nomad, and fetches it if that is possible. */
import { join } from 'node:path';
import { run } from '../../e2e/support/command.ts';
import { checkout } from '../checkout.ts';

const fetchMs = 300_000;

/** The path of the program; undefined if it is missing. */
export async function findNomad(): Promise<string | undefined> {
  const script = join(checkout.root, 'infra', 'nomad.sh');
  const { code, stdout } = await run(script, [], { timeoutMs: fetchMs });
  return code === 0 ? stdout.trim() : undefined;
}
