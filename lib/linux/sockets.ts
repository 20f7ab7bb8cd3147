/** Sockets that Node.js cannot open or ask. All functions throw `SystemError`. */
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { nextTurn } from '../slices.ts';
import { inNamespace } from './namespaces.ts';
import { call, checked, SystemError, tryCall } from './native.ts';
import { addressBytes, inet, inet6 } from './netlink-format.ts';
import { onReady } from './poll.ts';

const unixFamily = 1;
/** With SOCK_NONBLOCK and SOCK_CLOEXEC. */
const socketTypes = { tcp: 1 | 0x8_0800, udp: 2 | 0x8_0800 } as const;
const rawSocket = { type: 3 | 0x8_0800, protocol: 255 } as const;
/** The kernel delivers so many packets in a few milliseconds. */
const packetsPerTurnMax = 128;
const receivedBytesMax = 256;
const socketLevel = 1;
const option = { reuseAddress: 2, peerCredentials: 17 } as const;
const unixPathBytesMax = 107;
const noSignal = 0x4000;

/** Returns `fd` after `prepare`, and closes it if that fails. */
function prepared(fd: number, prepare: () => void): number {
  try {
    prepare();
    return fd;
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

export interface SocketAddress {
  readonly protocol: keyof typeof socketTypes;
  /** An IPv4 address. */
  readonly address: string;
  readonly port: number;
}

/** Returns the descriptor of a bound socket in a namespace, for `bind` or `listen` of Node.js. */
export function openSocket(
  netnsPath: string | undefined,
  { protocol, address, port }: SocketAddress,
): number {
  const purpose = `bind a ${protocol.toUpperCase()} socket`;
  const bytes = addressBytes(address);
  if (bytes?.length !== 4) throw new SystemError(purpose, constants.errno.EAFNOSUPPORT);
  const name = socketName(bytes, port);
  const fd = inNamespace(netnsPath, () => call(purpose, 'socket', inet, socketTypes[protocol], 0));
  return prepared(fd, () => {
    if (protocol === 'tcp')
      call(purpose, 'setsockopt', fd, socketLevel, option.reuseAddress, Int32Array.of(1), 4);
    call(purpose, 'bind', fd, name, name.length);
  });
}

/**
 * Connects to an IPv4 or IPv6 address from inside a namespace. Node.js would create the socket
 * later, outside of it. Each direction of the connection ends by itself.
 */
export async function connectTcp(
  netnsPath: string | undefined,
  { address, port }: Omit<SocketAddress, 'protocol'>,
  signal: AbortSignal,
): Promise<Socket> {
  const purpose = `connect to port ${port} of ${address}`;
  const bytes = addressBytes(address);
  if (bytes === undefined) throw new SystemError(purpose, constants.errno.EAFNOSUPPORT);
  const name = socketName(bytes, port);
  const open = (): number => call(purpose, 'socket', name.readUInt16LE(), socketTypes.tcp, 0);
  const fd = inNamespace(netnsPath, open);
  try {
    // Another call reports the result. Within a namespace, it is usually known at once.
    for (;;) {
      signal.throwIfAborted();
      const result = tryCall('connect', fd, name, name.length);
      if (result === -constants.errno.EALREADY) await untilWritable(fd, signal);
      else if (result !== -constants.errno.EINPROGRESS) {
        checked(purpose, result);
        return new Socket({ fd, readable: true, writable: true, allowHalfOpen: true });
      }
    }
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

/** A `sockaddr_in` or `sockaddr_in6` for the 4 or 16 bytes of an address. */
function socketName(address: Buffer, port: number): Buffer {
  const name = Buffer.alloc(28);
  name.writeUInt16LE(address.length === 4 ? inet : inet6);
  name.writeUInt16BE(port, 2);
  name.set(address, address.length === 4 ? 4 : 8);
  return name;
}

export interface RawPacket {
  /** With its IP header. */
  readonly data: Buffer;
  /** The IPv4 or IPv6 address whose route the packet takes. */
  readonly receiver: Buffer;
}

/** Sends packets from a namespace. One that has no route or finds a full queue is lost. */
export async function sendPackets(
  netnsPath: string | undefined,
  packets: readonly RawPacket[],
): Promise<void> {
  const { type, protocol } = rawSocket;
  const sockets = new Map<number, number>();
  try {
    for (const [index, { data, receiver }] of packets.entries()) {
      const family = receiver.length === 4 ? inet : inet6;
      const open = (): number => call('open a raw socket', 'socket', family, type, protocol);
      const fd = sockets.get(family) ?? inNamespace(netnsPath, open);
      sockets.set(family, fd);
      const name = socketName(receiver, 0);
      tryCall('sendto', fd, data, data.length, 0, name, name.length);
      if ((index + 1) % packetsPerTurnMax === 0) await nextTurn();
    }
  } finally {
    for (const fd of sockets.values()) closeSync(fd);
  }
}

/**
 * The first packets of an IP protocol that pass the firewall to a local address during `wait`. They
 * lack their IP headers, and long ones are cut off.
 */
export async function receivePackets(
  address: string,
  protocol: number,
  wait: () => Promise<void>,
): Promise<Buffer[]> {
  const purpose = `listen for IP protocol ${protocol} on ${address}`;
  const bytes = addressBytes(address);
  if (bytes === undefined) throw new SystemError(purpose, constants.errno.EAFNOSUPPORT);
  const name = socketName(bytes, 0);
  const fd = call(purpose, 'socket', name.readUInt16LE(), rawSocket.type, protocol);
  try {
    call(purpose, 'bind', fd, name, name.length);
    await wait();
    const packets: Buffer[] = [];
    while (packets.length < packetsPerTurnMax) {
      const data = Buffer.alloc(receivedBytesMax);
      const size = tryCall('recv', fd, data, data.length, 0);
      if (size < 0) break;
      // The kernel removes only the header of IPv6.
      packets.push(data.subarray(bytes.length === 4 ? 4 * (data.readUInt8() & 0xf) : 0, size));
    }
    return packets;
  } finally {
    closeSync(fd);
  }
}

/** The process at the other end of a unix socket, as the kernel recorded it when it connected. */
export function peerOf(fd: number): { readonly pid: number; readonly uid: number } {
  const credentials = new Int32Array(3);
  const size = Int32Array.of(credentials.byteLength);
  const request = [fd, socketLevel, option.peerCredentials, credentials, size] as const;
  call('identify the client', 'getsockopt', ...request);
  const [pid = 0, uid = 0] = credentials;
  return { pid, uid: uid >>> 0 };
}

/** Returns the descriptor of a datagram socket that is connected to a path such as /dev/log. */
export function connectUnixDatagrams(path: string): number {
  const purpose = `connect to ${path}`;
  if (Buffer.byteLength(path) > unixPathBytesMax)
    throw new SystemError(purpose, constants.errno.ENAMETOOLONG);
  const name = Buffer.from(`\0\0${path}\0`);
  name.writeUInt16LE(unixFamily);
  const fd = call(purpose, 'socket', unixFamily, socketTypes.udp, 0);
  return prepared(fd, () => call(purpose, 'connect', fd, name, name.length));
}

/**
 * Sends a datagram, and waits while the receiver's queue is full. Only one call may wait on a
 * descriptor. After `signal` aborts, the descriptor is not used again.
 */
export async function sendDatagram(
  fd: number,
  data: Uint8Array,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    signal.throwIfAborted();
    const result = tryCall('send', fd, data, data.length, noSignal);
    if (result >= 0) return;
    if (result !== -constants.errno.EAGAIN) throw new SystemError('send a datagram', -result);
    await untilWritable(fd, signal);
  }
}

/** Also resolves when `signal` aborts. */
function untilWritable(fd: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      stop();
      signal.removeEventListener('abort', done);
      resolve();
    };
    const stop = onReady(fd, 'writable', done);
    signal.addEventListener('abort', done);
  });
}
