/** Finds the test data that other projects have published. It lies in `../shared`, if anywhere. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface PublishedData {
  readonly folder: string;
  /** The `skip` option of the tests that read the folder. */
  readonly skip: string | false;
}

/**
 * Tests skip only if the checkout has no `../shared` beside it. If that directory lacks the data,
 * this throws, because a wrong path would otherwise turn the tests off.
 */
export function publishedData(
  name: 'etcd-raft' | 'porcupine' | 'stacks',
  checkout: string = join(import.meta.dirname, '../..'),
): PublishedData {
  if (!existsSync(join(checkout, 'package.json'))) throw new Error(`${checkout} is no checkout`);
  const shared = join(checkout, '../shared');
  const folder = join(shared, 'oracle', name);
  if (!existsSync(shared)) return { folder, skip: `the published data is not at ${shared}` };
  if (existsSync(folder) && readdirSync(folder).length > 0) return { folder, skip: false };
  throw new Error(
    `${folder} has no test data: restore it, or move ${shared} away to skip its tests`,
  );
}
