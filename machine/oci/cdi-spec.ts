/**
 * Parses a spec of the Container Device Interface (CDI), in which a vendor describes what a
 * container needs to use a device. Pure. Unknown fields are errors, because a device without one of
 * its edits would fail in obscure ways.
 */
import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import { isCdiName } from '#model/kernel/devices';
import type { SpecEdits } from './edits.ts';
import type { OciDevice, OciMount } from './oci.ts';

export interface CdiNode {
  readonly hostPath: string;
  readonly permissions: string;
  /** What is absent comes from the device at `hostPath`. */
  readonly node: Partial<OciDevice> & Pick<OciDevice, 'path'>;
}

export interface CdiEdits extends Required<Omit<SpecEdits, 'devices'>> {
  readonly deviceNodes: readonly CdiNode[];
}

export interface CdiSpec {
  /** Apply once if the container has any device of the spec. */
  readonly edits: CdiEdits;
  /** By full name: `VENDOR/CLASS=NAME`. */
  readonly devices: ReadonlyMap<string, CdiEdits>;
}

type Parse<T> = (value: unknown, path: string) => T;

function invalid(path: string, reason: string): ShoalError {
  return new ShoalError('invalid_argument', `${path.slice(1) || 'the document'}: ${reason}`);
}

/** Returns the fields that are set. */
function fieldsOf<T extends object>(
  value: unknown,
  path: string,
  parsers: { readonly [Name in keyof T]: Parse<T[Name]> },
): Partial<T> {
  if (!isObject(value)) throw invalid(path, 'want an object');
  const fields: Partial<T> = {};
  for (const [key, field] of Object.entries(value)) {
    if (field === null) continue;
    if (!Object.hasOwn(parsers, key)) throw invalid(`${path}.${key}`, 'is not supported');
    const name = key as keyof T;
    fields[name] = parsers[name](field, `${path}.${key}`);
  }
  return fields;
}

function required<T>(value: T | undefined, path: string): T {
  if (value === undefined) throw invalid(path, 'is missing');
  return value;
}

/** Takes numbers, too: YAML files name devices `0` and `1` without quotes. */
function matching(pattern: RegExp, want: string): Parse<string> {
  return (value, path) => {
    const word = Number.isInteger(value) ? String(value) : value;
    if (typeof word === 'string' && pattern.test(word)) return word;
    throw invalid(path, `want ${want}, got ${JSON.stringify(value)}`);
  };
}

function listOf<T>(parse: Parse<T>): Parse<readonly T[]> {
  return (value, path) => {
    if (!Array.isArray(value)) throw invalid(path, 'want a list');
    return value.map((each, index) => parse(each, `${path}[${index}]`));
  };
}

const count: Parse<number> = (value, path) => {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
  throw invalid(path, `want a whole number, got ${JSON.stringify(value)}`);
};
const ignored: Parse<undefined> = () => undefined;
const text = matching(/^/, 'a text');
const absolutePath = matching(/^\//, 'an absolute path');
const variables = listOf(matching(/^[^=]+=/, 'NAME=VALUE'));

const deviceType: Parse<OciDevice['type']> = (value, path) => {
  if (value === 'b' || value === 'c' || value === 'p') return value;
  // Linux does not tell unbuffered character devices from others.
  if (value === 'u') return 'c';
  throw invalid(path, `want b, c, u or p, got ${JSON.stringify(value)}`);
};

const deviceNode: Parse<CdiNode> = (value, at) => {
  const { hostPath, permissions, ...node } = fieldsOf(value, at, {
    path: absolutePath,
    hostPath: absolutePath,
    type: deviceType,
    major: count,
    minor: count,
    fileMode: count,
    uid: count,
    gid: count,
    permissions: matching(/^(?:[rwm]{0,3}|none)$/, 'any of r, w and m'),
  });
  const path = required(node.path, `${at}.path`);
  return {
    node: { ...node, path },
    hostPath: hostPath ?? path,
    permissions: permissions === 'none' ? '' : permissions || 'rwm',
  };
};

const mount: Parse<OciMount> = (value, path) => {
  const {
    hostPath,
    containerPath,
    type,
    options = [],
  } = fieldsOf(value, path, {
    hostPath: text,
    containerPath: absolutePath,
    type: text,
    options: listOf(text),
  });
  const isBind = !type || type === 'bind';
  const lacksBind = isBind && !options.includes('bind') && !options.includes('rbind');
  return {
    source: required(hostPath, `${path}.hostPath`),
    destination: required(containerPath, `${path}.containerPath`),
    type: type || 'bind',
    options: lacksBind ? ['bind', ...options] : options,
  };
};

const hookNames = 'prestart|createRuntime|createContainer|startContainer|poststart|poststop';

const hook: Parse<CdiEdits['hooks'][number]> = (value, path) => {
  const fields = fieldsOf(value, path, {
    hookName: matching(new RegExp(`^(?:${hookNames})$`), hookNames),
    path: absolutePath,
    args: listOf(text),
    env: variables,
    timeout: count,
  });
  return {
    ...fields,
    hookName: required(fields.hookName, `${path}.hookName`),
    path: required(fields.path, `${path}.path`),
  };
};

const noEdits: CdiEdits = { env: [], deviceNodes: [], mounts: [], hooks: [], additionalGids: [] };

const containerEdits: Parse<CdiEdits> = (value, path) => {
  const { additionalGids = [], ...fields } = fieldsOf(value, path, {
    env: variables,
    deviceNodes: listOf(deviceNode),
    mounts: listOf(mount),
    hooks: listOf(hook),
    additionalGids: listOf(count),
  });
  // The specification says to ignore the group of root.
  return { ...noEdits, ...fields, additionalGids: additionalGids.filter((gid) => gid !== 0) };
};

const device: Parse<{ readonly name: string; readonly edits: CdiEdits }> = (value, path) => {
  const fields = fieldsOf(value, path, { name: text, annotations: ignored, containerEdits });
  return {
    name: required(fields.name, `${path}.name`),
    edits: required(fields.containerEdits, `${path}.containerEdits`),
  };
};

/** `document` is parsed JSON or YAML. Errors: invalid_argument with the path of the field. */
export function parseCdiSpec(document: unknown): CdiSpec {
  const fields = fieldsOf(document, '', {
    cdiVersion: matching(/^v?[01]\.\d+\.\d+$/, 'a version 0.x.y or 1.x.y'),
    kind: text,
    annotations: ignored,
    devices: listOf(device),
    containerEdits,
  });
  required(fields.cdiVersion, '.cdiVersion');
  const devices = new Map<string, CdiEdits>();
  for (const { name, edits } of required(fields.devices, '.devices')) {
    const full = `${required(fields.kind, '.kind')}=${name}`;
    if (!isCdiName(full)) throw invalid('.devices', `"${full}" is not VENDOR/CLASS=NAME`);
    if (devices.has(full)) throw invalid('.devices', `two devices have the name "${name}"`);
    devices.set(full, edits);
  }
  return { edits: fields.containerEdits ?? noEdits, devices };
}
