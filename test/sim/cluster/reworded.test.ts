/**
 * Runs seeds twice: as the code is, and with each letter in the errors and messages of tasks and
 * updates replaced by the next one. The nodes must send messages of the same lengths at the same
 * times, which they would not after a single different decision.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { Edit } from '../../support/bundle-tests.ts';
import { slowTest } from '../../support/slow-test.ts';
import { type Answer, bundleSimulator, Simulator } from '../simulator.ts';

const seedsMax = 100;

/** The source of a call that moves the small letters of a text along the alphabet. */
function shift(by: number): string {
  return `.replace(/[a-z]/g, (c) => String.fromCharCode(97 + (c.charCodeAt(0) - 97 + ${by}) % 26))`;
}

function edit(path: string, search: string | RegExp, replacement: string): Edit {
  const apply = (source: string): string => {
    const edited = source.replace(search, replacement);
    assert.ok(edited !== source, `${path} lacks ${search}`);
    return edited;
  };
  return { path, apply };
}

const lengthsOnly = edit('test/sim/world/trace.ts', 'crc32(text,', 'crc32(String(text.length),');

const rewording = [
  edit('model/reasons/sentences.ts', /sentences\[reason.code\][^;]*/, `($&)${shift(1)}`),
  edit('model/reasons/sentences.ts', ".join('; ')", `$&${shift(1)}`),
  edit(
    'manager/tasks/scheduler/scheduler.ts',
    "'scheduler assigned task to node'",
    `$&${shift(1)}`,
  ),
  edit('agent/worker/runner.ts', 'printable(message)', `$&${shift(1)}`),
];

/** The simulated users follow the advice in errors, so they must understand the new words. */
function translations(): Edit[] {
  return readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' }).map((name) => ({
    path: `test/sim/cluster/${name}`,
    apply: (source) => source.replace(/status\?\.err\b|reason\?\.wait\b/g, `$&${shift(25)}`),
  }));
}

function courseOf({ violation, seen, hash, simulatedMs, eventCount }: Answer): object {
  return { violation, seen, hash, simulatedMs, eventCount };
}

/** For each feature, compares the first seed in which the simulator has counted that event. */
async function compare(t: TestContext, events: Readonly<Record<string, string>>): Promise<void> {
  const plain = new Simulator(await bundleSimulator([lengthsOnly]));
  const edits = [lengthsOnly, ...rewording, ...translations()];
  const reworded = new Simulator(await bundleSimulator(edits));
  t.after(() => {
    plain.stop();
    reworded.stop();
  });
  for (const [focus, event] of Object.entries(events)) {
    for (let seed = 1; ; seed++) {
      assert.ok(seed <= seedsMax, `no seed has ${event}`);
      const request = { profile: 'cluster', seed, options: { focus, nodes: 3 } } as const;
      const expected = await plain.run(request);
      assert.equal(expected.violation, undefined, `${focus}, seed ${seed}`);
      if (!expected.seen.has(event)) continue;
      assert.deepEqual(courseOf(await reworded.run(request)), courseOf(expected));
      break;
    }
  }
}

test('reasons: every sentence is reworded → an update on full nodes takes the same course', (t) =>
  compare(t, { 'full-nodes': 'old tasks stopped to make room' }));

slowTest('reasons: every sentence is reworded → volumes, migrations and disks do, too', (t) =>
  compare(t, {
    volumes: 'databases without their data: abandoned',
    migrations: 'tasks started while an update waits for a job',
    disks: 'fault: full disk',
  }),
);
