import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allEntries } from '#services/cli/reference/describe';
import { commandBlocks, program } from './commands.ts';
import { plain } from './markdown.ts';

const page = commandBlocks().join('\n');
const sections = new Map(
  page.split(/^#+ /m).map((text) => [text.split('\n', 1)[0]?.replaceAll(' ', '-'), text]),
);

/** The section to which the first link with this command as its text leads. */
function sectionOf(path: string, from = page): string {
  const anchor = new RegExp(`\\[\`${path}\`\\]\\(#([\\w-]+)\\)`).exec(from)?.[1];
  return sections.get(anchor) ?? assert.fail(`no link leads to ${path}`);
}

test('commands: each option of each command → its description is at most one link away', () => {
  for (const { path, options } of allEntries(program).slice(1)) {
    if (path.endsWith(' help')) continue;
    for (const { names, fullDescription } of options) {
      if (names.includes('--help')) continue;
      const rowIn = (section: string): string =>
        section.split('\n').find((line) => line.split(' | ')[0]?.includes(`\`${names[0]}\``)) ?? '';
      const row = rowIn(sectionOf(path));
      const other = /As in \[`(.+)`\]/.exec(row)?.[1];
      const described = other === undefined ? row : rowIn(sectionOf(other, row));
      const meaning = plain(fullDescription).replaceAll('|', '\\|');
      assert.ok(described.endsWith(`| ${meaning} |`), `${path} ${names[0]}: ${described}`);
    }
  }
});

test('commands: a shortcut → a link to its command, and no section', () => {
  assert.match(sectionOf('shoal run'), /^shoal container run\n/);
  assert.doesNotMatch(page, /^#+ shoal run$/m);
});

test('commands: an option that commands share → described once', () => {
  const rows = page.split('\n').filter((line) => /^\| `-/.test(line) && !line.includes('As in ['));
  assert.equal(new Set(rows).size, rows.length);
});
