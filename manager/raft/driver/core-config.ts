/** The configuration of the core, and the reasons for its numbers. */
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Config } from '../core/config.ts';

/**
 * Limit on the entries in one append: large enough for all proposals of a turn, small enough for a
 * slow link.
 */
const appendBytesMax = 256 * 1024;
/** Limit on the entries passed to the applier at a time: some milliseconds of work. */
const applyBytesMax = 1024 * 1024;
/** The window of SwarmKit and etcd, enough for any round-trip time. */
const inflightAppendsMax = 256;
/** What a link of 64 Mbit/s carries in one second. */
const inflightBytesMax = 8 * 1024 * 1024;

export const tickMsDefault = 100;
export const electionTicksDefault = 12;
/** Heartbeats are most of the work of an idle manager. TCP loses none, so four per timeout suffice. */
export const heartbeatTicksDefault = 3;

export interface CoreSettings {
  readonly raftId: number;
  readonly electionTicks: number | undefined;
  readonly heartbeatTicks: number | undefined;
  readonly applied: number;
}

export function coreConfig(settings: CoreSettings, random: Random, log: Logger): Config {
  return {
    id: settings.raftId,
    electionTick: settings.electionTicks ?? electionTicksDefault,
    heartbeatTick: settings.heartbeatTicks ?? heartbeatTicksDefault,
    maxSizePerMsg: appendBytesMax,
    maxCommittedSizePerReady: applyBytesMax,
    maxInflightMsgs: inflightAppendsMax,
    maxInflightBytes: inflightBytesMax,
    checkQuorum: true,
    preVote: true,
    // Only the leader may propose, because changes are computed from its state.
    disableProposalForwarding: true,
    stepDownOnRemoval: true,
    asyncStorageWrites: true,
    applied: settings.applied,
    random: (limit) => random.integer(limit),
    // The core logs every step of an election, which is only useful for debugging.
    logger: {
      debug: (message) => log.debug(message),
      info: (message) => log.debug(message),
      warn: (message) => log.warn(message),
      error: (message) => log.error(message),
    },
  };
}
