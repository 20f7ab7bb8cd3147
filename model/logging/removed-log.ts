/** How long managers remember a removed task, and its log stays in the container's directory. */
export const removedLogMs = 10 * 60_000;
