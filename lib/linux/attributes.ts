/** Reads and writes short extended attributes of files, which Node.js cannot. */
import { constants } from 'node:os';
import { checked } from './native.ts';
import { tryCallsOn } from './threads.ts';

const valueBytesMax = 1024;
const { ENODATA, ENOTSUP, ERANGE } = constants.errno;

/** Undefined if the file has no such attribute, or a longer one. Errors: `SystemError`. */
export async function getAttribute(path: string, name: string): Promise<string | undefined> {
  const value = new Uint8Array(new SharedArrayBuffer(valueBytesMax));
  const result = await tryCallsOn('slow', ['getxattr', path, name, value, value.length]);
  if ([ENODATA, ENOTSUP, ERANGE].includes(-result)) return undefined;
  const length = checked(`read the attribute ${name} of ${path}`, result);
  return Buffer.from(value.subarray(0, length)).toString();
}

/** Does nothing on a file system that has no attributes. Errors: `SystemError`. */
export async function setAttribute(path: string, name: string, text: string): Promise<void> {
  const value = Buffer.from(text);
  const result = await tryCallsOn('slow', ['setxattr', path, name, value, value.length, 0]);
  if (result !== -ENOTSUP) checked(`set the attribute ${name} of ${path}`, result);
}
