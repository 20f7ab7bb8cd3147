/** The modes of `--chmod`: an octal number, or changes such as `u=rwX,go-w`. */
import { refusal } from '../errors.ts';

interface Change {
  /** The bits of `u`, `g` and `o` that the change is about. */
  readonly who: number;
  readonly operator: string;
  readonly letters: string;
}

export type ModeChange = number | readonly Change[];

const allBits = 0o7777;
const whoBits: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: allBits };
const letterBits: Readonly<Record<string, number>> = {
  ...{ r: 0o444, w: 0o222, x: 0o111 },
  ...{ s: 0o6000, t: 0o1000 },
};
const shifts: Readonly<Record<string, number>> = { u: 6, g: 3, o: 0 };

/** Errors: invalid_argument. */
export function parseMode(text: string): ModeChange {
  if (/^0*[0-7]{1,4}$/.test(text)) return Number.parseInt(text, 8);
  return text.split(',').flatMap((clause) => {
    const [, names, actions = ''] = /^([ugoa]*)([-+=][-+=rwxXstugo]*)$/.exec(clause) ?? [];
    if (names === undefined) {
      throw refusal(`--chmod=${text}: want an octal number up to 7777, or changes like u=rwX,go-w`);
    }
    const who = [...(names || 'a')].reduce((bits, name) => bits | (whoBits[name] ?? 0), 0);
    return [...actions.matchAll(/([-+=])(\w*)/g)].map(([, operator = '', letters = '']) => ({
      ...{ who, operator, letters },
    }));
  });
}

/** Returns the new permission bits of a file. */
export function applyMode(change: ModeChange, before: number, isDirectory: boolean): number {
  if (typeof change === 'number') return change;
  const isSearchable = isDirectory || (before & 0o111) !== 0;
  return change.reduce((mode, { who, operator, letters }) => {
    let bits = 0;
    for (const letter of letters) {
      const shift = shifts[letter];
      if (shift !== undefined) bits |= ((mode >> shift) & 7) * 0o111;
      else if (letter === 'X') bits |= isSearchable ? 0o111 : 0;
      else bits |= letterBits[letter] ?? 0;
    }
    if (operator === '-') return mode & ~(bits & who);
    return (operator === '=' ? mode & ~who : mode) | (bits & who);
  }, before & allBits);
}
