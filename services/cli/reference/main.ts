/**
 * `shoald --help | main.ts DIR`: writes the man pages and completion scripts for packages, with the
 * layout of /usr/share.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { makeProgram } from '../program.ts';
import { bashCompletion } from './bash.ts';
import { describeCommand } from './describe.ts';
import { fishCompletion } from './fish.ts';
import { commandPages, daemonPage } from './man.ts';
import { zshCompletion } from './zsh.ts';

const packageJson = join(import.meta.dirname, '../../../package.json');
const { version } = JSON.parse(await readFile(packageJson, 'utf8')) as { version: string };
const program = describeCommand((await makeProgram({ version })).command);
const pages = [
  ...commandPages(program, version),
  daemonPage(await readText(process.stdin), version),
];
const files = new Map([
  ...pages.map(({ file, text }) => [`man/man${file.at(-1)}/${file}`, text] as const),
  ['bash-completion/completions/shoal', bashCompletion(program)],
  ['zsh/vendor-completions/_shoal', zshCompletion(program)],
  ['fish/vendor_completions.d/shoal.fish', fishCompletion(program)],
]);
const [directory] = process.argv.slice(2);
if (directory === undefined) throw new Error('usage: main.ts DIR');
for (const [name, text] of files) {
  const path = join(directory, name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}
