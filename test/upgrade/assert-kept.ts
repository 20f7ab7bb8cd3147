/** Compares what this version reads with what a released version read. */
import assert from 'node:assert/strict';

/** Everything in `saved` must be in `actual`, which may have fields that are new since then. */
export function assertKept(actual: unknown, saved: unknown, path: string): void {
  if (typeof saved !== 'object' || saved === null) {
    assert.equal(actual, saved, `${path} was ${saved}, and is ${actual}`);
    return;
  }
  assert.ok(typeof actual === 'object' && actual !== null, `${path} is lost`);
  if (Array.isArray(saved)) assert.equal((actual as unknown[]).length, saved.length, path);
  for (const [name, value] of Object.entries(saved)) {
    assertKept((actual as Record<string, unknown>)[name], value, `${path}.${name}`);
  }
}
