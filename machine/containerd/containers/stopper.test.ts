import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import type { LogSettings } from '#model/logging/log-driver';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { ExitStatus } from '../../runtime/types.ts';
import type { ContainersDeps, ContainersOptions } from './deps.ts';
import type { ExitWatcher } from './exit-watcher.ts';
import type { RecordStore } from './record-store.ts';
import { Stopper } from './stopper.ts';

/** Removes an ended container. Returns what happens to its log, in order. */
async function removal(log: LogSettings | undefined, keptLogMs: number): Promise<string[]> {
  const steps: string[] = [];
  const step = (name: string) => async () => void steps.push(name);
  const nothing = async (): Promise<void> => {};
  const deps = {
    clock: instantClock,
    connection: { clients: { snapshots: { remove: nothing } } },
    cgroups: { version: 2, all: [] },
    logs: { retire: nothing, remove: step('deleted') },
    removedLogs: { keep: step('kept') },
    forwarders: { finish: step('last lines sent') },
    emit: () => {},
  } as unknown as ContainersDeps;
  const request = requestOf('c', 'web', ['x'], log === undefined ? {} : { log });
  const record = { request, cgroupsPath: '/none' };
  const records = { find: async () => record, delete: nothing } as unknown as RecordStore;
  const exits = { settled: nothing, deleteTask: nothing, forget: () => {} };
  const options = { snapshotter: 'native' } as ContainersOptions;
  await new Stopper(options, deps, records, exits as unknown as ExitWatcher).remove('c', keptLogMs);
  return steps;
}

test('removal: a log that stays readable → is sent on; another → deleted after its last lines', async () => {
  const deleted = ['last lines sent', 'deleted'];
  const syslog = { driver: 'syslog', options: {} };
  assert.deepEqual(await removal(undefined, 1_000), ['kept']);
  assert.deepEqual(await removal(syslog, 1_000), ['kept']);
  assert.deepEqual(await removal(syslog, 0), deleted);
  const unreadable = { driver: 'syslog', options: { 'cache-disabled': 'true' } };
  assert.deepEqual(await removal(unreadable, 1_000), deleted);
  assert.deepEqual(await removal({ driver: 'none' }, 1_000), deleted);
});

/** Stops a container whose exit is recorded only after the grace period. Returns the signals. */
async function signalsOfLateExit(hasEnded: boolean): Promise<number[]> {
  const signals: number[] = [];
  const clock = new FakeClock();
  const kill = async ({ signal }: { signal: number }) => void signals.push(signal);
  const deps = { clock, connection: { clients: { tasks: { kill } } }, emit: () => {} };
  const record = {
    request: requestOf('c', 'web', ['x']),
    stopSignal: 'SIGTERM',
    startedAt: 'then',
  };
  const nothing = async (): Promise<void> => {};
  const records = {
    get: async () => record,
    observe: nothing,
    task: nothing,
    hasEnded: () => hasEnded,
  };
  const exit = Promise.withResolvers<ExitStatus>();
  const stopping = new Stopper(
    {} as ContainersOptions,
    deps as unknown as ContainersDeps,
    records as unknown as RecordStore,
    { wait: () => exit.promise } as unknown as ExitWatcher,
  ).stop('c', 1_000);
  await clock.advanceAsync(2_000);
  exit.resolve({ code: 0, exitedAt: 'later', oomKilled: false });
  await stopping;
  return signals;
}

test('stop: the grace period ends → SIGKILL, unless only the record of the exit is missing', async () => {
  assert.deepEqual(await signalsOfLateExit(false), [15, 9]);
  assert.deepEqual(await signalsOfLateExit(true), [15]);
});
