import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { frame } from '../http/frames.ts';
import { renderRuns } from './render.ts';

const timeAt = (ns: number): string => `2026-01-01T00:00:00.00000000${ns}Z`;

test('render: runs in any format → each line with its own frame, time and details', () => {
  const flag = fc.boolean();
  const formats = fc.record({ isFramed: flag, hasTimestamps: flag, hasDetails: flag });
  const texts = fc.array(fc.constantFrom('\n', 'ä b\n', `${'x'.repeat(300)}\n`), { maxLength: 8 });
  const lastTexts = fc.constantFrom('\n', 'no line feed');
  const property = fc.property(formats, texts, lastTexts, (format, whole, last) => {
    const lines = [...whole, last];
    const expected = lines.map((line, index) => {
      const time = format.hasTimestamps ? `${timeAt(index)} ` : '';
      const payload = Buffer.from(`${time}${format.hasDetails ? 'a=b ' : ''}${line}`);
      return format.isFramed ? frame('stderr', payload) : payload;
    });
    const data = Buffer.from(lines.join(''));
    const run = { stream: 'stderr', time: timeAt(0), data, moreLines: whole.length } as const;
    const rendered = renderRuns([run, run], format, () => 'a=b');
    assert.deepEqual(rendered, Buffer.concat([...expected, ...expected]));
  });
  fc.assert(property);
});
