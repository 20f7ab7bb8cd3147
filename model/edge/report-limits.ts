/** How much an `EdgeReport` may contain. The leader ignores the rest. */

/** An entry takes 100 bytes, and less than 1 KiB with the longest route. */
export const trafficEntriesMax = 500;
/** A failure that concerns more routes than this concerns the whole node. */
export const routeProblemsMax = 100;
/** A program that starts has few connections. */
export const ownConnectionsMax = 100;
