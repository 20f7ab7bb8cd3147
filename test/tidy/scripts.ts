/** Each shell script for a node has the tag `sh`, and calls only programs of the table. */
import jsTokens from 'js-tokens';
import { isProgramName } from '#lib/process/programs';
import { programsIn } from './shell.ts';
import type { Finding, Source } from './source.ts';

/** The files that may start a shell without `inShell`. */
const exceptions = new Set([
  'lib/process/script.ts',
  // These scripts run in containers, with the programs of their images.
  'machine/builds/dockerfile/settings.ts',
  'machine/containers/health.ts',
  'manager/data/rebuild/recover.ts',
  'model/backups/shell.ts',
  'model/probes/common.ts',
  'services/daemon/api/convert/run/image-changes.ts',
  'services/dashboard/web/service/terminal-session.ts',
]);

/** A shell with `-c` in a list of arguments. */
const shellArguments = /(?:\b(?:ba)?sh'\)?|[sS]hell),\s*(?:\[|'-[\w-]+',\s*)*'-[a-z]?c'/g;
/** The text of a script's file, or a command line for a shell. */
const shellText = /^#!\/|\b(?:ba)?sh -[a-z]?c /;

interface Literal {
  readonly line: number;
  readonly isTagged: boolean;
  /** A variable of the shell stands for each value of a template. */
  text: string;
}

function unescaped(text: string): string {
  return text.replaceAll(/\\(.)/g, (_, char: string) => (char === 'n' ? '\n' : char));
}

function literalsIn(code: string, jsx: boolean): Literal[] {
  const literals: Literal[] = [];
  const open: Literal[] = [];
  let line = 1;
  let previous = '';
  for (const { type, value } of jsTokens(code, { jsx })) {
    if (type === 'StringLiteral' || type.includes('Template')) {
      const resumed = value.startsWith('}') ? open.pop() : undefined;
      const literal = resumed ?? { line, isTagged: previous === 'sh', text: '' };
      const goesOn = value.endsWith('${');
      literal.text += unescaped(value.slice(1, -1)) + (goesOn ? 'value' : '');
      (goesOn ? open : literals).push(literal);
    }
    line += value.split('\n').length - 1;
    previous = value;
  }
  return literals;
}

export function checkScripts({ path, lines, isTest }: Source): Finding[] {
  if (isTest) return [];
  const code = lines.join('\n');
  // Most files mention no shell, and need not be split into tokens.
  if (!/\b(ba)?sh\b|shell/i.test(code)) return [];
  const literals = literalsIn(code, path.endsWith('.tsx'));
  const unlisted = literals
    .filter(({ isTagged }) => isTagged)
    .flatMap(({ line, text }) => programsIn(text).map((name) => ({ line, name })))
    .filter(({ name }) => !isProgramName(name))
    .map(({ line, name }) => {
      return { path, line, message: `the script calls ${name}: add it to lib/process/programs.ts` };
    });
  if (exceptions.has(path)) return unlisted;
  const unchecked = [
    ...literals.flatMap(({ line, isTagged, text }) =>
      !isTagged && shellText.test(text) ? line : [],
    ),
    ...[...code.matchAll(shellArguments)].map(
      ({ index }) => code.slice(0, index).split('\n').length,
    ),
  ];
  const message = 'the programs of this script are not checked: use lib/process/script.ts';
  return [...unlisted, ...unchecked.map((line) => ({ path, line, message }))];
}
