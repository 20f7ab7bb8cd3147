/**
 * A mutant is production code with one deliberate bug, made by replacing a text that occurs exactly
 * once in a file.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ProfileName } from '../sim/options.ts';
import type { Edit } from '../support/bundle-tests.ts';
import { consensusMutants } from './consensus-mutants.ts';
import { raftMutants } from './raft-mutants.ts';
import { storeMutants } from './store-mutants.ts';

export interface Replacement {
  readonly path: string;
  readonly search: string;
  readonly replace: string;
}

export interface Mutant extends Replacement {
  /** The behaviour of the bug. */
  readonly name: string;
  /** For a bug that lies in several places. */
  readonly also?: readonly Replacement[];
  /** The profile of the simulator that must find the bug. */
  readonly by: ProfileName;
  /**
   * The workloads and actions without which a run of the cluster hardly meets the bug. The search
   * skips other seeds, but counts them.
   */
  readonly needs?: readonly string[];
  /** Unit tests below this path must find the bug, too. */
  readonly tests?: string;
}

/** Returns the source with the bug. Throws unless `search` occurs exactly once. */
export function mutate({ name, path, search, replace }: Mutant, source: string): string {
  const parts = source.split(search);
  const [before, after] = parts;
  if (parts.length !== 2 || before === undefined || after === undefined) {
    throw new Error(
      `mutant "${name}": its text occurs ${parts.length - 1} times in ${path}, must occur once`,
    );
  }
  if (search === replace) throw new Error(`mutant "${name}" changes nothing`);
  return before + replace + after;
}

export function editsOf(mutant: Mutant): Edit[] {
  return [mutant, ...(mutant.also ?? [])].map((each) => ({
    path: each.path,
    apply: (source) => mutate({ ...mutant, ...each }, source),
  }));
}

/** All mutants. Each file in `cluster/` exports some as `mutants`. */
export async function loadMutants(): Promise<Mutant[]> {
  const all = [...raftMutants, ...storeMutants, ...consensusMutants];
  const folder = join(import.meta.dirname, 'cluster');
  for (const file of readdirSync(folder).sort()) {
    const name = file.replace(/\.ts$/, '');
    const loaded: { readonly mutants: readonly Mutant[] } = await import(`./cluster/${name}.ts`);
    all.push(...loaded.mutants);
  }
  return all;
}

/** The mutant with this name, or the only one whose name contains `text`. */
export async function findMutant(text: string): Promise<Mutant> {
  const similar = (await loadMutants()).filter(({ name }) => name.includes(text));
  const found = similar.length === 1 ? similar[0] : similar.find(({ name }) => name === text);
  if (found !== undefined) return found;
  throw new Error(`the names of ${similar.length} mutants contain "${text}"; name exactly one`);
}
