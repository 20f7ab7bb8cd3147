/** How long nodes keep the logs of removed tasks, and managers the tasks, so that users find them. */
export const removedLogMs = 10 * 60_000;
