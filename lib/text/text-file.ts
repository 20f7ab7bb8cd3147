/**
 * Decodes text files from users: UTF-8, or UTF-16 with a byte-order mark, as some Windows editors
 * write. Other encodings cannot be told apart, so they are refused, with the line that is not
 * valid.
 */
import { ShoalError } from '#lib/errors';

/** The size limit of one API request. Real files are about a thousand times smaller. */
export const textFileBytesMax = 4 * 1024 * 1024;

const encodings = [
  { mark: Buffer.from([0xef, 0xbb, 0xbf]), name: 'utf-8' },
  { mark: Buffer.from([0xff, 0xfe]), name: 'utf-16le' },
  { mark: Buffer.from([0xfe, 0xff]), name: 'utf-16be' },
];

/** Returns the text after the byte-order mark, if any. `file` names the file in error messages. */
export function decodeText(bytes: Uint8Array, file: string): string {
  if (bytes.length > textFileBytesMax) {
    const message = `${file} is larger than ${textFileBytesMax} bytes`;
    throw new ShoalError('invalid_argument', message);
  }
  const name = markOf(bytes)?.name ?? 'utf-8';
  const text = decoded(bytes, name);
  // Text has no zero bytes, but UTF-16 without a byte-order mark is full of them.
  if (text !== undefined && !text.includes('\0')) return text;
  const line = firstWrongLine(bytes, name);
  const problem = name === 'utf-8' ? 'is not UTF-8 text' : `is not ${name.toUpperCase()} text`;
  throw new ShoalError(
    'invalid_argument',
    `${file}, line ${line} ${problem}: save the file as UTF-8`,
  );
}

/**
 * Like `decodeText`, but replaces invalid bytes instead of failing. For files that may hold more
 * than text: a certificate with comments in a legacy encoding, a passphrase of random bytes.
 */
export function decodeLoosely(bytes: Buffer): string {
  const marked = markOf(bytes);
  return marked === undefined ? bytes.toString() : new TextDecoder(marked.name).decode(bytes);
}

function markOf(bytes: Uint8Array) {
  return encodings.find(({ mark }) => mark.equals(bytes.subarray(0, mark.length)));
}

function decoded(bytes: Uint8Array, encoding: string): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/** Finds the first line with a replacement character, so the file is decoded at most twice. */
function firstWrongLine(bytes: Uint8Array, encoding: string): number {
  const lines = new TextDecoder(encoding).decode(bytes).split('\n');
  const index = lines.findIndex((line) => /[\0\uFFFD]/.test(line));
  return Math.max(index, 0) + 1;
}
