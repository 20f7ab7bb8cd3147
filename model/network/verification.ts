/** The findings of `network verify`: a text with one line for each difference. */

/** Marks a difference that the node has repaired. */
const repairedPrefix = 'repaired: ';

export function asRepaired(difference: string): string {
  return `${repairedPrefix}${difference}`;
}

export interface Differences {
  readonly remaining: readonly string[];
  readonly repaired: readonly string[];
}

export function parseDifferences(text: string): Differences {
  const lines = text.split('\n').filter((line) => line !== '');
  const isRepaired = (line: string): boolean => line.startsWith(repairedPrefix);
  return {
    remaining: lines.filter((line) => !isRepaired(line)),
    repaired: lines.filter(isRepaired).map((line) => line.slice(repairedPrefix.length)),
  };
}

/** What remains comes first, so that a text that is cut short does not look repaired. */
export function renderDifferences({ remaining, repaired }: Differences): string {
  return [...new Set([...remaining, ...repaired.map(asRepaired)])].join('\n');
}
