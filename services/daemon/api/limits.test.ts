import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { jsonList } from './http/answer.ts';
import { errorCharsMax } from './limits.ts';
import { Harness } from './testing/harness.ts';

const listOf = <T>(length: number, item: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => item(index));
const filters = (value: object): string => `filters=${encodeURIComponent(JSON.stringify(value))}`;
const service = (container: object, task: object = {}): object => ({
  Name: 'web',
  TaskTemplate: { ContainerSpec: { Image: 'web', ...container }, ...task },
});

describe('requests over a limit', () => {
  let api: Harness;
  before(async () => {
    api = await Harness.start();
  });
  after(() => api.stop());

  const create = '/services/create';
  const cases: readonly (readonly [message: RegExp, path: string, body?: object])[] = [
    [
      /expand to more than 2000 bytes/,
      `/containers/json?${filters({ name: ['a{1000}'.repeat(999)] })}`,
    ],
    [
      /the patterns of one request/,
      `/images/json?${filters({ reference: listOf(999, (n) => `${n}*`) })}`,
    ],
    [/'label' has 1001 values/, `/services?${filters({ label: listOf(1_001, String) })}`],
    [/more than 5000 parameters/, `/services?${'a&'.repeat(100_000)}`],
    [/the path has \d+ characters/, `/services/${'a'.repeat(100_000)}`],
    [/2500 entries in one list/, create, service({ Mounts: listOf(100_000, () => ({})) })],
    [/Secrets: there are 501 entries/, create, service({ Secrets: listOf(501, () => ({})) })],
    [/Networks: there are 101 entries/, create, service({}, { Networks: listOf(101, () => ({})) })],
    [/the spec has \d+ bytes/, create, service({ Hosts: [' a'.repeat(1_000_000)] })],
    [/more than 4096 bytes \(.*Dir\)/, create, service({ Dir: '/a'.repeat(3_000) })],
    [/^invalid host entry 'x+…x+', expected/, create, service({ Hosts: ['x'.repeat(100_000)] })],
    [
      /User has a text of 5000 bytes/,
      '/containers/a/exec',
      { Cmd: ['a'], User: 'a'.repeat(5_000) },
    ],
  ];
  for (const [message, path, body] of cases) {
    it(`${message.source} → a short refusal`, async () => {
      const { status, text } = await api.call(body ? 'POST' : 'GET', path, { body });
      assert.ok(status === 400 || status === 414, `${status} ${text}`);
      assert.match(JSON.parse(text).message, message);
      assert.ok(text.length < errorCharsMax + 100);
    });
  }
});

it('jsonList: few large items → one chunk each, and the whole list', async () => {
  const items = listOf(3, (index) => `${index}`.repeat(1_000_000));
  const answer = jsonList(items, (item) => item);
  assert.ok(answer.kind === 'stream');
  const chunks: unknown[] = [];
  for await (const chunk of answer.chunks) chunks.push(chunk);
  assert.equal(chunks.length, 3);
  assert.deepEqual(JSON.parse(chunks.join('')), items);
});
