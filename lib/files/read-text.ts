/** Reads a text file from a user. */
import { readFile } from 'node:fs/promises';
import { decodeText } from '../text/text-file.ts';

/** Throws `invalid_argument`, with the file and the line, if the file is not valid text. */
export async function readTextFile(path: string): Promise<string> {
  return decodeText(await readFile(path), path);
}
