/**
 * Placement constraints, such as `node.labels.zone==a` and `node.role!=manager`. Values are
 * compared as text, ignoring case, without patterns or numbers. A node must satisfy all of them.
 */
import { ShoalError, unlessInvalid } from '#lib/errors';
import { parseSubnet } from '#lib/ip/ip-address';
import { type Node, NodeRole } from '#proto/gen/swarm';
import { normalizeArchitecture } from './platform.ts';

export interface Constraint {
  /** As the user wrote it. The name after a label prefix is case-sensitive, the rest is not. */
  readonly key: string;
  readonly equal: boolean;
  readonly value: string;
}

/** What may stand on each side of the operator. */
const sides = { key: /^[A-Za-z_][\w.-]+$/, value: /^[\w\s$()*+./:?[\\\]^|-]+$/ } as const;

/** Throws `invalid_argument`. The reasons are in Swarm's words. */
export function parseConstraint(text: string): Constraint {
  const equal = text.includes('==');
  const operator = equal ? '==' : '!=';
  const [key = '', ...rest] = text.split(operator);
  if (rest.length === 0) throw invalid(text, 'constraint expected one operator from ==, !=');
  const constraint = { key: key.trim(), equal, value: rest.join(operator).trim() };
  const wrong = (['key', 'value'] as const).find((side) => !sides[side].test(constraint[side]));
  if (wrong === undefined) return constraint;
  throw invalid(text, `${wrong} '${constraint[wrong]}' is invalid`);
}

function invalid(text: string, reason: string): ShoalError {
  return new ShoalError('invalid_argument', `invalid placement constraint '${text}': ${reason}`);
}

/** Throws `invalid_argument` for the first malformed constraint. */
export function parseConstraints(texts: readonly string[]): readonly Constraint[] {
  return texts.map(parseConstraint);
}

/** Whether the node satisfies all constraints. No node satisfies an unknown key. */
export function nodeMatches(constraints: readonly Constraint[], node: Node): boolean {
  return constraints.every((constraint) => matches(constraint, node));
}

const keys = [
  ...['node.id', 'node.hostname', 'node.ip', 'node.role', 'node.platform.os'],
  'node.platform.arch',
];

/** Explains why no node, or every node, satisfies the constraint; undefined if neither is so. */
export function constraintMistake({ key, value }: Constraint): string | undefined {
  const lowerKey = key.toLowerCase();
  if (isLabelKey(key)) return undefined;
  if (!keys.includes(lowerKey)) {
    return `nodes have no ${key}: want ${keys.join(', ')}, node.labels.NAME or engine.labels.NAME`;
  }
  if (lowerKey === 'node.role' && !['manager', 'worker'].includes(value.toLowerCase())) {
    return `the role of a node is manager or worker, never ${value}`;
  }
  if (lowerKey === 'node.ip' && parseSubnet(value) === undefined) {
    return `${value} is not an IP address or subnet`;
  }
  return undefined;
}

const nodeLabelPrefix = 'node.labels.';
const engineLabelPrefix = 'engine.labels.';

export function isLabelKey(key: string): boolean {
  return [nodeLabelPrefix, engineLabelPrefix].some((prefix) =>
    key.toLowerCase().startsWith(prefix),
  );
}

function matches({ key, equal, value }: Constraint, node: Node): boolean {
  const actual = actualValue(key, node);
  if (actual === undefined) return false;
  switch (key.toLowerCase()) {
    case 'node.ip':
      return matchesAddress(actual, value, equal);
    case 'node.platform.arch':
      return (normalizeArchitecture(actual) === normalizeArchitecture(value)) === equal;
    default:
      return sameText(actual, value) === equal;
  }
}

/** What the node has for a key: empty if it is not set, undefined if nodes have no such key. */
export function actualValue(key: string, node: Node): string | undefined {
  const lowerKey = key.toLowerCase();
  if (lowerKey.startsWith(nodeLabelPrefix)) {
    return labelOf(node.spec?.annotations?.labels, key.slice(nodeLabelPrefix.length));
  }
  if (lowerKey.startsWith(engineLabelPrefix)) {
    return labelOf(node.description?.engine?.labels, key.slice(engineLabelPrefix.length));
  }
  switch (lowerKey) {
    case 'node.id':
      return node.id;
    case 'node.hostname':
      return node.description?.hostname ?? '';
    case 'node.ip':
      return node.status?.addr ?? '';
    case 'node.role':
      return node.role === NodeRole.MANAGER ? 'manager' : 'worker';
    case 'node.platform.os':
      return node.description?.platform?.os ?? '';
    case 'node.platform.arch':
      return node.description?.platform?.architecture ?? '';
    default:
      return undefined;
  }
}

function sameText(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

function labelOf(labels: Readonly<Record<string, string>> | undefined, name: string): string {
  return labels !== undefined && Object.hasOwn(labels, name) ? (labels[name] ?? '') : '';
}

/** `value` is an address or a subnet. Any other text matches no node, with either operator. */
function matchesAddress(address: string, value: string, equal: boolean): boolean {
  const subnet = parseSubnet(value);
  return subnet !== undefined && subnet.contains(address) === equal;
}

interface ParsedConstraint {
  readonly text: string;
  /** Undefined if malformed. The API refuses such specs; if one gets here, no node matches. */
  readonly constraint: Constraint | undefined;
}

export function parsedConstraint(text: string): ParsedConstraint {
  return { text, constraint: unlessInvalid(() => parseConstraint(text)) };
}

export function firstUnmet(wanted: readonly ParsedConstraint[], node: Node): string | undefined {
  return wanted.find(
    ({ constraint }) => constraint === undefined || !nodeMatches([constraint], node),
  )?.text;
}

/** The first of these constraints that the node does not meet. */
export function unmetConstraint(texts: readonly string[], node: Node): string | undefined {
  return firstUnmet(texts.map(parsedConstraint), node);
}
