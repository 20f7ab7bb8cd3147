/** Limits of the operations on volumes. */

/** An operation is one stored object, and each of its calls names all of its volumes. */
export const volumesPerOperationMax = 64;
/** The leader looks at each open operation after every change that may concern it. */
export const openOperationsMax = 1_000;
