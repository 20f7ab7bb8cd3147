/** Reads the file of `--config-file` in any encoding that editors produce. */
import { readFile } from 'node:fs/promises';
import { explain, ShoalError } from '#lib/errors';
import { decodeText } from '#lib/text/text-file';

/** Throws `invalid_argument` with the path of the file. */
export async function readConfigFile(path: string): Promise<string> {
  const bytes = await readFile(path).catch((error: unknown) => {
    const why = explain(error);
    throw new ShoalError('invalid_argument', `cannot read config file ${path}: ${why}`);
  });
  return decodeText(bytes, `config file ${path}`);
}
