import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { frame } from '../http/frames.ts';
import { chunkBytesMax, renderRuns } from './render.ts';

const timeAt = (ns: number): string => `2026-01-01T00:00:00.00000000${ns}Z`;

test('render: runs in any format → each line with its own frame, time and details', async () => {
  const flag = fc.boolean();
  const formats = fc.record({ isFramed: flag, hasTimestamps: flag, hasDetails: flag });
  const texts = fc.array(fc.constantFrom('\n', 'ä b\n', `${'x'.repeat(300)}\n`), { maxLength: 8 });
  const lastTexts = fc.constantFrom('\n', 'no line feed');
  const property = fc.property(formats, texts, lastTexts, async (format, whole, last) => {
    const lines = [...whole, last];
    const expected = lines.map((line, index) => {
      const time = format.hasTimestamps ? `${timeAt(index)} ` : '';
      const payload = Buffer.from(`${time}${format.hasDetails ? 'a=b ' : ''}${line}`);
      return format.isFramed ? frame('stderr', payload) : payload;
    });
    const data = Buffer.from(lines.join(''));
    const run = { stream: 'stderr', time: timeAt(0), data, moreLines: whole.length } as const;
    const rendered = await buffer(renderRuns([run, run], format, () => 'a=b'));
    assert.deepEqual(rendered, Buffer.concat([...expected, ...expected]));
  });
  await fc.assert(property);
});

test('render: large details before many short lines → all lines, in chunks of limited size', async () => {
  const format = { isFramed: false, hasTimestamps: true, hasDetails: true };
  const data = Buffer.from('0\n1\n2\n3\n4\n5\n6\n7\n');
  const run = { stream: 'stdout', time: timeAt(0), data, moreLines: 7 } as const;
  let text = '';
  for await (const chunk of renderRuns([run], format, () => 'x'.repeat(400_000))) {
    assert.ok(chunk.length <= 2 * chunkBytesMax);
    text += Buffer.from(chunk).toString().replace(/x+ /g, '');
  }
  assert.equal(text, Array.from({ length: 8 }, (_, at) => `${timeAt(at)} ${at}\n`).join(''));
});
