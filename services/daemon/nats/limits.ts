/** Limits of the archive in NATS. */
import type { BackoffOptions } from '#lib/backoff';

/** For a connection and for each request. */
export const requestTimeoutMs = 5_000;
/** A server that leaves two pings unanswered counts as gone. */
export const pingPeriodMs = 10_000;
export const retry: BackoffOptions = { firstMs: 100, capMs: 5_000 };
/** How often to look at this node's membership, leadership and tasks. */
export const reconcilePeriodMs = 1_000;
/** How long a stopping daemon waits for NATS to take its last messages. */
export const flushMsMax = 2_000;

/** Well below the 1 MB that a server takes by default. */
export const messageBytesMax = 512 * 1024;
/** Lines in one message. JSON can make a byte six times as long. */
export const logBatchBytesMax = 64 * 1024;
/** A task that writes little sends one message in this time, and not one for each line. */
export const lingerMs = 250;
/** Stats or local events that wait in memory: about 8,000 samples or 5,000 events. */
export const outboxBytesMax = 4 * 1024 * 1024;
/** How long `docker info` reports a loss. */
export const lossShownMs = 60 * 60_000;

/** A read by time starts this much earlier, because the server's clock may be behind a node's. */
export const clockSkewMsMax = 5 * 60_000;
