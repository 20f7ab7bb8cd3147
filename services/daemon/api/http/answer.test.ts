import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { jsonList } from './answer.ts';

it('JSON list: any length → the same text, and a long one lets other work run', async () => {
  for (const length of [0, 1, 25, 26, 100, 333]) {
    const items = Array.from({ length }, (_, at) => at);
    let hasYielded = false;
    setImmediate(() => {
      hasYielded = true;
    });
    const answer = jsonList(items, (at) => [at]);
    assert.ok(answer.kind === 'whole' || (answer.kind === 'stream' && answer.isFile));
    const body = answer.kind === 'whole' ? answer.body : await text(answer.chunks);
    assert.equal(body, `${JSON.stringify(items.map((at) => [at]))}\n`);
    assert.equal(hasYielded, length > 25);
  }
});
