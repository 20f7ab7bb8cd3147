/** Timeouts and limits of the leader's calls to the edges of nodes. */

/** Half of what a message of the relay may have. A certificate with its key takes a few KiB. */
export const updateBytesMax = 512 * 1024;
/** A node is called at most this often, unless it has a new session. */
export const retryMs = 1_000;
/** The loop is woken when there is work; this only limits the effect of a lost wake-up. */
export const idlePeriodMs = 60_000;
/** Enough for the nodes to find a new leader and to load a thousand certificates. */
export const publishDeadlineMs = 15_000;
/** How long a new leader waits for nodes that count as ready, before it publishes without them. */
export const reconnectMs = 5_000;

/** The connections of awaited tasks that each node gets. */
export const passedConnectionsMax = 1_000;

/** The length of a problem's text. */
export const problemLengthMax = 1_000;
/** Nodes that one message names. */
export const namedNodesMax = 3;

/** The period of `recentOf`, and how long the counts of a removed route or revision stay. */
export const recentMs = 60_000;
/** Recent counts are summed up in steps of this length. */
export const bucketMs = 5_000;
/** Counters of one route: far more than the revisions that have tasks at one time. */
export const revisionsPerRouteMax = 32;
/** Requests in one entry of a report. No proxy answers as many between two reports. */
export const requestsPerEntryMax = 1e9;
/** The highest mean latency that counts; a stream may last this long. */
export const latencyMsMax = 24 * 3_600_000;
/** A route on which no greater share of the requests fails is sound. */
export const errorShareMax = 0.05;
/** How long the leader remembers how the requests of a route have ended. */
export const historyMs = 600_000;
/** A node repeats its waiting requests every 2 s. They stop counting after this time without that. */
export const waitingKeptMs = 5_000;
