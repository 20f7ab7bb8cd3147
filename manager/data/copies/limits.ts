/** Limits of copies and drills. */

const hourMs = 3_600_000;

/** Long enough for a weekend. */
export const usualLifetimeMs = 72 * hourMs;

/** A copy has production's data, so none may be forgotten for good. */
export const lifetimeMsMax = 90 * 24 * hourMs;

/** The leader looks at each of them after changes of their objects. */
export const copiesMax = 100;

/** Each is a call to a node. The others rank lower, and count as full. */
export const measuredNodesMax = 32;

/** For a whole drill: enough to download a terabyte at 30 MB/s. */
export const drillMsMax = 12 * hourMs;

/** A drill that outlasts more leaders may be what brings them down. */
export const drillAttemptsMax = 3;
