import assert from 'node:assert/strict';
import { endianness } from 'node:os';
import { describe, it } from 'node:test';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { Consensus } from '../consensus/consensus.ts';
import { storedWith } from '../consensus/testing/group.ts';
import { type Message, noBytes } from '../consensus/types.ts';
import { settingsOf } from './settings.ts';
import { Silences } from './silences.ts';

const envelope = { from: 1, to: 2, term: 1 };
const heartbeat: Message = { kind: 'heartbeat', ...envelope, commit: 0, context: noBytes };
const remote = endianness() === 'LE' ? '0100000A' : '0A000001';

/**
 * Returns the leader that a follower knows after a second of silence, in which the leader takes no
 * new connection. `onRead` runs while the follower reads its table of connections.
 */
async function leaderAfterSilence(
  isAcknowledged: boolean,
  onRead?: (hear: () => void) => void,
): Promise<number> {
  const core = new Consensus(settingsOf(2, {}), storedWith([1, 2, 3]), seededRandom(1));
  const clock = new FakeClock();
  let waitingBytes = 0;
  const readTcpTable = async (name: string): Promise<string | undefined> => {
    onRead?.(hear);
    return name === 'tcp' ? `0: 0:0 ${remote}:949 01 ${waitingBytes}:0 00:0 0\n` : undefined;
  };
  const deps = { clock, readTcpTable, isMachineUp: async () => false };
  const silences: Silences = new Silences(core, 100, deps, {
    addressOf: () => '10.0.0.1:2377',
    ping: () => {
      if (!isAcknowledged) waitingBytes++;
    },
    excuse: () => true,
    onLost: () => core.forgetLeader(),
    wake: () => silences.feed([]),
  });
  const hear = (): void => {
    core.receive(heartbeat);
    silences.feed([heartbeat]);
  };
  hear();
  for (let step = 0; step < 10; step++) await clock.advanceAsync(100);
  return core.leader;
}

describe('silences: a silent leader takes no new connection', () => {
  it('ping is not acknowledged → the leader is given up', async () => {
    assert.equal(await leaderAfterSilence(false), 0);
  });

  it('its kernel acknowledges the ping → it stays the leader', async () => {
    assert.equal(await leaderAfterSilence(true), 1);
  });

  it('a heartbeat arrives at the last moment → it stays the leader', async () => {
    assert.equal(await leaderAfterSilence(false, (hear) => hear()), 1);
  });
});
