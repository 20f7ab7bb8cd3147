import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError } from '#lib/errors';
import type { ChangeableSettings } from '#machine/containers/standalone/types';
import { makeImage } from '../../testing/objects.ts';
import { createRequestOf } from './create.ts';
import { changeSettings } from './update.ts';

/** The settings of a container that was created with this `HostConfig`. */
function created(HostConfig: object): ChangeableSettings {
  const context = { image: makeImage('busybox'), cgroupVersion: '2' };
  return createRequestOf({ Image: 'busybox', HostConfig }, 'c1', context);
}

function change(now: ChangeableSettings, body: object): ChangeableSettings {
  return changeSettings(body, now);
}

function refusal(now: ChangeableSettings, body: object): string {
  try {
    change(now, body);
    return 'accepted';
  } catch (error) {
    assert.ok(isShoalError(error));
    return `${error.code}: ${error.message}`;
  }
}

const MB = 1024 * 1024;
const plain = { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 };

describe('update of a container', () => {
  test('what docker update sends for one option → changes only that', () => {
    const now = created({ Memory: 64 * MB, PidsLimit: 50, CpuShares: 512 });
    const rest = { CpuPeriod: 0, CpuQuota: 0, CpuShares: 0, CpusetCpus: '', NanoCpus: 0 };
    const body = { ...rest, Memory: 128 * MB, MemorySwap: 0, RestartPolicy: { Name: '' } };
    const { resources, shown } = change(now, body);
    const expected = { ...plain, memoryBytes: 128 * MB, pids: 50, cpuShares: 512 };
    assert.deepEqual(resources, expected);
    const { Memory, MemorySwap, PidsLimit, CpuShares } = shown?.hostConfig ?? {};
    assert.deepEqual([Memory, MemorySwap, PidsLimit, CpuShares], [128 * MB, 256 * MB, 50, 512]);
  });

  test('memory with a limit of memory plus swap → that limit stays, or is too low', () => {
    const now = created({ Memory: 64 * MB, MemorySwap: 100 * MB });
    assert.equal(change(now, { Memory: 80 * MB }).resources.memorySwapBytes, 100 * MB);
    assert.match(
      refusal(now, { Memory: 200 * MB }),
      /^failed_precondition: Memory limit should be/,
    );
    const both = change(now, { Memory: 200 * MB, MemorySwap: -1 });
    assert.equal(both.resources.memorySwapBytes, -1);
    assert.equal(change(both, { Memory: 300 * MB }).resources.memorySwapBytes, -1);
    assert.match(refusal(created({}), { MemorySwap: MB }), /^invalid_argument: You should always/);
    assert.match(refusal(now, { Memory: 5 * MB }), /^invalid_argument: Minimum memory limit/);
  });

  test('processors as a number, then as a quota → the last one counts', () => {
    const number = change(created({}), { NanoCpus: 1.5e9 });
    assert.equal(number.resources.nanoCpus, 1.5e9);
    const quota = change(number, { CpuQuota: 50_000 });
    assert.equal(quota.resources.nanoCpus, 0.5e9);
    assert.equal(quota.shown?.hostConfig.NanoCpus, 0);
    assert.equal(change(quota, { NanoCpus: 2e9 }).resources.nanoCpus, 2e9);
    assert.equal(change(quota, { CpuQuota: -1 }).resources.nanoCpus, 0);
  });

  test('limit of processes: -1 and 0 → none; null → as before', () => {
    const now = created({ PidsLimit: 50 });
    const pids = [-1, 0, null, 9].map((PidsLimit) => change(now, { PidsLimit }).resources.pids);
    assert.deepEqual(pids, [0, 0, 50, 9]);
  });

  test('restart policy → changed; refused for a container that removes itself', () => {
    const RestartPolicy = { Name: 'on-failure', MaximumRetryCount: 3 };
    const changed = change(created({}), { RestartPolicy });
    assert.deepEqual(changed.restart, { name: 'on-failure', retriesMax: 3 });
    assert.deepEqual(changed.shown?.hostConfig.RestartPolicy, RestartPolicy);
    const temporary = created({ AutoRemove: true });
    assert.match(refusal(temporary, { RestartPolicy }), /AutoRemove is enabled/);
  });

  test('container of an earlier version; settings that are not available → as for others; refused', () => {
    const { shown: _, ...old } = created({ Memory: 64 * MB });
    const { resources, shown } = change(old, { PidsLimit: 7 });
    assert.deepEqual([resources, shown], [{ ...plain, memoryBytes: 64 * MB, pids: 7 }, undefined]);
    assert.match(refusal(old, { OomKillDisable: true }), /^unimplemented: OomKillDisable/);
  });
});
