/** Measures, shortens, wraps and colours text for a terminal. Pure. */
import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';

const codes = { good: 32, bad: 31, doubtful: 33, accent: 36, faint: 2, strong: 1 } as const;

/** Stands for a space at which no line may break. It is a character for private use. */
const tie = '\ue000';

export type Tone = keyof typeof codes;
export type Paint = (tone: Tone | undefined, text: string) => string;

export const withColour: Paint = (tone, text) =>
  tone === undefined || text === '' ? text : `\u001b[${codes[tone]}m${text}\u001b[0m`;
export const withoutColour: Paint = (_tone, text) => text;

/** The number of columns that the text takes. Colours take none, and wide characters two. */
export function widthOf(text: string): number {
  // For a character beyond ASCII, the library first compiles a large pattern of emoji.
  return stringWidth(text.replace(/[…→]/g, '.'));
}

export function widest(texts: readonly string[]): number {
  return texts.reduce((width, text) => Math.max(width, widthOf(text)), 0);
}

export function padded(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - widthOf(text)));
}

function leading(characters: readonly string[], width: number): string[] {
  let left = width;
  const end = characters.findIndex((character) => {
    left -= widthOf(character);
    return left < 0;
  });
  return characters.slice(0, end === -1 ? undefined : end);
}

/**
 * Replaces the middle of a text that is too wide by an ellipsis. The end stays, because it has the
 * tag of an image or the amount of a step.
 */
export function shortened(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  if (width < 1) return '';
  const characters = Array.from(new Intl.Segmenter().segment(text), ({ segment }) => segment);
  const start = leading(characters, Math.floor((width - 1) / 2)).join('');
  const end = leading(characters.toReversed(), width - 1 - widthOf(start));
  return `${start}…${end.reverse().join('')}`;
}

/** Breaks at spaces, and inside words that are wider than a line. Returns at least one line. */
export function wrapped(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text];
  return wrapAnsi(text, Math.max(2, width), { hard: true }).split('\n');
}

/**
 * Breaks a line of a message at spaces, and indents the rest. What the user may copy stays on one
 * line: a word, a command in quotes, and a line that is indented as a command or a table is.
 */
export function paragraph(line: string, width: number): string {
  if (widthOf(line) <= width || /\t| {4}/.test(line)) return line;
  const tied = line.replace(/"(shoal|docker|sudo) [^"]*"/g, (command) =>
    command.replaceAll(' ', tie),
  );
  const [margin = ''] = /^ */.exec(line) ?? [];
  const lines = wrapAnsi(tied, Math.max(1, width - (margin.length || 2))).replaceAll(tie, ' ');
  return margin + lines.replaceAll('\n', `\n${margin || '  '}`);
}
