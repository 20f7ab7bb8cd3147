/** Timeouts and limits of the network tables. */

/**
 * A stopping backend counts as drained after this time, even if some node has not confirmed that it
 * sends it no new connections: a node that hangs must not delay every stop in the cluster. In a
 * small cluster, this is long enough to elect a new leader and to declare a silent node down.
 */
export const drainDeadlineMs = 10_000;
/**
 * The longest phases of `database-stops.ts`. A node stops a leaving database after `drainDeadlineMs` in
 * any case, and the rest of that time is for its own drain.
 */
export const databaseDeadlinesMs = { leaving: 5_000, returning: 2_000 };
/** Changes kept per table for slow streams. Streams further behind get the whole table. */
export const changesKeptMax = 256;
/** They have at most this many rows for each row of the table: an endpoint starts in three steps. */
export const changesKeptPerRow = 3;
/** Patches kept per table and version, for further nodes with the same digests. */
export const patchesKeptMax = 32;
/** Rows per message. A row takes about 100 bytes, and a message may have 4 MiB. */
export const rowsPerMessageMax = 10_000;
/** A larger table has a message to itself, whose bytes all streams can share without a copy. */
export const tableRowsPerMessageMax = 100;

/**
 * A message makes its node write a journal and compare its networks with the kernel. After some
 * messages, a node gets at most five per second, unless one concerns a drain or the first ready task
 * of a service.
 */
export const messageCostMs = 1;
export const messagePace = { share: 0.005, burstMs: 20, pauseMsMax: 200 };

/** With up to this many streams, telling all nodes at once takes the leader a few milliseconds. */
export const unpacedStreamsMax = 32;
/**
 * Larger clusters get 500 messages per second. With the reports that answer them, these take less
 * than half a core. A change reaches 1,000 nodes in about two seconds, well within a drain.
 */
export const sendsPerTick = 2;
export const sendTickMs = 4;
/** Whole tables slow the turns down to about 30 MB/s, which leaves the link to heartbeats. */
export const rowsPerMs = 300;
/** A refresh looks at every node of the changed networks, so larger clusters pause after each. */
export const refreshPauseMsPerStream = 0.1;
/**
 * While many nodes join a larger cluster, the others hear of them after this pause: every ten
 * seconds with 1,000 nodes. Any other change of the gateway table brings the news earlier.
 */
export const joinPauseMsPerStream = 10;

/** Verifying takes a node less than a second. After this time, it is shown as not answering. */
export const verifyDeadlineMs = 10_000;
/** Concurrent verifications. Each makes every node check its whole state. */
export const verificationsMax = 16;
/** Open calls of all verifications: enough to ask a thousand nodes before the deadline. */
export const verifyCallsMax = 128;

/** Entries of one kind in a report. A node has far fewer networks and tasks. */
export const reportEntriesMax = 10_000;
/** Length of a verification's text, and of each entry in `lacks`. */
export const textLengthMax = 4_096;

/** Ethernet's MTU, assumed for nodes that have not reported theirs. */
export const defaultUnderlayMtu = 1_500;
/** Size of the Ethernet, IP, UDP and VXLAN headers around a packet. */
export const overheadIpv4 = 50;
export const overheadIpv6 = 70;
/** Maximum overhead of WireGuard. */
export const overheadEncrypted = 80;
/** Smallest MTU of a table, since every IPv6 path carries packets of 1,280 bytes. */
export const tableMtuMin = 1_280 - overheadIpv6 - overheadEncrypted;
