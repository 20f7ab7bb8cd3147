/** Quotes text for bash, zsh and fish. */

export function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes only if that is needed, for commands that people read. */
export function shellWord(text: string): string {
  return /^[\w./-]+$/.test(text) ? text : quote(text);
}
