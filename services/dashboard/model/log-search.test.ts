import assert from 'node:assert/strict';
import { test } from 'node:test';
import { frame } from '#services/daemon/api/http/frames';
import { excerptOf, piecesOf } from './excerpt.ts';
import { type LogLine, LogParser } from './log-parser.ts';
import {
  addressOf,
  aroundLines,
  earlierSearch,
  foundLinesMax,
  nothingFound,
  type Search,
  searchOf,
  shownLines,
  stepsOf,
  withLines,
} from './log-search.ts';
import { matches } from './text.ts';

const dayMs = 86_400_000;
const unset = { untilMs: undefined, skip: undefined, at: undefined };
const search: Search = { text: 'a+b&#c?/%', period: '3d', ...unset };

function line(timeMs: number, text = '', details = 'task.id=t1'): LogLine {
  const named = details.replaceAll(/(^|,)/g, '$1com.docker.swarm.');
  const bytes = Buffer.from(`${new Date(timeMs).toISOString()} ${named} ${text}\n`);
  const [parsed] = new LogParser(true).push(frame('stderr', bytes));
  assert.ok(parsed);
  return parsed;
}

const queriesOf = (of: Search): Record<string, string>[] =>
  stepsOf(of, 10 * dayMs).map(({ query }) => Object.fromEntries(new URLSearchParams(query)));

test('log search: any text → survives its address; a broken address → a usual search', () => {
  for (const one of [search, { ...search, text: '', untilMs: 5, skip: 2, at: line(7).time }]) {
    const [, query] = addressOf('#/stacks/shop/logs', one).split('?');
    assert.deepEqual(searchOf(new URLSearchParams(query)), one);
  }
  assert.equal(searchOf(new URLSearchParams('')), undefined);
  const broken = searchOf(new URLSearchParams('q=x&last=constructor&at=1e99&until=-1'));
  assert.deepEqual(broken, { ...search, text: 'x', period: '1d' });
});

test('log search: a text and a period → asks the nodes, also for earlier tasks', () => {
  assert.deepEqual(queriesOf(search), [
    {
      earlier: '1',
      archived: 'lost',
      since: new Date(7 * dayMs).toISOString(),
      tail: String(foundLinesMax + 1),
      grep: search.text,
      'ignore-case': '1',
    },
  ]);
});

test('log search: pasted white space, and words that are apart → the lines that Live shows', () => {
  const lines = ['GET /a id-42 (500)', '(500) ID-42', 'id-42', 'other (500)'];
  for (const text of [' id-42\t', 'id-42  (500)', '\u00a0(500)\tget ']) {
    const [{ grep = '', regexp } = {}] = queriesOf({ ...search, text });
    const pattern = new RegExp(regexp ? grep : RegExp.escape(grep), 'i');
    const found = lines.filter((one) => pattern.test(one));
    assert.deepEqual(
      found,
      lines.filter((one) => matches(text, one)),
    );
    assert.ok(found.length > 0, text);
  }
});

test('log search: long lines fill the tail of a task → there are more', () => {
  assert.equal(withLines(nothingFound, [{ ...line(1), pieces: 4 }], 3).hasMore, true);
});

test('excerpt: a match anywhere in a long line → it stays in sight', () => {
  for (let at = 0; at <= 3_000; at += 37) {
    const text = `${'x'.repeat(at)}Id-42${'y'.repeat(3_000 - at)}"error":"boom"${'z'.repeat(at)}`;
    const shown = excerptOf(text, ['"error":', 'id-42', 'absent'], 300);
    assert.match(shown, /Id-42.*"error":"boom"/);
    assert.ok(shown.length < 320);
  }
  assert.equal(excerptOf('start and its end', [], 10), 'start … s end');
});

test('log search: a slow node, and too many lines → the newest of all', () => {
  const first = withLines(nothingFound, [line(30), line(40)], 3);
  assert.equal(withLines(first, [line(10)], 3).hasMore, false);
  const found = withLines(withLines(first, [line(10), line(35)], 3), [], 3);
  assert.deepEqual([found.lines.map(({ timeMs }) => timeMs), found.hasMore], [[30, 35, 40], true]);
});

test('log search: pages that end within a millisecond → each line once', () => {
  const all = Array.from({ length: 900 }, (_, at) =>
    line(at < 50 || at > 750 ? at + 1 : 60, `${at}`),
  );
  const seen: LogLine[] = [];
  for (let next: Search | undefined = search, pages = 0; next && pages < 9; pages++) {
    const { until, tail } = queriesOf(next)[0] ?? {};
    const answer = all.filter(({ time }) => time <= (until ?? time)).slice(-Number(tail));
    const found = withLines(nothingFound, answer, stepsOf(next, 0)[0]?.keptMax ?? 0);
    seen.unshift(...shownLines(next, found));
    next = found.hasMore ? earlierSearch(next, found) : undefined;
  }
  assert.deepEqual(seen, all);
});

test('log search: notes → apart from the lines, once each, and never pushed out', () => {
  const note = line(1, 'w1 is down', 'node.id=,task.id=,note=1');
  const quoting = line(2, 'com.docker.swarm.note=1');
  const { lines, notes } = withLines(nothingFound, [note, note, quoting], 1);
  assert.deepEqual([lines, notes], [[quoting], ['w1 is down']]);
});

test('log search: a task that the swarm no longer lists → named by its details', () => {
  const sourceOf = (slot: number): string =>
    line(1, '', `task.id=t1,node.name=w%2C1,service.name=shop_web,task.slot=${slot}`).source;
  assert.deepEqual([sourceOf(2), sourceOf(0)], ['shop_web.2', 'shop_web.w,1']);
});

test('log search: marks → plain text in any case, of a bounded number, and nothing is lost', () => {
  assert.deepEqual(piecesOf('İ (A+b) aab (a+B)', ['(a+b)']), ['İ ', '(A+b)', ' aab ', '(a+B)', '']);
  const pieces = piecesOf('x-'.repeat(2_000), ['x']);
  assert.ok(pieces.length < 50 && pieces.every((piece, at) => (piece === 'x') === (at % 2 === 1)));
  assert.equal(pieces.join(''), 'x-'.repeat(2_000));
});

test('log search: a match among many lines of its millisecond → is read, and is in the middle', () => {
  const burst = (timeMs: number): LogLine[] =>
    Array.from({ length: 400 }, (_, at) => {
      const one = line(timeMs);
      return { ...one, time: one.time.replace('Z', `${100_000 + at}Z`) };
    });
  const all = [...burst(dayMs), ...burst(dayMs + 1)];
  const context = { ...search, at: all[390]?.time };
  const [before, after] = queriesOf(context);
  assert.equal(Date.parse(before?.until ?? '') + 1, Date.parse(after?.since ?? ''));
  assert.deepEqual([before?.grep, after?.grep], [undefined, undefined]);
  const isEnough = (lines: LogLine[]): boolean | undefined =>
    stepsOf(context, 0)[1]?.isEnough?.({ ...nothingFound, lines });
  assert.deepEqual([isEnough(burst(dayMs)), isEnough(all)], [false, true]);
  const shown = shownLines(context, { ...nothingFound, lines: all });
  assert.deepEqual([shown.length, shown[aroundLines]], [2 * aroundLines + 1, all[390]]);
});
