import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { AnswerCache } from './answer-cache.ts';
import { cachedAnswersMax, cachedMessageBytesMax } from './limits.ts';
import { makeClient, makeTable } from './testing/tables.ts';

/** The first two characters are the id. */
const message = (text: string): Buffer => Buffer.from(text, 'latin1');

function setUp() {
  const tables = new Map([['net1', makeTable()]]);
  const cache = new AnswerCache({ table: (id) => tables.get(id) });
  const client = makeClient({ networkIds: ['net1', 'net2'] });
  cache.add(client, message('01web'), message('01\xff\x00answer'));
  return { tables, cache, client };
}

describe('AnswerCache', () => {
  test('same query with another id → the answer with that id', () => {
    const { cache, client } = setUp();
    assert.deepEqual(cache.find(client, message('02web')), message('02\xff\x00answer'));
    assert.equal(cache.find(client, message('02Web')), undefined);
    assert.equal(cache.find(client, message('0')), undefined);
  });

  test('another container → no answer', () => {
    const { cache, client } = setUp();
    assert.equal(cache.find({ ...client, taskId: 'other' }, message('02web')), undefined);
  });

  test('a table is replaced, arrives or goes → no answer', () => {
    for (const change of ['replace', 'arrive', 'go']) {
      const { tables, cache, client } = setUp();
      if (change === 'go') tables.clear();
      else tables.set(change === 'replace' ? 'net1' : 'net2', makeTable());
      assert.equal(cache.find(client, message('02web')), undefined, change);
      cache.add(client, message('03db'), message('03new'));
      assert.equal(cache.find(client, message('02web')), undefined, change);
    }
  });

  test('a large message → not remembered', () => {
    const { cache, client } = setUp();
    cache.add(client, message('01db'), Buffer.alloc(cachedMessageBytesMax + 1));
    assert.equal(cache.find(client, message('01db')), undefined);
  });

  test('full → earlier answers are dropped', () => {
    const { cache, client } = setUp();
    for (let at = 1; at <= cachedAnswersMax; at++) {
      cache.add(client, message(`01name${at}`), message('01answer'));
    }
    assert.equal(cache.find(client, message('01web')), undefined);
    assert.notEqual(cache.find(client, message(`01name${cachedAnswersMax}`)), undefined);
  });
});
