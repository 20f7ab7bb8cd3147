/**
 * Ends and checks the TCP connections that pass a sandbox, also idle ones of clients on other machines.
 *
 * A reset counts only with the exact sequence number, which the sandbox does not know. So it sends a
 * SYN in the name of the missing end. The remaining end answers with an acknowledgement (RFC 5961,
 * section 4), and that has the number. If the connection has `endedMark`, a rule resets it.
 */
import { type Clock, sleep } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { ipPacket } from '#lib/ip/packet';
import { withNetlink } from '#lib/linux/netlink';
import { attribute } from '#lib/linux/netlink-format';
import { type RawPacket, sendPackets } from '#lib/linux/sockets';
import { endedMark } from '../names.ts';
import {
  type AddressTest,
  changeFlows,
  cta,
  type Flow,
  hasFlows,
  listFlows,
  oneOf,
  type Tuple,
  udp,
} from './conntrack.ts';
import type { ConnectionsOperation } from './operations.ts';
import { bigEndian } from './wire.ts';

const tcpState = { synSent: 1, established: 3 } as const;
const tcpFlags = { syn: 0x02, synAck: 0x12 } as const;
const headerBytes = 20;
/** A socket answers at most two SYNs a second, and another node may have just sent one. */
const repeatPausesMs = [600, 1_200, 2_400];
const ended = Number(endedMark);

/** Errors: `SystemError`. */
export async function changeConnections(
  netnsPath: string | undefined,
  { kind, addresses }: ConnectionsOperation,
  clock: Clock | undefined,
): Promise<void> {
  if (!hasFlows(netnsPath)) return;
  const isTarget = oneOf(addresses);
  await withNetlink('netfilter', netnsPath, async (socket) => {
    const flows = await listFlows(socket, (flow) => involves(flow, isTarget));
    const those = (action: Action): Flow[] =>
      flows.filter((flow) => actionFor(kind, flow, isTarget) === action);
    const reset = those('reset');
    await changeFlows(socket, [
      ...reset.map((flow) => flow.request('change', attribute(cta.mark, bigEndian(ended)))),
      ...those('forget').map((flow) => flow.request('delete')),
    ]);
    await sendPackets(netnsPath, [
      ...(kind === 'end-balanced' ? reset.map(challengeOfServer) : []),
      ...those('challenge server').map(challengeOfServer),
      ...[...reset, ...those('challenge')].map((flow) => challengeOf(flow, isTarget)),
    ]);
    const hasRelayed = kind === 'end-balanced' && flows.some((flow) => isRelayed(flow, isTarget));
    if ((reset.length > 0 || hasRelayed) && clock !== undefined)
      void repeatChallenges(netnsPath, isTarget, clock);
  });
}

type Action = 'keep' | 'forget' | 'challenge' | 'challenge server' | 'reset';

/** The flow comes from a target or leads to one. */
function actionFor(kind: ConnectionsOperation['kind'], flow: Flow, isTarget: AddressTest): Action {
  const { protocol, source: server } = flow.tuple('reply');
  if (flow.tcpState !== tcpState.established) {
    if (kind === 'check-connections' || kind === 'check-relayed' || !isTarget(server))
      return 'keep';
    const isMovable = protocol === udp || flow.tcpState === tcpState.synSent;
    return kind !== 'rebalance-flows' || isMovable ? 'forget' : 'keep';
  }
  switch (kind) {
    case 'end-connections':
      return 'reset';
    case 'end-balanced':
      return isTarget(server) && !flow.tuple('original').destination.equals(server)
        ? 'reset'
        : 'keep';
    case 'check-connections':
      return 'challenge';
    case 'check-relayed':
      return isRelayed(flow, isTarget) ? 'challenge server' : 'keep';
    case 'rebalance-flows':
      return 'keep';
  }
}

/** The mesh marks a connection with the node that has passed it on. */
function isRelayed(flow: Flow, isTarget: AddressTest): boolean {
  return flow.mark !== 0 && isTarget(flow.tuple('reply').source);
}

/**
 * Runs in the background. If it fails, a marked connection is still reset by its next packet. It also
 * asks the servers of relayed connections: the node that has reset the client cannot repeat that.
 */
async function repeatChallenges(
  netnsPath: string | undefined,
  isTarget: AddressTest,
  clock: Clock,
): Promise<void> {
  const isLeft = (flow: Flow): boolean =>
    flow.tcpState === tcpState.established &&
    (flow.mark === ended ? involves(flow, isTarget) : isRelayed(flow, isTarget));
  try {
    for (const pauseMs of repeatPausesMs) {
      await sleep(clock, pauseMs);
      const left = await withNetlink('netfilter', netnsPath, (socket) => listFlows(socket, isLeft));
      if (left.length === 0) return;
      await sendPackets(
        netnsPath,
        left.map((flow) => (flow.mark === ended ? challengeOf : challengeOfServer)(flow, isTarget)),
      );
    }
  } catch (error) {
    // The sandbox may have gone with its last container.
    if (!isShoalError(error) && !(error instanceof Error && 'errno' in error)) throw error;
  }
}

function involves(flow: Flow, isTarget: AddressTest): boolean {
  const { source, destination } = flow.tuple('reply');
  return isTarget(source) || isTarget(destination);
}

/**
 * Repeats the target's part of the handshake. Connection tracking on the way translates these
 * packets whatever their sequence number is, and would take any other for invalid.
 */
function challengeOf(flow: Flow, isTarget: AddressTest): RawPacket {
  const [original, reply] = [flow.tuple('original'), flow.tuple('reply')];
  return isTarget(reply.source)
    ? { receiver: original.source, data: encodePacket(reply, tcpFlags.synAck) }
    : challengeOfServer(flow);
}

function challengeOfServer(flow: Flow): RawPacket {
  const data = encodePacket(flow.tuple('original'), tcpFlags.syn);
  return { receiver: flow.tuple('reply').source, data };
}

function encodePacket(tuple: Tuple, flags: number): Buffer {
  const segment = Buffer.alloc(headerBytes);
  segment.writeUInt16BE(tuple.sourcePort, 0);
  segment.writeUInt16BE(tuple.destinationPort, 2);
  segment.set([(headerBytes / 4) << 4, flags], 12);
  return ipPacket(tuple, segment, 16);
}
