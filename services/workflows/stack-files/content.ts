/** Tells what a file has in place of its real content, and which values a plain text has. Pure. */
import { parseAllDocuments, visit } from 'yaml';
import { unwrapped } from '#lib/text/secret-text';
import { decodeLoosely } from '#lib/text/text-file';
import { parseDotEnv } from '#services/shared/compose/document/dot-env';
import { sopsFileOf } from './sops-file.ts';

/** The limit of Git LFS. */
export const pointerBytesMax = 1024;
/** The parser of YAML needs a kilobyte of memory for each value. */
const parsedCharsMax = 256 * 1024;

export function isPointer(bytes: Buffer): boolean {
  const form = /^version https:\/\/git-lfs\.github\.com\/spec\/v1\r?\n(ext-.*\r?\n)*oid sha256:/;
  return bytes.length < pointerBytesMax && form.test(bytes.toString());
}

export function cipherOf(bytes: Buffer): 'age' | 'git-crypt' | 'sops' | undefined {
  const start = bytes.subarray(0, 256);
  if (start.indexOf('\0GITCRYPT\0') === 0) return 'git-crypt';
  if (start.indexOf('age-encryption.org/v1') === 0) return 'age';
  if (/^\s*-----BEGIN AGE ENCRYPTED FILE-----/.test(decodeLoosely(start))) return 'age';
  return sopsFileOf('', bytes) && 'sops';
}

/** The text, and its values in each format that it may have: env, INI, YAML and JSON. */
export function valuesIn(text: string): Set<string> {
  const written = text
    .split(/\r\n?|\n/)
    .map((line) => /^[\w\s.-]+(?:=|: )(.*)/.exec(line)?.[1] ?? '');
  const values = [text, ...written.map(unwrapped)];
  try {
    values.push(...parseDotEnv(text, '', { variable: () => undefined }).values());
  } catch {
    // It has another format.
  }
  const documents =
    text.length > parsedCharsMax
      ? []
      : parseAllDocuments(text, { schema: 'failsafe', uniqueKeys: false });
  for (const document of documents) {
    visit(document, {
      Scalar: (role, { value }) => void (role === 'key' || values.push(String(value ?? ''))),
    });
  }
  return new Set(values.map((value) => value.trim()).filter(Boolean));
}
