import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DockerfileParser } from 'dockerfile-ast';
import * as fc from 'fast-check';
import { unlimitedBudget } from '#lib/budget';
import { runs } from '#test/support/runs';
import { type Instruction, Splitter } from './split.ts';

function split(text: string): Instruction[] {
  return [...new Splitter(text, unlimitedBudget()).instructions()];
}

describe('Splitter', () => {
  test('any usual file → the same instructions as dockerfile-ast finds', async () => {
    const gap = fc.constantFrom(' ', '  ', '\t', ' \\\n', ' \\  \n  ', ' \\\n# why \\\n\n ');
    const word = fc.constantFrom('a', '"b"', '$c', 'd=e', 'f#', '&&', '["g"]', 'h\\i');
    const words = fc.array(fc.tuple(gap, word), { minLength: 1, maxLength: 4 });
    const start = fc.constantFrom('RUN', '  run', 'COPY --from=a --link', 'ONBUILD RUN', 'USER');
    const instruction = fc.oneof(
      fc.tuple(start, words).map((parts) => parts.flat(2).join('')),
      fc.constantFrom('', '# note', 'RUN <<E\nFROM b\nE', 'COPY <<-"A" <<B /\n\t#\n\tA\nA\nB'),
    );
    const property = fc.property(fc.array(instruction), (lines) => {
      const text = `FROM a\n${lines.join('\n')}\n`;
      const expected = DockerfileParser.parse(text)
        .getInstructions()
        .map((each) => [each.getKeyword(), each.getRange().start.line + 1]);
      const found = split(text).map(({ keyword, line }) => [keyword, line]);
      assert.deepEqual(found, expected);
    });
    await fc.assert(property, { seed: 1, numRuns: runs(1_000) });
  });

  test('flags with quotes, and another escape character → whole flags', () => {
    const [run] = split('# syntax=a\n# escape=`\nRUN --mount=src="a b" `\n --network=none c\\ d');
    assert.deepEqual(run?.flags, ['--mount=src=a b', '--network=none']);
    assert.equal(run?.rest, 'c\\ d');
    assert.equal(run?.title, 'RUN --mount=src="a b" --network=none c\\ d');
  });

  test('line ends of Windows or old Macs, and a byte-order mark → the same instructions', () => {
    const lines = [
      '# escape=`',
      'FROM a',
      'RUN b `',
      '',
      '  # c',
      ' d',
      'COPY <<E /f',
      'g',
      'E',
      'USER h',
    ];
    const titlesOf = (text: string): string[] => split(text).map(({ title }) => title);
    for (const end of ['\n', '\r\n', '\r']) {
      const titles = titlesOf(`\ufeff${lines.join(end)}${end}`);
      assert.deepEqual(titles, ['FROM a', 'RUN b  d', 'COPY <<E /f\ng\nE', 'USER h']);
    }
  });

  test('an escaped escape character at the end → does not continue the line', () => {
    assert.equal(split('ENV a=b\\\\\nUSER c').length, 2);
  });
});
