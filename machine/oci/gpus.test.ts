import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CdiCatalog } from './cdi.ts';
import { parseCdiSpec } from './cdi-spec.ts';
import { describeGpus } from './gpus.ts';

/** `paths` has the device node of each name. */
function catalogOf(paths: Readonly<Record<string, string>>, kind = 'nvidia.com/gpu'): CdiCatalog {
  const devices = Object.entries(paths).map(([name, path]) => ({
    name,
    containerEdits: { deviceNodes: [{ path }] },
  }));
  const spec = parseCdiSpec({ cdiVersion: '0.7.0', kind, devices });
  const named = [...spec.devices].map(([name, edits]) => [name, [spec.edits, edits]] as const);
  return { devices: new Map(named), problems: [] };
}

const namesOf = (catalog: CdiCatalog): string[] =>
  describeGpus(catalog, undefined).cards.map(({ name }) => name.replace(/.*=/, ''));

test('GPUs: cards by index, by UUID and as all → each counts once, by its UUID', () => {
  const paths = { 0: '/dev/a', 1: '/dev/b', 'GPU-b': '/dev/b', 'GPU-a': '/dev/a', all: '/dev/a' };
  assert.deepEqual(describeGpus(catalogOf(paths), undefined), {
    cards: [
      { name: 'nvidia.com/gpu=GPU-a', aliases: ['nvidia.com/gpu=0'] },
      { name: 'nvidia.com/gpu=GPU-b', aliases: ['nvidia.com/gpu=1'] },
    ],
    otherNames: ['nvidia.com/gpu=all'],
    hasHook: false,
  });
});

test('GPUs: only indexes, only UUIDs, only all, or other devices → the cards that there are', () => {
  assert.deepEqual(namesOf(catalogOf({ 0: '/dev/a', 1: '/dev/a' })), ['0', '1']);
  assert.deepEqual(namesOf(catalogOf({ 'GPU-a': '/dev/a', all: '/dev/a' })), ['GPU-a']);
  assert.deepEqual(namesOf(catalogOf({ all: '/dev/dxg' })), ['all']);
  assert.deepEqual(namesOf(catalogOf({ 0: '/dev/a' }, 'example.com/fpga')), []);
});
