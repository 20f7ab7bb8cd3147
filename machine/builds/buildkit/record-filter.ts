/** The filters of `docker buildx du` and `prune`, which arrive in containerd's syntax. */
import { Budget } from '#lib/budget';
import { ShoalError } from '#lib/errors';
import { linearPattern, patternLimits } from '#lib/text/linear-pattern';
import { printable } from '#lib/text/printable';
import type { UsageRecord } from '#proto/gen/buildkit/control';

type Test = (record: UsageRecord) => boolean;

const fields: ReadonlyMap<string, (record: UsageRecord) => string | boolean> = new Map<
  string,
  (record: UsageRecord) => string | boolean
>([
  ['id', ({ id }) => id],
  ['type', ({ type }) => type],
  ['description', ({ description }) => description],
  ['inuse', ({ inUse }) => inUse],
  ['mutable', ({ mutable }) => mutable],
  ['immutable', ({ mutable }) => !mutable],
  ['shared', ({ shared }) => shared],
  ['private', ({ shared }) => !shared],
  // The client adds the `pruneFilters` of its configuration. No record has a label.
  ['label', () => ''],
]);

function testOf(selector: string, budget: Budget): Test {
  const [, name = '', operator, text = ''] = /^(\w+)(?:(==|!=|~=)(.*))?$/s.exec(selector) ?? [];
  const field = fields.get(name);
  if (field === undefined) {
    const names = ['until', ...fields.keys()].join(', ');
    const message = `invalid filter "${printable(selector, 100)}": want one of ${names}`;
    throw new ShoalError('invalid_argument', message);
  }
  const value = text.replace(/^"(.*)"$/s, '$1');
  if (operator === undefined) return (record) => Boolean(field(record));
  if (operator === '~=') {
    const matches = linearPattern(value, `filter ${name}`, budget);
    return (record) => matches(String(field(record)));
  }
  return (record) => {
    const actual = field(record);
    const isEqual = actual === true && value === '' ? true : String(actual) === value;
    return isEqual === (operator === '==');
  };
}

/** A record must pass all comma-separated parts of one of the filters. Errors: invalid_argument. */
export function recordFilter(filters: readonly string[]): Test {
  const budget = new Budget(patternLimits);
  const alternatives = filters.map((filter) =>
    (filter.match(/(?:"[^"]*"|[^,])+/g) ?? []).map((selector) => testOf(selector, budget)),
  );
  return (record) =>
    alternatives.length === 0 || alternatives.some((all) => all.every((test) => test(record)));
}
