/** Limits of the logs that this manager collects from nodes. */
import type { MergeLimits } from '#lib/merge/merge';
import { searchSilenceMsMax } from '#model/logging/search';

export const clusterLogLimits: MergeLimits = {
  /** Docker's client shows nothing meanwhile. Nodes answer within milliseconds. */
  pastMs: 3_000,
  /** Time for a line to come from another node, and for small differences between clocks. */
  liveMs: 100,
  bytesMax: 8 * 1024 * 1024,
  batchBytesMax: 256 * 1024,
};

/** A search may be silent for long, and its matches must still come in order. */
export const searchLogLimits: MergeLimits = { ...clusterLogLimits, pastMs: searchSilenceMsMax };

/** Nodes that are asked at once which logs they keep. */
export const surveyedNodesMax = 100;
/** A node lists some directories for that. To find a task by its id, it reads the short logs. */
export const surveyDeadlineMs = 20_000;
/** Enough to delete thousands of files. */
export const eraseDeadlineMs = 60_000;

/** A node gathers the lines of its proxy for up to 250 ms before it stores them. */
export const routeLogLimits: MergeLimits = { ...clusterLogLimits, liveMs: 350 };

/** The manager holds the tail of an access log in memory. A usual line has 200 bytes. */
export const routeLogTailMax = 10_000;

/** A request with this many tasks has less than 100 KiB. */
export const tasksPerRequestMax = 1_000;

/** Pause before a broken stream to a node is opened again; it doubles up to the second value. */
export const reopenFirstMs = 200;
export const reopenCapMs = 2_000;

/** Tasks that only the archive knows, in one answer. Each has a consumer in NATS and a page here. */
export const forgottenTasksMax = 200;
