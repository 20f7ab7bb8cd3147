/** Finds the Git commit of a stack's files. */
import { Readable } from 'node:stream';
import type { Context } from '../../context.ts';

/**
 * Ends in `-dirty` if tracked files of the directory differ from the commit. Undefined outside a
 * repository, and without Git.
 */
export async function commitOf(
  { runWith }: Pick<Context, 'runWith'>,
  directory: string,
): Promise<string | undefined> {
  // Without the first option Git writes its index, which would belong to root after sudo.
  const args = [
    '--no-optional-locks',
    '-C',
    directory,
    'status',
    '--porcelain=v2',
    '--branch',
    '-uno',
    '.',
  ];
  let output = '';
  const collect = (text: string): void => {
    output += text;
  };
  const code = await runWith('git', args, Readable.from([]), collect).catch(() => undefined);
  const [, commit] = /^# branch\.oid ([\da-f]+)$/m.exec(output) ?? [];
  if (code !== 0 || commit === undefined) return undefined;
  return /^[12u] /m.test(output) ? `${commit}-dirty` : commit;
}
