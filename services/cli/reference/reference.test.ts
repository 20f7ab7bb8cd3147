import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { makeProgram } from '../program.ts';
import { shoal } from '../testing/shoal.ts';
import { bashCompletion } from './bash.ts';
import { allEntries, describeCommand } from './describe.ts';
import { commandPages } from './man.ts';

const program = describeCommand((await makeProgram({ version: '1.2.3' })).command);

/** What bash offers at the end of the line; `shoal` itself answers with made-up names. */
function complete(...lines: readonly string[]): string[] {
  const tries = lines.map((line) => `try ${line}`).join('\n');
  const script = `${bashCompletion(program)}
shoal() { if [ "$1" = --context ]; then echo "of-$2"; else printf '%s\\n' web db; fi; }
compopt() { COMPREPLY=(FILES); }
try() {
  COMP_WORDS=(shoal "$@") COMP_CWORD=$# COMPREPLY=()
  _shoal
  echo "\${COMPREPLY[*]}"
}
${tries}`;
  const output = execFileSync('bash', ['--norc', '-s'], { input: script, encoding: 'utf8' });
  return output.trimEnd().split('\n');
}

describe('completion', () => {
  test('bash: commands, options, choices, names and files → as the place needs', () => {
    assert.deepEqual(
      complete(
        'serv',
        'service crea',
        'service create --replicas-',
        'node update --availability dr',
        'node update --availability = a',
        "service rm ''",
        "--host unix:///x service ps ''",
        "service create --env-file ''",
        "secret create name ''",
      ),
      [
        'service',
        'create',
        '--replicas-max-per-node --replicas-min --replicas-max',
        'drain',
        'active',
        'web db',
        'web db',
      ].concat(['FILES', 'FILES']),
    );
  });
  test('bash: a context → its names are offered, and it is asked for other names', () => {
    assert.deepEqual(
      complete("-c ''", "context use ''", "-c prod service rm ''", "--context = node stack rm ''"),
      ['web db', 'web db', 'of-prod', 'of-node'],
    );
  });
  for (const shell of ['bash', 'zsh', 'fish']) {
    test(`${shell}: script → has every command and option`, async () => {
      const { out, code } = await shoal(['completion', shell]);
      assert.equal(code, 0);
      const entries = allEntries(program);
      assert.deepEqual(
        entries.filter(({ path }) => !out.includes(`'${path}'`)),
        [],
      );
      const longNames = entries.flatMap(({ options }) =>
        options.map(({ names }) => names[0] ?? ''),
      );
      assert.deepEqual(
        longNames.filter((name) => !out.includes(name.slice(2))),
        [],
      );
    });
  }
  test('unknown shell → refused, with the possible ones', async () => {
    const { err, code } = await shoal(['completion', 'tcsh']);
    assert.equal(code, 1);
    assert.match(err, /bash, zsh, fish/);
  });
});

describe('man pages', () => {
  const pages = commandPages(program, '1.2.3');
  test('pages: every command → one page with its options', () => {
    assert.equal(pages.length, allEntries(program).length);
    const page = pages.find(({ file }) => file === 'shoal-service-create.1');
    assert.match(page?.text ?? '', /^\.TH "SHOAL\\-SERVICE\\-CREATE" 1 "" "Shoal 1\.2\.3"/);
    assert.match(page?.text ?? '', /\\fB\\-\\-replicas\\fR \\fIuint\\fR\nHow many tasks to run/);
  });
  test('text: a line that begins with a dot or quote → no command for roff', () => {
    const commands = /^\.(TH|SH|TP|BR|nf|fi|I)\b/;
    const lines = pages.flatMap(({ text }) => text.split('\n'));
    assert.deepEqual(
      lines.filter((line) => /^[.']/.test(line) && !commands.test(line)),
      [],
    );
  });
});
