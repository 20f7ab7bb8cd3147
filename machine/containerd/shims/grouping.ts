/**
 * Decides which containers share a shim. A shim that dies kills all its containers, and one that
 * hangs in a creation answers no call about the others. Pure.
 */
import { isNativeRuntime, plainRuntime } from '#model/service/runtimes';
import { needsRunSpec } from '../../oci/run-spec.ts';
import type { ContainerRequest, Replica } from '../../runtime/types.ts';

/** The most containers that one dead shim can kill. Ten save nine tenths of the shims' memory. */
export const membersMax = 10;
/** A shim takes this many containers in its life, which bounds whatever it leaks. */
export const admissionsMax = 100;
/**
 * A shim creates one container at a time. Two shims of a stack keep up with this process, so a
 * further container waits for one of them.
 */
const creationsMax = 2;
/** The runtime's own work counts against the limit. Below a tenth of a core, it takes seconds. */
const nanoCpusMin = 1e8;

export interface Group {
  readonly stack: string;
  /** By container id, including the one that is being created. */
  readonly members: ReadonlyMap<string, Replica>;
  readonly admissions: number;
  /** Whether its shim is creating a container. */
  readonly isBusy: boolean;
  /** A closed group takes no further container. */
  readonly isClosed: boolean;
}

/** Whether it has data on the node, or uses something outside of Shoal that may not answer. */
function reachesOutside({ secretEnv: _, ...request }: ContainerRequest): boolean {
  const { mounts, namespaces = {}, annotations = {}, cgroupParent, runMsMax } = request;
  return (
    mounts.some(({ type, isInternal }) => type !== 'tmpfs' && !isInternal) ||
    // Apart from the variables of secrets, a run's spec has devices and other containers' parts.
    needsRunSpec(request) ||
    Object.keys({ ...namespaces, ...annotations }).length > 0 ||
    cgroupParent !== undefined ||
    runMsMax !== undefined
  );
}

/** Returns undefined if the container needs a shim of its own. */
export function sharingReplica(
  request: ContainerRequest,
  runtime = plainRuntime,
): Replica | undefined {
  const { tty, openStdin, resources } = request;
  const isThrottled = resources.nanoCpus > 0 && resources.nanoCpus < nanoCpusMin;
  const isAlone = !isNativeRuntime(runtime) || tty || openStdin || isThrottled;
  return isAlone || reachesOutside(request) ? undefined : request.replica;
}

function slotsIn({ members }: Group, serviceId: string): number[] {
  return [...members.values()].filter((one) => one.serviceId === serviceId).map(({ slot }) => slot);
}

/**
 * Whether another shim keeps a replica of the service. A node loses its highest slots first when a
 * service is scaled down, so that replica must outlast all but one of the group's. A slot that is in
 * the group, too, does not count: one of its two containers is about to be replaced.
 */
function leavesReplica(group: Group, others: readonly Group[], replica: Replica): boolean {
  const slots = [...slotsIn(group, replica.serviceId), replica.slot].sort((a, b) => a - b);
  const [, second] = slots;
  if (second === undefined) return true;
  const outside = others.flatMap((other) => slotsIn(other, replica.serviceId));
  return outside.some((slot) => slot < second && !slots.includes(slot));
}

/** Returns the group to join, or says to start a new one, or to ask again after a creation. */
export function chooseGroup<G extends Group>(
  all: Iterable<G>,
  replica: Replica,
): G | 'new' | 'wait' {
  const groups = [...all].filter(({ stack }) => stack === replica.stack);
  const open = groups.filter(({ isClosed }) => !isClosed);
  const fullest = open
    .filter((one) => !one.isBusy && one.members.size < membersMax && one.admissions < admissionsMax)
    .sort((a, b) => b.members.size - a.members.size)
    .find((one) => leavesReplica(one, groups, replica));
  if (fullest !== undefined) return fullest;
  return open.filter(({ isBusy }) => isBusy).length < creationsMax ? 'new' : 'wait';
}
