import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settings } from '#model/settings/table';
import { exemptions } from './exemptions.ts';
import { anySetting, type Combination, defaults, isAccepted, specOf, table } from './table.ts';

const singles = Object.entries(table).flatMap(([name, values]) =>
  values.map((value): Combination => ({ ...defaults, [name]: value })),
);

test('combinations: each value beside the defaults → accepted, and a spec of its own', () => {
  assert.deepEqual(
    singles.filter((row) => !isAccepted(row)),
    [],
  );
  const specs = singles.map((row) => JSON.stringify(specOf(row, anySetting, {})));
  assert.equal(new Set(specs).size, singles.length - Object.keys(table).length + 1);
});

test('combinations: each row of the settings table → either combined or exempt', () => {
  const combined = singles.flatMap((row) => {
    const { annotations, task } = specOf(row, anySetting, {});
    return Object.keys({ ...annotations?.labels, ...task?.container?.labels });
  });
  const exempt = Object.values(exemptions).flatMap((keys) => keys.map((key) => settings[key].name));
  const wrong = Object.values(settings)
    .map(({ name }) => name)
    .filter((name) => combined.includes(name) === exempt.includes(name));
  assert.deepEqual(wrong, [], 'name these in exactly one of table.ts and exemptions.ts');
});
