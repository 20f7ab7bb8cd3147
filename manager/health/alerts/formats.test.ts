import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { HookRequest } from '#lib/alerts/network';
import { timestampOfMs } from '#model/base/time';
import { AlertMessage, Problem, ProblemSeverity } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import type { HookFormat } from './address.ts';
import { mailOf, requestOf } from './formats.ts';

const sender = { swarmId: 'abc', manager: 'm1' };
const { WARNING, CRITICAL } = ProblemSeverity;

function request(format: HookFormat, message: AlertMessage): HookRequest & { body: string } {
  return {
    body: '',
    ...requestOf({ format, url: 'https://a.test/t', headers: {} }, message, sender),
  };
}

function service(objectName: string, cause: string, rootId = ''): Problem {
  const object = { objectType: 'service', objectName, since: timestampOfMs(0) };
  return Problem.create({ ...object, id: objectName, cause, rootId, severity: CRITICAL });
}

test('formats: a lost node with services, and an end → grouped text, and the same as JSON', () => {
  const node = Problem.create({
    ...{ id: 'n', objectType: 'node', objectName: 'w2', severity: WARNING, cause: 'is down' },
    ...{ remedy: 'There, run', command: 'shoal doctor' },
  });
  const route = { ...service('e', 'fails', 'n'), objectType: 'route', kind: 'route-errors' };
  const begun = [node, ...[...'abcd'].map((name) => service(name, 'waits', 'n')), route];
  const [ended, createdAt] = [[service('f', 'crashes')], timestampOfMs(300_000)];
  const message = AlertMessage.create({ id: 'id', createdAt, begun, ended, open: 6 });
  const { body, headers } = request('ntfy', message);
  assert.deepEqual(body.split('\n'), [
    'CRITICAL: node w2 is down',
    '  There, run: shoal doctor',
    '  ↳ service a: waits',
    '  ↳ route e: fails',
    '  ↳ service b: waits',
    '  ↳ and 2 more: service c, service d',
    'ENDED after 5 minutes: service f: crashes',
    'Swarm abc, led by m1, has 6 problems.',
  ]);
  assert.equal(headers['x-title'], 'CRITICAL: node w2 is down');
  assert.equal(headers['x-priority'], 'high');
  const { ID, Text, Begun, Ended } = JSON.parse(request('json', message).body);
  assert.deepEqual([ID, Text, Begun[5].RootID, Ended[0].Cause], ['id', body, 'n', 'crashes']);
});

const pieces = [
  ...[
    '<!channel>',
    '<@U1>',
    '@everyone',
    '[a](https://b.test)',
    '```',
    '**',
    '||',
    '\\',
    '&',
    ':x:',
  ],
  ...['\r\nBcc: a@b.test', '\n# big', '=?utf-8?q?x?=', '\u202e', '\0', 'é', ' '],
  ...['😀'.repeat(300), '&'.repeat(999), '漢'.repeat(999)],
];
const text = fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((list) => list.join(''));

function decodedHeader(value: string): string {
  assert.match(value, /^[ -~]+$/);
  return value.replace(/=\?UTF-8\?B\?([^?]*)\?= ?/g, (_, word) => `${Buffer.from(word, 'base64')}`);
}

test("formats: any text in any number of problems → stays text, within each receiver's limit", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, text), { minLength: 1, maxLength: 20 }), (texts) => {
      const begun = texts.map(([name, cause], at) => ({ ...service(name, cause), id: `${at}` }));
      const message = AlertMessage.create({ id: 'id', begun });
      const plain = JSON.parse(request('json', message).body);
      assert.doesNotMatch(plain.Text, /[\r\0\u202e]|\p{Cs}|^(?!CRITICAL: |Swarm )/mu);

      const slack = JSON.parse(request('slack', message).body);
      const { type, text } = slack.blocks[0].text;
      assert.ok(type === 'plain_text' && slack.mrkdwn === false && text.length <= 3_000);
      assert.doesNotMatch(slack.text + text, /[<>]|&(?!amp;|lt;|gt;)|\p{Cs}/u);

      const { content, allowed_mentions } = JSON.parse(request('discord', message).body);
      assert.deepEqual(allowed_mentions, { parse: [] });
      assert.ok(content.length <= 2_000 && content.startsWith('CRITICAL: service'));
      assert.doesNotMatch(content.replace(/\\[^\w\s]|\\_/g, ''), /[\\*_~`|<[@#]|:\S|\p{Cs}/u);

      const { headers, body } = request('ntfy', message);
      assert.ok(Buffer.byteLength(body) < 4_096);
      assert.equal(decodedHeader(headers['x-title'] ?? ''), plain.Title);
      assert.equal(decodedHeader(mailOf(message, sender).subject), `[Shoal] ${plain.Title}`);
    }),
    { seed: 1, numRuns: runs(300) },
  );
});

test('formats: a request to Discord, in any format → the user agent that it asks for', () => {
  const message = AlertMessage.create({ isTest: true });
  const agentOf = (format: HookFormat, url: string): string =>
    requestOf({ format, url, headers: {} }, message, sender).headers['user-agent'] ?? '';
  assert.match(agentOf('discord', 'https://a.test/t'), /^DiscordBot \(.+, .+\)$/);
  assert.match(agentOf('slack', 'https://discord.com/api/webhooks/1/x/slack'), /^DiscordBot /);
  assert.equal(agentOf('slack', 'https://a.test/t'), '');
});
