/**
 * Size limits of the objects that users create. An object must fit into one log entry (1.5 MiB). A
 * service is stored with its previous spec, so an entry must hold two specs and the rest; each task
 * has its own copy of the spec.
 */

const KiB = 1024;

/** A service is found by its name, so the name must be a DNS label. */
export const nameLengthMax = 63;
/** Secrets and configs are not looked up in DNS; Swarm allows one more character. */
export const dataNameLengthMax = 64;
/** As in Swarm. A log entry holds the largest config. */
export const secretBytesMax = 500 * KiB;
export const configBytesMax = 1000 * KiB;
/** All secrets and configs of one service. A node receives and saves them together. */
export const serviceDataBytesMax = 8192 * KiB;
export const labelsMax = 1000;
export const labelsBytesMax = 128 * KiB;

/** One encoded spec of a service or a network. */
export const specBytesMax = 512 * KiB;
/** What a task copies from its service and its networks, in memory. It must fit into an entry. */
export const taskCopyBytesMax = 1024 * KiB;
/** Tasks of one service. With more, each pass over them would block the manager for too long. */
export const replicasMax = 100_000;
/** Completions of one job. Each of them causes a pass over all tasks, which must stay short. */
export const completionsMax = 10_000;

/** The longest time for which a node may keep its tasks while its daemon restarts. */
export const restartMsMax = 60 * 60_000;

/** The list of volumes in a node's description: about 300 with usual names. */
export const reportedVolumesBytesMax = 12 * KiB;

export const environmentMax = 2000;
export const environmentBytesMax = 256 * KiB;
/** All expanded templates of one container: as much as a config, and half the kernel's limit. */
export const templateLengthMax = 1024 * KiB;
/** A secret or config after its template was expanded. It can contain several others. */
export const expandedDataBytesMax = 4096 * KiB;
/** The kernel's limit. */
export const hostnameBytesMax = 64;
/** The kernel's limits for a path, and for one argument or variable of a process. */
export const pathBytesMax = 4 * KiB;
export const argumentBytesMax = 128 * KiB;
export const argumentsMax = 2000;
export const mountsMax = 500;
export const portsMax = 1000;
export const networksMax = 100;
/** The limit of DNS. */
export const aliasLengthMax = 253;
export const constraintsMax = 100;
export const preferencesMax = 10;
export const hostsMax = 500;
export const referencesMax = 500;
export const genericResourcesMax = 100;
/** For the short lists of a container: groups, capabilities, ulimits, sysctls, DNS servers. */
export const shortListMax = 200;
/** The sources and volumes in one question to a node, which must fit into one message. */
export const inspectedMountsMax = 200;

/** With less, a container gets no usable CPU time. */
export const nanoCpusMin = 1_000_000;
/** With less, the container runtime cannot start a process. */
export const memoryBytesMin = 4 * KiB * KiB;
/** The shortest interval of the health checks. */
export const healthDurationMsMin = 1;
/** The kernel accepts values from -1000 to 1000. */
export const oomScoreMax = 1000;
export const portMax = 65_535;

/** Subnets of one network. Each is compared with all others when a network is created. */
export const subnetsMax = 16;
export const reservedAddressesMax = 200;
/** A smaller subnet cannot hold a gateway, a virtual address and a task. */
export const subnetHostBitsMin = 3;
/** The VNI has 24 bits in a VXLAN header. */
export const vniMax = 2 ** 24 - 1;
/** The kernel's limit: 16 bytes including the final zero. */
export const interfaceNameLengthMax = 15;
/** IPv4 and IPv6 require these minimums of every link. */
export const mtuMin = 576;
export const mtuMinIpv6 = 1280;
/** The kernel's limit for a tunnel. */
export const mtuMax = 65_535 - 50;

/**
 * Part of the protocol. A node opens a new stream after this many heartbeats, so that the leader
 * checks its certificate again.
 */
export const heartbeatsPerStream = 16;

/** The networks of its machine that a node reports. Few machines have more, except routers. */
export const hostNetworksMax = 100;
