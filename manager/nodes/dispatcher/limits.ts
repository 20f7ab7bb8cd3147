/** Time and size limits of the dispatcher. */
import { defaultHeartbeatMs } from '#model/cluster/heartbeat';

/** In small clusters agents send a heartbeat per second, so a dead node is noticed after three. */
export const heartbeatPeriodMinMs = defaultHeartbeatMs;
/** Swarm's period, which the largest clusters use. */
export const heartbeatPeriodMaxMs = 5_000;
/** The leader handles at most one heartbeat per this time, for any number of agents. */
export const heartbeatSpacingMs = 4;
/** A node is down after three missed heartbeats, as in Swarm. */
export const missesMax = 3;
/** After a leader change, nodes have this many periods to register before they count as down. */
export const returnPeriods = 6;
/** How often deadlines are checked while one is near: a fifth of the shortest period. */
export const livenessTickMs = 200;
/** How often they are checked otherwise. Each wake-up costs an idle leader processor time. */
export const quietTickMs = 1_000;
/** Timers are this late on a quiet machine. Any longer delay means that the process did not run. */
export const tickLateMsMax = 50;
/** After a stall of the leader this long, the nodes may have given up their sessions. */
export const longStallMs = 2_000;
/** They then have this long to register again, also if their time was almost up. */
export const afterStallMs = 6_000;
/** Silent periods after which a node is probed, that is, sent a message to acknowledge. */
export const missesBeforeProbe = 2;
/**
 * A node whose heartbeat was late gets this multiple of the delay as extra time, up to a limit.
 * Each punctual heartbeat shrinks the extra time.
 */
export const delayFactor = 2;
export const delayMsMax = 6_000;
export const delayFade = 0.8;
/** Enough for a daemon that gets no CPU time or restarts after a crash, too little if it hangs. */
const daemonWaitMinMs = 15_000;
/**
 * How long a new leader waits for a worker at least. An agent pauses up to 3 s between two attempts,
 * and may lose 3 s more at the manager that has failed.
 */
export const workerReturnMs = 8_000;
/** A Docker Engine pauses up to 8 s between two attempts to register, and each may take 5 s. */
export const engineReturnMs = 15_000;
/** If more than this share of the live nodes falls silent at once, the fault is probably ours. */
export const silentShareMax = 0.5;
/** With fewer nodes than this, the share means nothing. */
export const silentNodesMin = 4;
/**
 * If more than this share of the nodes is late, each of them that returns gives the others more
 * time. Fewer nodes than that can register within their deadline.
 */
export const crowdShareMin = 0.1;
/**
 * A node that is silent this long is down even if others keep arriving. Otherwise one node that
 * comes and goes could delay the failover of many dead ones forever.
 */
export const queuedMsMax = 3 * 60_000;
/** Tasks of a node that has been down this long are given up (Swarm's 24 h). */
export const orphanDelayMs = 24 * 60 * 60_000;

/** Registrations that one node may make within the window before it is told to slow down. */
export const registrationsMax = 12;
export const registrationWindowMs = 8_000;

/** A clone that is silent this long is gone. Agents pause up to 20 s between two attempts. */
export const cloneSilenceMs = 30_000;
/** The addresses of clones in a node's object, which must stay small. */
export const clonesStoredMax = 8;

/** Status updates in one report. An agent has far fewer tasks, so a longer report is an error. */
export const reportUpdatesMax = 10_000;
/** Status updates in one transaction: a task takes about 2 KiB, a log entry at most 1.5 MiB. */
export const statusesPerTransactionMax = 300;
/**
 * Nodes in one transaction: with its certificate and description a node takes about 4 KiB, and at
 * most 28 KiB.
 */
export const nodesPerTransactionMax = 50;
/** Changes in one assignments message, which stays far below the limit of 4 MiB. */
export const changesPerMessageMax = 200;

/**
 * Secrets and configs in one assignments message. Nodes accept 256 MiB; the rest follows in the next
 * message.
 */
export const dependencyBytesPerMessageMax = 16 * 1024 * 1024;

/** The heartbeat period that agents are given. The default grows with their number. */
export function heartbeatPeriodMs(agents: number, settingMs = defaultHeartbeatMs): number {
  if (settingMs !== defaultHeartbeatMs) return settingMs;
  return Math.min(
    heartbeatPeriodMaxMs,
    Math.max(heartbeatPeriodMinMs, agents * heartbeatSpacingMs),
  );
}

/**
 * How long a node may be silent while its machine is up: 15 s up to 250 nodes, 33 s with 1,000. The
 * agents of a large cluster pause longer between two heartbeats, and between two attempts to register.
 */
export function daemonWaitMs(nodes: number): number {
  return daemonWaitMinMs + returnPeriods * (heartbeatPeriodMs(nodes) - heartbeatPeriodMinMs);
}

/**
 * How long workers stay ready under a new leader: not at all up to 250 nodes, 9 s with 1,000. That is
 * less than a silent node stays ready under any leader.
 */
export function handoverGraceMs(nodes: number, periodMs: number): number {
  return (
    missesMax * Math.max(0, Math.min(periodMs, heartbeatPeriodMs(nodes)) - heartbeatPeriodMinMs)
  );
}
