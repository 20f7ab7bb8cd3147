/** Limits and delays of standalone containers. */

/** As in Docker: the first restart follows soon, each further one after twice the pause. */
export const restartFirstMs = 100;
export const restartCapMs = 60_000;
/** After a run this long, the next restart follows soon again. */
export const goodRunMs = 10_000;
/** An idle loop is woken when there is work. */
export const idlePeriodMs = 60_000;
/** How long a start waits until this node's agent has connected an existing attachment. */
export const connectedWaitMs = 20_000;
export const connectedPollMs = 100;
/**
 * How long to wait for the managers when a container leaves a network. Without them its attachment
 * ends by itself.
 */
export const leaveWaitMs = 5_000;
/** A client that does not read its output delays the container's removal by at most this time. */
export const outputWaitMs = 10_000;
/** The API keeps event details for this many containers at most. Each has a file and a loop. */
export const containersMax = 4_096;
/** The longest grace period while the node leaves a swarm. */
export const leaveGraceMsMax = 10_000;
/** A daemon that stops waits this long for running operations. Its next run completes them. */
export const operationsWaitMs = 5_000;
