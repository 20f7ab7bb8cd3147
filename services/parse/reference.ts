/** Parses `--secret` and `--config`: a name, or `source=key,target=/etc/key,uid=1,gid=1,mode=0400`. */
import type { ReferenceFileJson } from '#services/api-types/specs';
import { splitFields } from './mount.ts';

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

function parseReference(kind: ReferenceKind, text: string): Reference {
  const fields = splitFields(text);
  const file = { Name: '', UID: '0', GID: '0', Mode: modeDefault };
  if (fields.length === 1 && !text.includes('=')) {
    const [source = ''] = fields;
    return { source, file: { ...file, Name: source } };
  }
  let source = '';
  for (const field of fields) {
    const at = field.indexOf('=');
    if (at < 1) throw new Error(`invalid field '${field}' must be a key=value pair`);
    const value = field.slice(at + 1);
    const key = field.slice(0, at).toLowerCase();
    if (key === 'source' || key === 'src') source = value;
    else if (key === 'target') file.Name = value;
    else if (key === 'uid') file.UID = value;
    else if (key === 'gid') file.GID = value;
    else if (key === 'mode') file.Mode = parseMode(value);
    else throw new Error(`invalid field in ${kind} request: ${key}`);
  }
  if (source === '') throw new Error(`source is required in --${kind} "${text}"`);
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
