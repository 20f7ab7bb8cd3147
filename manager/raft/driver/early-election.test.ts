import assert from 'node:assert/strict';
import { endianness } from 'node:os';
import { describe, it } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { MemoryStorage } from '../core/log/memory-storage.ts';
import { makeMessage } from '../core/message.ts';
import { RawNode } from '../core/raw-node.ts';
import { MessageType, noNode } from '../core/types.ts';
import { coreConfig } from './core-config.ts';
import { EarlyElection } from './early-election.ts';

const heartbeat = makeMessage(MessageType.MsgHeartbeat, { from: 1, to: 2, term: 1 });
const remote = endianness() === 'LE' ? '0100000A' : '0A000001';

/**
 * Returns the leader that a follower knows after a second of silence, in which the leader takes no
 * new connection. `onRead` runs while the follower reads its table of connections.
 */
async function leaderAfterSilence(
  isAcknowledged: boolean,
  onRead?: (hear: () => void) => void,
): Promise<number> {
  const settings = { raftId: 2, electionTicks: undefined, heartbeatTicks: undefined, applied: 0 };
  const core = new RawNode(coreConfig(settings, seededRandom(1), nullLogger), new MemoryStorage());
  const clock = new FakeClock();
  let waitingBytes = 0;
  const readTcpTable = async (name: string): Promise<string | undefined> => {
    onRead?.(hear);
    return name === 'tcp' ? `0: 0:0 ${remote}:949 01 ${waitingBytes}:0 00:0 0\n` : undefined;
  };
  const deps = { clock, readTcpTable, isMachineUp: async () => false };
  const election: EarlyElection = new EarlyElection(core, 100, deps, {
    addressOf: () => '10.0.0.1:2377',
    ping: () => {
      if (!isAcknowledged) waitingBytes++;
    },
    wake: () => election.feed([]),
  });
  const hear = (): void => {
    core.step(heartbeat);
    election.feed([heartbeat]);
  };
  hear();
  for (let step = 0; step < 10; step++) await clock.advanceAsync(100);
  return core.raft.leader;
}

describe('early election: a silent leader takes no new connection', () => {
  it('ping is not acknowledged → the leader is given up', async () => {
    assert.equal(await leaderAfterSilence(false), noNode);
  });

  it('its kernel acknowledges the ping → it stays the leader', async () => {
    assert.equal(await leaderAfterSilence(true), 1);
  });

  it('a heartbeat arrives at the last moment → it stays the leader', async () => {
    assert.equal(await leaderAfterSilence(false, (hear) => hear()), 1);
  });
});
