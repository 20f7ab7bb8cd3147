/** Reads the data of a secret or config, as bytes. */
import { createReadStream } from 'node:fs';
import { messageOf } from '#lib/errors';
import type { Context } from '../../context.ts';

/** More than the daemon accepts, so that its refusal names the limit. */
const dataBytesMax = 2 * 1024 * 1024;

/** `file` is a path, or `-` for standard input. Throws if there is no data. */
export async function readData(context: Context, file: string): Promise<Buffer> {
  const name = file === '-' ? 'STDIN' : file;
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of file === '-' ? context.input() : createReadStream(file)) {
      const bytes = Buffer.from(chunk);
      chunks.push(bytes);
      size += bytes.length;
      if (size > dataBytesMax) break;
    }
  } catch (cause) {
    throw new Error(`error reading from ${name}: ${messageOf(cause)}`, { cause });
  }
  if (size === 0) throw new Error(`error reading from ${name}: data is empty`);
  return Buffer.concat(chunks).subarray(0, dataBytesMax);
}
