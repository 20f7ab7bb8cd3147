/** Parses `--secret` and `--config`: a name, or `source=key,target=/etc/key,uid=1,gid=1,mode=0400`. */
import { own } from '#lib/objects';
import type { ReferenceFileJson } from '#services/shared/api-types/specs';
import { combine, type Field, fieldsOf, type Meanings } from './fields.ts';

export type ReferenceKind = 'secret' | 'config';

export interface Reference {
  readonly source: string;
  readonly file: ReferenceFileJson;
}

export const modeDefault = 0o444;

/** As in docker, a mode is octal only with a zero in front: `0400`. */
function parseMode(text: string): number {
  const octal = /^0o?([0-7]+)$/i.exec(text)?.[1];
  const mode = octal === undefined ? Number(text) : Number.parseInt(octal, 8);
  const isNumber = octal !== undefined || /^(0|[1-9]\d*|0x[0-9a-f]+|0b[01]+)$/i.test(text);
  if (!isNumber || mode >= 2 ** 32) {
    throw new Error(`invalid mode specified: "${text}" (write 0400)`);
  }
  return mode;
}

const defaults = { source: '', Name: '', UID: '0', GID: '0', Mode: modeDefault };

const meanings: Meanings<typeof defaults> = {
  gid: (GID) => ({ GID }),
  mode: (mode) => ({ Mode: parseMode(mode) }),
  source: (source) => ({ source }),
  src: (source) => ({ source }),
  target: (Name) => ({ Name }),
  uid: (UID) => ({ UID }),
};

function partOf(kind: ReferenceKind, { text, key, value }: Field): Partial<typeof defaults> {
  const meaning = own(meanings, key);
  if (meaning !== undefined && value !== undefined) return meaning(value, key);
  throw new Error(
    key !== '' && value !== undefined
      ? `invalid field in ${kind} request: ${key}`
      : `invalid field '${text}' must be a key=value pair`,
  );
}

function parseReference(kind: ReferenceKind, text: string): Reference {
  const fields = fieldsOf(text);
  const isName = fields.length === 1 && !text.includes('=');
  const parts = fields.map((field) => (isName ? { source: field.text } : partOf(kind, field)));
  const { source, ...file } = combine(defaults, parts);
  if (source === '' && !isName) throw new Error(`source is required in --${kind} "${text}"`);
  return { source, file: { ...file, Name: file.Name || source } };
}

/** Throws for two references with the same target. */
export function parseReferences(kind: ReferenceKind, texts: readonly string[]): Reference[] {
  const targets = new Set<string>();
  return texts.map((text) => {
    const reference = parseReference(kind, text);
    const { source, file } = reference;
    if (targets.has(file.Name)) {
      throw new Error(`duplicate ${kind} target for ${source} not allowed`);
    }
    targets.add(file.Name);
    return reference;
  });
}
