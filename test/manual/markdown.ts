/** Writes the elements of Markdown that the generated pages use. Each function returns one block. */

/** Keeps the punctuation of a help text from being read as markup. */
export function plain(text: string): string {
  return text.replace(/[\\`*_<[$]/g, '\\$&').replace(/\s*\n\s*/g, ' ');
}

export function code(...words: readonly string[]): string {
  return words.map((word) => `\`${word}\``).join(', ');
}

export function codeBlock(lines: readonly string[]): string {
  return ['```', ...lines, '```'].join('\n');
}

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line)].join('\n');
}
