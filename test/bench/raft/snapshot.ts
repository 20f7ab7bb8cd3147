/** Measures memory and event-loop lag of a leader that sends a large snapshot to a new member. */

import { msPerSecond } from '#lib/time-units';
import { largestMB } from '../processes/process-usage.ts';
import { pause, until } from '../until.ts';
import type { Measurement, Values } from './measurement.ts';
import type { OwnGroup } from './own-group.ts';

const stateBytes = 50e6;
/** Enough entries to trigger a snapshot, so that a new member needs it. */
const entriesBefore = 10_500;
const fillMs = 500;
const inFlight = 256;
const calmMs = 1_000;
const deadlineMs = 60_000;
const pollMs = 20;

/** Fills the store and waits until the leader has a snapshot and a compacted log. */
async function prepare(group: OwnGroup): Promise<void> {
  const { worker } = await group.settled();
  await worker.call('fill', stateBytes);
  const { applied } = await worker.call('status');
  while ((await worker.call('status')).applied < applied + entriesBefore) {
    await worker.call('propose', { inFlight, ms: fillMs });
  }
  await until({ what: 'the leader has a snapshot', deadlineMs, periodMs: pollMs }, async () =>
    (await worker.call('status')).hasSnapshot ? true : undefined,
  );
  await group.settled();
  await pause(calmMs);
}

async function withNewMember(group: OwnGroup): Promise<Values> {
  const { worker } = await group.settled();
  await worker.call('watchLag');
  await pause(calmMs);
  const idle = await worker.call('lag');
  const member = await group.newMember();
  try {
    const { applied } = await worker.call('status');
    // The call fails, because the member has not joined. It only waits until the process has
    // started.
    await member.worker.call('status').catch(() => undefined);
    await worker.call('watchLag');
    const began = performance.now();
    const raftId = await group.join(member);
    await until({ what: 'the new member has caught up', deadlineMs, periodMs: pollMs }, async () =>
      (await member.worker.call('status')).applied >= applied ? true : undefined,
    );
    const seconds = (performance.now() - began) / msPerSecond;
    const busy = await worker.call('lag');
    await worker.call('removeMember', raftId);
    return {
      lagIdle: idle.p99Ms,
      lagSnapshot: busy.p99Ms,
      lagSnapshotMax: busy.maxMs,
      snapshotSeconds: seconds,
      ...memoryOf('memorySnapshot', group.pids),
    };
  } finally {
    await group.forget(member);
  }
}

export const snapshot: Measurement = {
  name: 'snapshot',
  own: async (group) => {
    await prepare(group);
    return withNewMember(group);
  },
};

function memoryOf(id: string, pids: readonly number[]): Record<string, number> {
  return { [id]: largestMB(pids), [`${id}Private`]: largestMB(pids, 'RssAnon') };
}

export function memory(name: string, id: string): Measurement {
  return {
    name,
    own: async (group) => {
      await group.settled();
      return memoryOf(id, group.pids);
    },
    peer: async (group) => {
      await group.settled();
      return memoryOf(id, group.pids);
    },
  };
}
