/** Limits of the API server, each with its reason. */
import type { JsonLimits } from '#lib/text/nested-json';

/**
 * Enough for a spec with hundreds of mounts and labels, and for the largest config (1,000 KiB) in
 * base64.
 */
export const jsonBodyBytesMax = 4 * 1024 * 1024;

/** A service with all its lists at their limits has about 20,000 values; the longest has 2,000. */
export const bodyJsonLimits: JsonLimits = { valuesMax: 25_000, entriesMax: 2_500 };

/** `docker run -p` sends five values for each port of a range. Only admins create containers. */
export const containerJsonLimits: JsonLimits = { valuesMax: 400_000, entriesMax: 140_000 };

/** An error may quote the request. A longer one loses its middle. */
export const errorCharsMax = 4_000;

/**
 * Path, query and headers of a request together. As large as in Docker's own server, because
 * clients name hundreds of objects in one query.
 */
export const headerBytesMax = 1024 * 1024;

/** The longest real path has the name of an image, with 255 characters and a digest. */
export const urlPathCharsMax = 4_096;

/** `docker save` and `docker build` repeat a parameter for each image. */
export const queryParametersMax = 5_000;

/**
 * Longer than Docker's clients keep an idle connection (90 s). The client then closes it first and
 * never sends a request into a connection that the server is closing.
 */
export const keepAliveMs = 120_000;

/** Ample: clients run on the same machine and send their headers at once. */
export const headersTimeoutMs = 60_000;

/** How long requests in flight may take to finish when the server stops. Streams end at once. */
export const stopGraceMs = 5_000;

/**
 * How long `info` and `version` wait for the runtime. They leave out what it has not answered by
 * then.
 */
export const runtimeInfoDeadlineMs = 500;

/**
 * Requests about the cluster fail after this time, so that the client sees a reason instead of
 * hanging. It covers an election (2.5 s) and a slow disk.
 */
export const controlDeadlineMs = 20_000;

/**
 * Every `service create` waits for this lookup, which may take five round trips to a distant
 * registry. Without an answer, the client only prints a warning.
 */
export const registryLookupDeadlineMs = 10_000;

/** Checking a user's password may take several round trips to a distant registry. */
export const registryLoginDeadlineMs = 10_000;

/**
 * Events kept for clients that ask with `since`: minutes of a busy cluster, less than a megabyte.
 */
export const replayEventsMax = 1_024;

/** Events that may wait for one client. A client that falls further behind is disconnected. */
export const eventQueueItemsMax = 4_096;

/**
 * Containers whose details are kept for their later events; more than a node runs. For any others,
 * the `die` event has only the details that can still be read.
 */
export const eventContainersMax = 4_096;

/** How often the event hub checks whether this node is a manager. */
export const roleCheckPeriodMs = 1_000;

/** At most one progress line per layer in this time; a terminal cannot show more. */
export const progressPeriodMs = 100;

/** How long Docker waits for a container to obey its stop signal, unless told otherwise. */
export const stopContainerDefaultMs = 10_000;

/** The converted state of a Docker Swarm, whose objects have at most half of this. */
export const takenOverBytesMax = 512 * 1024 * 1024;

/** How often a quiet client of `run`, `debug` or `port-forward` on a unix socket is written to. */
export const clientProbeMs = 5_000;
