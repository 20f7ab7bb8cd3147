/** The tables of the kinds of problems and of advice. */
import { adviceKinds, problemKinds } from '#model/problems/kinds';
import { code, table } from './markdown.ts';

function tableOf(title: string, kinds: Readonly<Record<string, string>>): string {
  const rows = Object.entries(kinds).map(([kind, meaning]) => [code(kind), meaning]);
  return table([title, 'meaning'], rows);
}

export function problemBlocks(): string[] {
  return [tableOf('problem', problemKinds), tableOf('advice', adviceKinds)];
}
