/** How much history a service keeps. Every manager holds it in memory. */

export const revisionsMax = 30;
/** Scaling is frequent, and must not push out the revisions that a rollback is wanted for. */
export const scaleRevisionsMax = 10;
/** All revisions of one service, encoded. A usual one takes less than 1 KiB. */
export const historyBytesMax = 512 * 1024;
/**
 * Larger specs are not kept. A log entry of 1.5 MiB must hold a service with two specs of 512 KiB
 * and up to three revisions.
 */
export const keptSpecBytesMax = 128 * 1024;
/** The records of one stack. Older deployments could not be restored from the revisions. */
export const deploymentsMax = revisionsMax;
/** Those without a number are counted apart, so that failed builds push out no target of a rollback. */
export const unnumberedMax = 20;
/** The logs of all deployments, on the disk of each manager. The oldest go first. */
export const logsBytesMax = 256_000_000;
/** A stack whose first build has failed has no service, with whose removal its records would go. */
export const unnumberedMsMax = 30 * 86_400_000;
