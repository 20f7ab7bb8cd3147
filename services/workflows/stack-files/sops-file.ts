/** Recognizes the files of sops by their content, and tells which kinds of keys they have. Pure. */
import { parseAllDocuments } from 'yaml';
import { decodeLoosely } from '#lib/text/text-file';

export interface SopsFile {
  readonly format: 'dotenv' | 'ini' | 'yaml' | 'json' | 'binary';
  /** As sops has written it, also if Git or an editor has changed the encoding or line ends. */
  readonly text: string;
}

/** An encrypted value in each format. A file that has lost its metadata must not pass as plain text. */
const marks = [
  ['dotenv', /^[\w.-]+=["']?ENC\[AES256_GCM,data:/m],
  ['ini', /^[\w.-]+ += ENC\[AES256_GCM,data:/m],
  ['yaml', /^ *[\w.-]+: ["']?ENC\[AES256_GCM,data:/m],
  ['json', /": ?"ENC\[AES256_GCM,data:/],
] as const;

/** sops wraps any other file in JSON, as the only value. */
const wrapper = /^\{\s*"data": ?"[^"]*",\s*"sops":/;

/** Removes the quotes that a formatter has put around all values, or around those of sops. */
function unquoted(text: string): string {
  const hasAll = /^sops_version=["']/m.test(text);
  return text.replace(
    /^([^=\n]+=)(["'])(.*)\2$/gm,
    (line: string, name: string, _: string, value: string) =>
      hasAll || name.startsWith('sops_') || value.startsWith('ENC[') ? name + value : line,
  );
}

/** The first line with a value that someone has added without sops. */
export function plainLineOf({ format, text }: SopsFile): number | undefined {
  // Such a file has plain values on purpose.
  if (/encrypted_(comment_)?regex|(?<!un)encrypted_suffix/.test(text)) return undefined;
  const metadata = /^sops_.*|^sops:(\n .*)*|^\[sops\](\n\w.*)*|"sops": ?\{[\s\S]*/gm;
  const lines = text.replace(metadata, (part) => part.replace(/.+/g, '')).split('\n');
  const hasValue = format === 'dotenv' ? /^[^#=][^=]*(=.|$)/ : /^[^#;:=]+[:=] *["']?[^\s"'{[]/;
  const at = lines.findIndex((line) => hasValue.test(line) && !/ENC\[|_unencrypted/.test(line));
  return at === -1 ? undefined : at + 1;
}

/** Undefined if sops has not encrypted the file. */
export function sopsFileOf(name: string, bytes: Buffer): SopsFile | undefined {
  const text = decodeLoosely(bytes).replaceAll('\r\n', '\n');
  // A long word in a large file can overflow the stack of these patterns.
  if (!text.includes('ENC[AES256_GCM,data:')) return undefined;
  const [format] = marks.find(([, mark]) => mark.test(text)) ?? [];
  const isWrapped = wrapper.test(text) && !name.endsWith('.json');
  if (format === 'dotenv') return { format, text: unquoted(text) };
  return format && { format: isWrapped ? 'binary' : format, text };
}

/** In the metadata, every list but that of age and of groups names keys of another kind. */
function isOfAge(metadata: unknown): boolean {
  return Object.entries(metadata ?? {}).every(([name, value]: [string, unknown]) => {
    if (name === 'age' || typeof value !== 'object') return true;
    const items = Object.values(value ?? {});
    return name === 'key_groups' && Array.isArray(value)
      ? items.every(isOfAge)
      : items.length === 0;
  });
}

/** For other kinds of keys, sops calls the server that the file names. False in case of doubt. */
export function hasOnlyAgeKeys({ format, text }: SopsFile): boolean {
  if (format === 'dotenv' || format === 'ini') {
    return !/(?<!age|key_groups)__list_|(?<!__list_\d{1,9})__map_/.test(text);
  }
  return parseAllDocuments(text, { merge: true }).every(
    (document) =>
      document.errors.length === 0 &&
      Object.entries(document.toJS() ?? {}).every(
        ([name, value]) => name.toUpperCase() !== 'SOPS' || isOfAge(value),
      ),
  );
}
