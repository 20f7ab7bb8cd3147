/** Parses YAML into nodes: anchors and merge keys are resolved, scalars stay text. */
import {
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type ParsedNode,
  parseAllDocuments,
  type Scalar,
  type YAMLParseError,
} from 'yaml';
import { ShoalError } from '#lib/errors';
import { shortened } from '#lib/text/printable';
import { chargeAt, chargeText, charging, depthMax } from './budget.ts';
import { warnAt } from './findings.ts';
import {
  errorAt,
  isList,
  isMap as isMapping,
  type Node,
  type Source,
  specialSpace,
  type Tag,
  type Value,
} from './node.ts';

/** What starts a value in YAML. The parser needs a kilobyte of memory for each. */
const valueStart = /[\n,[{]|[-?:] /g;

const nullPattern = /^(?:~|null|Null|NULL)?$/;
const tags: ReadonlyMap<string, Tag> = new Map([
  ['!reset', 'reset'],
  ['!override', 'override'],
]);

interface Problem {
  readonly line: number;
  readonly problem: string;
}

/** Names causes that the parser's own words hide. */
function explained({ code, message, pos }: YAMLParseError, text: string, at: LineCounter): Problem {
  const { line } = at.linePos(pos[0]);
  if (code === 'RESOURCE_EXHAUSTION') {
    return { line, problem: `Values are nested more than ${depthMax} levels deep` };
  }
  if (text.trimStart().startsWith('```')) {
    return { line: 1, problem: 'Remove the lines with ``` around the file' };
  }
  if (text.startsWith('${', pos[0] - 1)) {
    return { line, problem: 'Inside { } or [ ], put a value with a variable in quotes' };
  }
  const wrongSpace = text.search(specialSpace);
  if (wrongSpace === -1) return { line, problem: message };
  const place = at.linePos(wrongSpace).line;
  return { line: place, problem: `A no-break or other special space is here (${message})` };
}

/** Returns each document. Throws `invalid_argument` with the line, for example for a tab. */
export function parseYaml(text: string, source: Source): Node[] {
  const lines = new LineCounter();
  const unified = text.replaceAll('\r\n', '\n').replaceAll('\r', '\n');
  const top: Node = { source, path: '', line: 1, value: null };
  charging(top, (budget) => chargeText(unified, valueStart, budget));
  const documents = parseAllDocuments(unified, {
    schema: 'failsafe',
    // The parser compares each key with all others of its mapping; the walk below needs no time.
    uniqueKeys: false,
    lineCounter: lines,
    prettyErrors: false,
  });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined) {
    const { line, problem } = explained(error, unified, lines);
    throw new ShoalError('invalid_argument', `${source.file}, line ${line}: ${shortened(problem)}`);
  }
  const walk = new Walk(lines);
  return documents.map(({ contents }) => walk.nodeOf(contents, top, 0));
}

class Walk {
  readonly #lines: LineCounter;
  /** An alias means the last anchor of its name above it, so the walk collects them in order. */
  readonly #anchors = new Map<string, ParsedNode>();
  #openAliases = 0;

  constructor(lines: LineCounter) {
    this.#lines = lines;
  }

  /** `parent` gives the path and, for an empty value, the line. */
  nodeOf(yaml: unknown, parent: Node, depth: number): Node {
    const parsed = yaml as ParsedNode | null;
    const line =
      parsed?.range == null ? parent.line : Math.max(1, this.#lines.linePos(parsed.range[0]).line);
    const node: Node = { source: parent.source, path: parent.path, line, value: null };
    const isCopy = this.#openAliases > 0 && isScalar(parsed);
    chargeAt(node, 1, isCopy ? String(parsed.value).length : 0);
    if (depth > depthMax) throw errorAt(node, `is nested more than ${depthMax} levels deep`);
    if (isAlias(parsed)) return this.#aliasOf(parsed.source, node, depth);
    const name = parsed?.tag ?? '';
    const tag = tags.get(name);
    if (tag === undefined && name.startsWith('!')) {
      throw errorAt(node, `has the tag ${name}, which is not supported`);
    }
    const value = this.#valueOf(parsed, node, depth);
    const isQuoted = isScalar(parsed) && !isPlain(parsed);
    if (tag === undefined) return { ...node, value, isQuoted };
    return { ...node, tag, value: tag === 'reset' ? null : value, isQuoted };
  }

  #valueOf(yaml: ParsedNode | null, node: Node, depth: number): Value {
    if (yaml?.anchor !== undefined && this.#openAliases === 0) this.#anchors.set(yaml.anchor, yaml);
    if (isScalar(yaml)) {
      warnAboutQuotes(yaml, node);
      return scalarValue(yaml);
    }
    if (isSeq(yaml)) return yaml.items.map((item, at) => this.#itemOf(item, at, node, depth));
    return isMap(yaml) ? this.#mapOf(yaml.items, node, depth) : null;
  }

  #itemOf(yaml: unknown, index: number, list: Node, depth: number): Node {
    const item = this.nodeOf(yaml, { ...list, path: `${list.path}[${index}]` }, depth + 1);
    if (item.tag === undefined) return item;
    throw errorAt(item, `cannot have the tag !${item.tag}: give it to the whole list`);
  }

  #aliasOf(name: string, node: Node, depth: number): Node {
    const target = this.#anchors.get(name);
    if (target === undefined) throw errorAt(node, `has the unknown alias *${name}`);
    this.#openAliases++;
    const copy = this.nodeOf(target, node, depth + 1);
    this.#openAliases--;
    return { ...copy, line: node.line };
  }

  #mapOf(items: readonly unknown[], node: Node, depth: number): ReadonlyMap<string, Node> {
    const own = new Map<string, Node>();
    const merged = new Map<string, Node>();
    const seen = new Set<string>();
    for (const pair of items) {
      if (!isPair(pair)) continue;
      const key = this.nodeOf(pair.key, node, depth + 1);
      if (typeof key.value !== 'string') throw errorAt(key, 'has a key that is not text');
      if (seen.has(key.value)) throw errorAt(key, `has ${key.value} twice: keys must be unique`);
      seen.add(key.value);
      const isMerge = key.value === '<<';
      const path = isMerge ? node.path : pathOf(node, key.value);
      const value = this.nodeOf(pair.value, { ...key, path }, depth + 1);
      if (isMerge) addMerged(merged, value);
      // Errors name the line of the key, also if the value begins below.
      else own.set(key.value, { ...value, line: key.line });
    }
    for (const [key, value] of merged) if (!own.has(key)) own.set(key, value);
    return own;
  }
}

/** Paths are only for messages. A long key must not be copied into the path of each value. */
function pathOf({ path }: Node, key: string): string {
  return shortened(path === '' ? key : `${path}.${key}`, 200);
}

/** `<<` takes one mapping or a list of them; the first one with a key wins. */
function addMerged(merged: Map<string, Node>, node: Node): void {
  if (isList(node.value)) {
    for (const item of node.value) addMerged(merged, item);
  } else if (isMapping(node.value)) {
    for (const [key, value] of node.value) if (!merged.has(key)) merged.set(key, value);
  } else {
    throw errorAt(node, 'has a merge key (<<) that leads to no mapping');
  }
}

/** YAML knows straight quotes only; word processors write others. */
function warnAboutQuotes({ value, type }: Scalar, node: Node): void {
  if (type !== 'PLAIN' || !/^[“”„‘’‚].*[“”‘’]$/.test(String(value))) return;
  warnAt(node, 'has typographic quotes, which are part of the text: write "…"');
}

/** Whether the scalar may be a number or null. */
function isPlain({ type, tag }: Scalar): boolean {
  return (type === undefined || type === 'PLAIN') && tag !== 'tag:yaml.org,2002:str';
}

function scalarValue(scalar: Scalar): string | null {
  // The parser turns `!!merge <<`, `!!binary` and `!!timestamp` into other values than text.
  const text = typeof scalar.value === 'string' ? scalar.value : (scalar.source ?? '');
  return isPlain(scalar) && nullPattern.test(text) ? null : text;
}
