/** Limits of the resolver. */

/**
 * Virtual addresses live as long as their service. The time is short enough for clients that cache
 * to find a service that was removed and created again.
 */
export const serviceTtlSeconds = 5;

/** Tasks come and go: a client that cached longer would connect to removed ones. */
export const taskTtlSeconds = 1;

/** Fits every tunnel without fragmentation; the usual limit among resolvers. */
export const udpAnswerBytesMax = 1232;

/** The limit for clients without EDNS (RFC 1035). */
export const plainUdpAnswerBytesMax = 512;

/**
 * A name has up to 255 bytes, and options have some hundred. In a larger message, compressed names
 * can be nested so that parsing takes seconds, which would block the daemon.
 */
export const queryBytesMax = 2_048;

/** A label is the part of a name between two dots. Its length has six bits. */
export const labelBytesMax = 63;

/** On TCP, a message is preceded by its length in 16 bits. */
export const tcpMessageBytesMax = 65_535;

/** As many as the C library uses. */
export const upstreamsMax = 3;

/** Three attempts end before the client gives up and asks again (5 s in the C library). */
export const upstreamDeadlineMs = 1_500;

/** How long a silent upstream is asked last. */
export const silentUpstreamMs = 10_000;

/** Running upstream queries of the whole node. Each has a socket. */
export const forwardsMax = 1_024;

/** Running upstream queries of one container, so that it cannot block the others. */
export const forwardsPerContainerMax = 256;

/** Open TCP connections of the whole node and of one container. */
export const connectionsMax = 512;
export const connectionsPerContainerMax = 32;

/** Time between two queries on a connection; longer than three upstreams may take to answer. */
export const idleConnectionMs = 10_000;

/** After a hand-over, the old server closes connections that are idle for this long. */
export const drainingIdleMs = 1_000;

/** Holds a burst of some thousand queries while the daemon is busy. */
export const receiveBufferBytes = 1_048_576;

/** Remembered answers of the whole node. The cache is cleared when it is full, at 2 MiB. */
export const cachedAnswersMax = 4_096;
export const cachedMessageBytesMax = 256;

/** How long a client may take to try its search domains. It repeats a lost query after 5 s. */
export const searchMs = 10_000;

/** Names without an address that the node's containers have just asked for. */
export const vacantNamesMax = 4_096;
