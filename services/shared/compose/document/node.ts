/** A value in a Compose file, with the place that error messages name. */
import type { Budget } from '#lib/budget';
import { messageOf, ShoalError } from '#lib/errors';
import { shortened } from '#lib/text/printable';
import type { Findings } from './findings.ts';

/** What the reader of a file needs from outside, and what it has to say about the file. */
export interface Source extends Findings {
  readonly file: string;
  /** Makes a path absolute; relative ones start in the project directory of the file. */
  readonly resolvePath: (path: string) => string;
  /** A variable of the user's environment, or its default from an env file of `include`. */
  readonly variable: (name: string) => string | undefined;
  /** What the value of the variable lacks, if an env file has made it with variables that are not set. */
  readonly missingIn?: ((name: string) => Missing | undefined) | undefined;
  /** Whether the value of the variable stems from an encrypted file. */
  readonly isDecrypted?: ((name: string) => boolean) | undefined;
  /** Whether a file had this value only in encrypted form. */
  readonly wasEncrypted?: ((file: string, value: string) => boolean) | undefined;
  /** The name of the stack, or else `name` of the files. */
  readonly projectName: () => string | undefined;
  /** Throws if the file cannot be read. */
  readonly readFile: (path: string) => Uint8Array;
  /** Returns the file that `include: [shoal:NAME]` means. Throws if there is no such part. */
  readonly findPart?: (name: string) => string;
  /** Whether the file is that of such a part. */
  readonly isPart?: boolean;
  /** Shared by all files of the project. */
  readonly budget: Budget;
}

export type Value = string | null | readonly Node[] | ReadonlyMap<string, Node>;

/** `!reset` removes the value of an earlier file, `!override` replaces it as a whole. */
export type Tag = 'reset' | 'override';

/** A place in a text whose variable is not set. */
export interface Hole {
  /** Empty if it may be the rest of a password. */
  readonly name: string;
  /** The default that stands there instead, if the file has one. */
  readonly fallback?: string;
}

export interface Missing {
  readonly holes: readonly Hole[];
  /** The texts before, between and after the holes. */
  readonly around: readonly string[];
}

export interface Node {
  readonly source: Source;
  /** For example `services.web.ports[0]`; empty for the whole file. */
  readonly path: string;
  readonly line: number;
  /** Scalars stay text until their field is known, so `1.10` remains `1.10`. */
  readonly value: Value;
  /** Whether a scalar is a text for Docker even if it has only digits: in quotes, or filled in. */
  readonly isQuoted?: boolean;
  /** Present in a scalar whose variables were filled in. */
  readonly missing?: Missing;
  /** The variables from encrypted files that were filled in. */
  readonly decrypted?: readonly string[];
  readonly tag?: Tag;
  /** Whether the key counts without a value, so that it stays when `!reset` removes its options. */
  readonly isDeclared?: boolean;
}

export function errorAt({ source, path, line }: Node, problem: string): ShoalError {
  const where = `${source.file}, line ${line}: ${shortened(path, 200)}`.trimEnd();
  return new ShoalError('invalid_argument', `${where} ${shortened(problem)}`);
}

/** Runs a parser of values and adds the place to its error. */
export function parsedAt<T>(node: Node, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw errorAt(node, `is not valid: ${messageOf(error)}`);
  }
}

export function isMap(value: Value): value is ReadonlyMap<string, Node> {
  return value instanceof Map;
}

export function isList(value: Value): value is readonly Node[] {
  return Array.isArray(value);
}

/** Returns the node of a key, or undefined if the node is not a mapping that has it. */
export function entryOf({ value }: Node, key: string): Node | undefined {
  return isMap(value) ? value.get(key) : undefined;
}

/** Returns the objects of a section such as `services`; none if it is missing or not a mapping. */
export function objectsOf(document: Node, section: string): ReadonlyMap<string, Node> {
  const value = entryOf(document, section)?.value ?? null;
  return isMap(value) ? value : new Map();
}

/** `~` is the user's home. Relative paths start in the project directory of the node's file. */
export function hostPath({ source }: Node, path: string): string {
  const home = /^~(?=\/|$)/.test(path) ? source.variable('HOME') : undefined;
  const whole = home === undefined ? path : home + path.slice(1);
  return whole.startsWith('/') ? whole : source.resolvePath(whole);
}

/** Spaces that look like one, but do not separate a key from its value. */
export const specialSpace = /[\u00a0\u2000-\u200b\u202f\u3000]/;

export function noMapping(node: Node): ShoalError {
  const hasSpace = typeof node.value === 'string' && specialSpace.test(node.value);
  const cause = hasSpace ? ': replace the no-break or other special space in it' : '';
  return errorAt(node, `must be a mapping${cause}`);
}
