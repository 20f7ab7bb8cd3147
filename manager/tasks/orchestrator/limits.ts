/** Limits of the orchestrators: the work per round, and timeouts. */

/** Tasks to check before other work gets its turn: about 3 ms, while 20 ms of lag are allowed. */
export const tasksPerRoundMax = 150;

/**
 * A replacement waits at most this long until its predecessor has stopped, so that a container
 * which cannot be stopped does not keep the slot empty. A longer grace period extends this,
 * and `restart/shared-volume.ts` has an exception.
 */
export const stopWaitMs = 60_000;

/**
 * How long a machine that shuts down waits for its containers, regardless of their grace period, and how
 * long its daemon may take to start stopping them.
 */
export const machineStopMsMax = 120_000;
export const machineStopSlackMs = 5_000;

/**
 * How long a task that waits for another service keeps its place on a node while that service finds
 * none. Each exchange costs a container that never ran.
 */
export const placeKeptMs = 60_000;

/**
 * An updated task that does not run after this time has failed. That is enough for a large image, a
 * slow connection and a slow health check, and ends a stuck update within a shift.
 */
export const updateProgressDeadlineMs = 10 * 60_000;

/**
 * How long a new leader may lack the latest task states. Nodes have six heartbeats of at most five
 * seconds to register, and could not report while there was no leader.
 */
export const reportWaitMs = 60_000;

/**
 * A plain drain stops a task after this time, even if no replacement is ready: Docker's users expect an
 * empty node. It is enough to pull a usual image and start it.
 */
export const drainDeadlineMs = 2 * 60_000;

/** The pause after a replacement in a drain has failed. A client that polls sees the failure in it. */
export const drainRetryMs = 5_000;

/** How often a drain looks at what sends it no event: other replicas, services and nodes. */
export const drainPollMs = 500;

/** So long the only task of a service serves at least, so that all nodes pass their waiting requests on. */
export const firstAnswersMs = 1_000;

/** A report on a monitor period takes milliseconds. After this time, the update says that it waits. */
export const lateReportMs = 2_000;

/**
 * A replaced secret or config is deleted if it is unused at two checks with this distance. Commands
 * that delete the objects of a stack one after the other take much less time.
 */
export const unusedVersionPeriodMs = 10 * 60_000;

/** Each version may take 8 MB of the store. */
export const carriedVersionsKept = 3;
