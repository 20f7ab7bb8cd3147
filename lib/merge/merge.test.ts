import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import { sleep } from '../clock.ts';
import { FakeClock, settle } from '../testing/fake-clock.ts';
import { Merge, type MergeControl, type MergeLimits, type MergeSource } from './merge.ts';

interface Item {
  readonly source: number;
  readonly index: number;
  readonly time: string;
}

const limits: MergeLimits = { pastMs: 5_000, liveMs: 100, bytesMax: 1_000, batchBytesMax: 64 };
const traits = { timeOf: ({ time }: Item) => time, bytesOf: () => 8 };
const never = new AbortController().signal;

function timeText(time: number): string {
  return String(time).padStart(6, '0');
}

function item(source: number, index: number, time: number): Item {
  return { source, index, time: timeText(time) };
}

/** The merge reads its sources once more before it continues. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await settle();
}

class Reading {
  readonly clock = new FakeClock();
  readonly merge: Merge<Item>;
  readonly items: Item[] = [];
  readonly stop = new AbortController();
  readonly done: Promise<void>;
  hasEnded = false;

  constructor(sources: readonly MergeSource<Item>[], changed: Partial<MergeLimits> = {}) {
    this.merge = new Merge({ ...limits, ...changed }, traits, { clock: this.clock });
    for (const source of sources) this.merge.add(source);
    this.done = this.#read();
  }

  async #read(): Promise<void> {
    for await (const batch of this.merge.batches(this.stop.signal)) this.items.push(...batch);
    this.hasEnded = true;
  }

  get text(): string {
    return this.items.map(({ source, index }) => `${source}.${index}`).join(' ');
  }

  /** Lets time pass until the merge has ended or nothing is left to happen. */
  async finish(): Promise<void> {
    for (let quiet = 0; !this.hasEnded && quiet < 20; quiet++) {
      const delayMs = this.clock.nextDelayMs;
      if (delayMs !== undefined) quiet = 0;
      await this.clock.advanceAsync(delayMs ?? 0);
    }
  }
}

/** Delivers items, each after a pause. */
function paced(
  items: readonly Item[],
  pauseOf: (index: number) => number,
  clock: () => FakeClock,
): MergeSource<Item> {
  return async function* ({ signal }) {
    for (const [index, next] of items.entries()) {
      const pauseMs = pauseOf(index);
      if (pauseMs > 0) await sleep(clock(), pauseMs, signal);
      yield [next];
    }
  };
}

test('merge: any sources, pauses and limits → complete, ordered per source, ordered by time if all answer in time', async () => {
  const source = fc.record({
    steps: fc.array(fc.nat({ max: 30 }), { maxLength: 30 }),
    pauses: fc.array(fc.constantFrom(0, 0, 0, 1, 700, 4_999), { minLength: 1, maxLength: 5 }),
    isLate: fc.boolean(),
  });
  const sizes = fc.record({
    bytesMax: fc.integer({ min: 8, max: 400 }),
    batchBytesMax: fc.nat(99),
  });
  const property = fc.property(fc.array(source, { maxLength: 6 }), sizes, async (all, size) => {
    let reading: Reading | undefined;
    const lists = all.map(({ steps }, at) => {
      let time = 0;
      return steps.map((step, index) => {
        time += step;
        return item(at, index, time);
      });
    });
    const sources = all.map(({ pauses, isLate }, at) => {
      const pauseOf = (index: number): number =>
        (pauses[index % pauses.length] ?? 0) + (isLate && index === 0 ? 6_000 : 0);
      return paced(lists[at] ?? [], pauseOf, () => (reading as Reading).clock);
    });
    reading = new Reading([], { ...size, batchBytesMax: size.batchBytesMax + 1 });
    for (const open of sources) reading.merge.add(open);
    reading.merge.close();
    await reading.finish();
    assert.ok(reading.hasEnded, 'the merge ends');
    for (const [at, list] of lists.entries()) {
      assert.deepEqual(
        reading.items.filter((found) => found.source === at),
        list,
      );
    }
    if (all.some(({ isLate }) => isLate)) return;
    const times = reading.items.map(({ time }) => time);
    assert.deepEqual(times, [...times].sort());
  });
  await fc.assert(property, { seed: 11, numRuns: runs(150) });
});

test('merge: a source without an answer → the others appear after the wait, it follows late', async () => {
  const silent = async function* ({ signal }: MergeControl<Item>) {
    await sleep(reading.clock, 8_000, signal);
    yield [item(1, 0, 1)];
  };
  const reading: Reading = new Reading([]);
  reading.merge.add(async function* () {
    yield [item(0, 0, 2), item(0, 1, 3)];
  });
  reading.merge.add(silent);
  reading.merge.close();
  await reading.clock.advanceAsync(4_999);
  assert.equal(reading.text, '');
  await reading.clock.advanceAsync(1);
  await turns();
  assert.equal(reading.text, '0.0 0.1');
  await reading.finish();
  assert.equal(reading.text, '0.0 0.1 1.0');
});

test('merge: silent live sources → new items wait only for earlier ones on their way', async () => {
  const controls: MergeControl<Item>[] = [];
  const live: MergeSource<Item> = async function* (control) {
    controls.push(control);
    control.setLive();
    await new Promise((resolve) => control.signal.addEventListener('abort', resolve));
    yield [];
  };
  const reading = new Reading([live, live]);
  await turns();
  controls[0]?.push([item(0, 0, 5)]);
  await reading.clock.advanceAsync(60);
  controls[1]?.push([item(1, 0, 4)]);
  await turns();
  assert.equal(reading.text, '1.0');
  await reading.clock.advanceAsync(40);
  await turns();
  assert.equal(reading.text, '1.0 0.0');
  controls[1]?.push([item(1, 1, 6)]);
  await reading.clock.advanceAsync(99);
  assert.equal(reading.text, '1.0 0.0');
  await reading.clock.advanceAsync(1);
  await turns();
  assert.equal(reading.text, '1.0 0.0 1.1');
  reading.stop.abort();
  await reading.done;
  assert.ok(controls.every(({ signal }) => signal.aborted));
  assert.equal(reading.clock.pendingCount, 0);
});

test('merge: the reader pauses → sources are read only until their space is used', async () => {
  let read = 0;
  const merge = new Merge({ ...limits, bytesMax: 80 }, traits, { clock: new FakeClock() });
  merge.add(async function* () {
    for (; read < 1_000; read++) yield [item(0, read, read)];
  });
  const batches = merge.batches(never);
  await batches.next();
  await turns();
  assert.ok(read < 40, `${read} items were read`);
  await batches.return(undefined);
});

test('merge: a source fails → the merge fails with its error', async () => {
  const reading = new Reading([
    () => {
      throw new Error('broken disk');
    },
  ]);
  await assert.rejects(reading.done, /broken disk/);
});
