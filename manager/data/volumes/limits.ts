/** Limits of the operations on volumes. */

/** An operation is one stored object, and each of its calls names all of its volumes. */
export const volumesPerOperationMax = 64;
/** The leader looks at each open operation after every change that may concern it. */
export const openOperationsMax = 1_000;
/** Copies on one node share its disk. Backups count apart, so that no recovery waits for them. */
export const operationsPerNodeMax = 2;
/** Each running operation keeps calls to nodes open, and its bytes may pass through the leader. */
export const runningOperationsMax = 32;

/** Passes while the tasks run. A volume that changes as fast as it is copied gains nothing by more. */
export const passesMax = 6;
/** After a pass this short, another one would not shorten the stop. */
export const shortPassMs = 500;
/** A pass is repeated only if it took at most this part of the time of the one before. */
export const passShrinkRatio = 0.7;

/** How often a leader begins the copy, if nodes restart or connections break. */
export const attemptsMax = 3;
/** An operation that outlasts more leaders may be what brings them down. */
export const resumptionsMax = 5;
export const retryDelayMs = 2_000;
/** While tasks are stopped, each delay is downtime. */
export const urgentRetryDelayMs = 200;
/** A container ends a moment before its node notices; an exec or a copy may hold it longer. */
export const fenceAttemptsMax = 50;
/** An upload that fails later has waited for its storage already, and is not repeated. */
export const quickFailureMs = 20_000;
/** With `retryDelayMs`, a node gets about five minutes to put restored data in place. */
export const publishAttemptsMax = 150;

/** For calls that write a few small files. */
export const callMsMax = 60_000;
/** For calls that walk or sync a whole volume, or pull images. */
export const longCallMsMax = 30 * 60_000;
/** rsync reports no bytes while it reads the old copy of a big file. */
export const stallMsMax = 15 * 60_000;
/** The command before a backup may take an hour, and copies nothing. */
export const captureStallMsMax = 65 * 60_000;
/** The last pass may take this long, or `lastPassRatio` times as long as the one before. */
export const lastPassMsMin = 2 * 60_000;
export const lastPassRatio = 3;

/** Nodes find a new leader within seconds, or count as down. */
export const nodeWaitMsMax = 60_000;
/** For a job to end, or an update to complete. */
export const obstacleWaitMsMax = 30 * 60_000;
/** For a task in which the command of a backup can run: enough for one that is restarting. */
export const taskWaitMsMax = 60_000;
/** For the operations ahead on the same nodes. Each of them has its own limits. */
export const queueWaitMsMax = 24 * 3_600_000;
/** For tasks to end, beyond their grace period. */
export const stopWaitMsMax = 60_000;
/** For the new owner of a move, while the former one could run the tasks. */
export const publishWaitMsMax = 60_000;
/** For the owner to lift its fence. Afterwards the operation ends, and a chore lifts the fence. */
export const releaseWaitMsMax = 30_000;
/** Waits end at once when their nodes' tasks change. This covers changes of services. */
export const recheckPeriodMs = 1_000;

/** A node reports its volumes within seconds. A record that it still contradicts then is wrong. */
export const reportDelayMsMax = 60_000;
/** A chore that has succeeded is not repeated until the node's report can show that. */
export const chorePauseMs = 10_000;
/** The longest delay between the attempts of a chore. */
export const choreRetryMsMax = 60_000;
/** Ended backups that are kept, and as many other operations. */
export const endedOperationsMax = 100;
/** Ended operations are removed this many at a time, to save commits. */
export const endedOperationsSlack = 20;
/** Clients that wait for an operation must be able to read its end. */
export const endedKeptMsMin = 5 * 60_000;
/** Records of volumes that no longer exist. Their backups can be restored without them. */
export const retiredRecordsMax = 200;
/** Failed uploads of one volume that are remembered: those of a daily schedule in over a week. */
export const failedUploadsMax = 100;
/** Other nodes with a volume of the same name that a record lists. Each of them has such a list. */
export const backupPeersMax = 100;
/** Former copies of one volume that are remembered although nothing is left to do for them. */
export const settledCopiesMax = 4;
/** Errors and notes come from nodes, and are stored. */
export const errorCharsMax = 2_000;
export const noteCharsMax = 300;
export const notesMax = 10;
/** A volume is a directory of its name. */
export const volumeNameCharsMax = 255;
