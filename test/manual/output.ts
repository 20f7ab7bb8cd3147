/** Compares the output that a guide shows with the output of a run. */

/** Each of these matches any other text of its own form. */
const times = [
  /\d{4}-\d\d-\d\dT[\d:.]+Z/,
  /\b(?:\d+|[Aa]bout an?|[Ll]ess than a) (?:second|minute|hour|day|month|year)s?\b/,
  /\((?:[\d.]+(?:ms|m|s) ?)+\)/,
];
/** An id matches any id of its length. The guide's own needs a digit, to differ from a word. */
const id = /\b(?=[a-z]*\d)[a-z\d]{8,}\b/;
/** A service, task or volume, such as `shop_web` or `hello.1`. The scheduler chooses its node. */
const placed = /[a-z]_[a-z]|[a-z]\.\d/;
const tokens = new RegExp([...times, id, / ?… ?|\w+|./].map(({ source }) => source).join('|'), 'g');

function linesOf(text: string): string[] {
  const lines = text.split('\n').map((line) => line.trim().replace(/\s+/g, ' '));
  return lines.filter((line) => line !== '');
}

function patternOf(line: string, nodes: readonly string[]): string {
  if (line === '…') return '(?:.*\n)*';
  const pattern = line.replace(tokens, (token) => {
    if (token.includes('…')) return '.*';
    if (id.test(token) && /^\w+$/.test(token)) return `[a-z\\d]{${token.length}}`;
    if (nodes.includes(token) && placed.test(line)) return `(?:${nodes.join('|')})`;
    return times.find((time) => time.test(token))?.source ?? token.replace(/\W/g, '\\$&');
  });
  return `${pattern}\n`;
}

/**
 * Whether a run has printed all shown lines in their order, and no others except at a `…`. Ids,
 * times and spacing may differ, and a task may run on another of the nodes that take tasks.
 */
export function isShownOutput(shown: string, printed: string, nodes: readonly string[]): boolean {
  const pattern = linesOf(shown).map((line) => patternOf(line, nodes));
  return new RegExp(`^${pattern.join('')}$`).test([...linesOf(printed), ''].join('\n'));
}
