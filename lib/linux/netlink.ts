/**
 * Netlink sockets in any network namespace: requests, dumps and subscriptions. This file knows the
 * header of a message, and nothing about its body. An open socket keeps its namespace alive.
 */
import { closeSync } from 'node:fs';
import { constants } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { inNamespace } from './namespaces.ts';
import { call, checked, SystemError, tryCall } from './native.ts';
import { Attributes, aligned, headerBytes } from './netlink-format.ts';
import { onReady } from './poll.ts';
import { type Thread, tryCallsOn } from './threads.ts';

const protocols = { route: 0, netfilter: 12, generic: 16 } as const;
export type NetlinkProtocol = keyof typeof protocols;

const { EAGAIN, EINTR, EMSGSIZE, ENODEV } = constants.errno;
const netlinkFamily = 16;
/** SOCK_RAW, SOCK_NONBLOCK and SOCK_CLOEXEC. */
const socketType = 3 | 0x800 | 0x8_0000;
/** Levels and names of socket options. */
const option = {
  sendBuffer: [1, 32],
  receiveBuffer: [1, 33],
  join: [270, 1],
  shortErrors: [270, 10],
  errorTexts: [270, 11],
  deviceName: [1, 25],
  deviceIndex: [1, 62],
} as const;
const messageType = { error: 2, done: 3 } as const;
const messageFlag = { dumpInterrupted: 0x10, capped: 0x100 } as const;
/** MSG_TRUNC: `recv` returns the full length of a datagram that does not fit. */
const fullLength = 0x20;
const getDeviceName = 0x8910;
const errorTextAttribute = 1;
const deviceNameBytes = 16;

/** The kernel fills datagrams of at most 32 KiB, unless a single message is longer. */
const datagramBytesMax = 64 * 1024;
/** Requests up to this size fit the default send buffer. */
const smallRequestBytesMax = 100_000;
/** Room for some thousand errors or events. The kernel allocates only what is waiting. */
const receiveBufferBytes = 4 * 1024 * 1024;
/** A dump is repeated if its table changes meanwhile. */
const dumpAttemptsMax = 10;
/** Other work gets a turn after this many datagrams of a subscription. */
const datagramsPerTurnMax = 256;
/**
 * Closing a netfilter socket blocks until replaced rules are freed. It is therefore closed after
 * this delay, and on a worker if changes go on.
 */
const closeDelayMs = 100;

export interface NetlinkMessage {
  readonly type: number;
  readonly flags: number;
  /** In a reply: the position of the message that it answers. */
  readonly index: number;
  readonly body: Buffer;
}

export interface NetlinkFailure {
  /** The position of the refused message. */
  readonly index: number;
  readonly errno: number;
  /** The kernel's explanation; often empty. */
  readonly text: string;
}

export interface NetlinkReply {
  readonly messages: readonly NetlinkMessage[];
  readonly failures: readonly NetlinkFailure[];
}

/** Copies the messages out of a datagram. `length` is what `recv` returned. */
function messagesIn(buffer: Uint8Array, length: number): NetlinkMessage[] {
  if (length > buffer.length) throw new SystemError('read from netlink', EMSGSIZE);
  const bytes = Buffer.from(buffer.subarray(0, length));
  const messages: NetlinkMessage[] = [];
  for (let at = 0; at + headerBytes <= length;) {
    const end = at + Math.max(headerBytes, bytes.readUInt32LE(at));
    messages.push({
      type: bytes.readUInt16LE(at + 4),
      flags: bytes.readUInt16LE(at + 6),
      index: bytes.readUInt32LE(at + 8) - 1,
      body: bytes.subarray(at + headerBytes, end),
    });
    at = aligned(end);
  }
  return messages;
}

/** The error in an acknowledgement or at the end of a dump, if there is one. */
function failureIn({ type, flags, index, body }: NetlinkMessage): NetlinkFailure | undefined {
  const errno = body.length < 4 ? 0 : -body.readInt32LE(0);
  if (errno <= 0) return undefined;
  let at = 4;
  if (type === messageType.error)
    at += flags & messageFlag.capped ? headerBytes : aligned(body.readUInt32LE(4));
  return { index, errno, text: new Attributes(body, at).text(errorTextAttribute) ?? '' };
}

function setOption(fd: number, name: keyof typeof option, value: number): number {
  return tryCall('setsockopt', fd, ...option[name], Int32Array.of(value), 4);
}

function openSocket(protocol: NetlinkProtocol, netnsPath: string | undefined): number {
  const fd = inNamespace(netnsPath, () =>
    call('open a netlink socket', 'socket', netlinkFamily, socketType, protocols[protocol]),
  );
  // The socket works without these options, of which the first needs privileges.
  setOption(fd, 'receiveBuffer', receiveBufferBytes);
  setOption(fd, 'shortErrors', 1);
  setOption(fd, 'errorTexts', 1);
  return fd;
}

/** For reads on the main thread, whose result is copied at once. */
let mainBuffer: Uint8Array | undefined;

function receive(fd: number): NetlinkMessage[] | number {
  mainBuffer ??= new Uint8Array(datagramBytesMax);
  const length = tryCall('recv', fd, mainBuffer, mainBuffer.length, fullLength);
  return length < 0 ? length : messagesIn(mainBuffer, length);
}

/** Takes one request at a time. All methods throw `SystemError`. */
export class NetlinkSocket {
  readonly #fd: number;
  #sharedBuffer: Uint8Array | undefined;

  constructor(fd: number) {
    this.#fd = fd;
  }

  /**
   * The index of a device in the socket's namespace. It binds the socket to the device, which
   * netlink ignores. SIOCGIFINDEX would wait for modprobe if the device is missing. Errors: ENODEV.
   */
  indexOf(device: string): number {
    const purpose = `find the device ${device}`;
    const name = Buffer.from(device);
    if (name.length === 0 || name.length >= deviceNameBytes) throw new SystemError(purpose, ENODEV);
    call(purpose, 'setsockopt', this.#fd, ...option.deviceName, name, name.length);
    const index = new Int32Array(1);
    call(purpose, 'getsockopt', this.#fd, ...option.deviceIndex, index, Int32Array.of(4));
    return index[0] ?? 0;
  }

  /** The name of the device with an index; undefined if there is none. */
  nameOf(index: number): string | undefined {
    const request = Buffer.alloc(40);
    request.writeInt32LE(index, deviceNameBytes);
    if (tryCall('ioctl', this.#fd, getDeviceName, request) < 0) return undefined;
    return request.toString('utf8', 0, request.indexOf(0));
  }

  /**
   * Sends whole messages in one datagram, and numbers them. The kernel handles them during the
   * call, so a message without a failure has succeeded and needs no NLM_F_ACK. The routing
   * protocol goes on after a failure. Errors: ENOBUFS if answers were lost.
   */
  async send(messages: readonly Uint8Array[], thread: Thread = 'main'): Promise<NetlinkReply> {
    await this.#write(messages, thread);
    const reply = { messages: [] as NetlinkMessage[], failures: [] as NetlinkFailure[] };
    for (;;) {
      const received = receive(this.#fd);
      if (received === -EAGAIN) return reply;
      if (typeof received === 'number') {
        while (Array.isArray(receive(this.#fd)));
        throw new SystemError('read from netlink', -received);
      }
      for (const message of received) {
        const failure = message.type > messageType.done ? undefined : failureIn(message);
        if (failure !== undefined) reply.failures.push(failure);
        if (message.type > messageType.done) reply.messages.push(message);
      }
    }
  }

  /**
   * Sends a request with NLM_F_DUMP and returns the messages that `keep` accepts. Other work runs
   * between the parts of the answer. Errors: EINTR if the table does not stop changing.
   */
  async dump(
    request: Uint8Array,
    thread: Thread = 'main',
    keep: (message: NetlinkMessage) => boolean = () => true,
  ): Promise<NetlinkMessage[]> {
    for (let attempt = 0; attempt < dumpAttemptsMax; attempt++) {
      await this.#write([request], thread);
      const kept: NetlinkMessage[] = [];
      let isConsistent = true;
      let last: NetlinkMessage | undefined;
      while (last === undefined) {
        // A repeated dump takes no breaks, in which the table would change again.
        if (attempt === 0) await nextTurn();
        for (const message of await this.#read(thread)) {
          if (message.flags & messageFlag.dumpInterrupted) isConsistent = false;
          if (message.type <= messageType.done) last = message;
          else if (keep(message)) kept.push(message);
        }
      }
      const failure = failureIn(last);
      if (failure !== undefined) throw new SystemError('list a table', failure.errno, failure.text);
      if (isConsistent) return kept;
    }
    throw new SystemError('list a table', EINTR, 'it keeps changing');
  }

  async #write(messages: readonly Uint8Array[], thread: Thread): Promise<void> {
    if (messages.length === 0) return;
    const bytes = Buffer.alloc(messages.reduce((sum, { length }) => sum + aligned(length), 0));
    let at = 0;
    for (const [index, message] of messages.entries()) {
      bytes.set(message, at);
      bytes.writeUInt32LE(index + 1, at + 8);
      at += aligned(message.length);
    }
    if (bytes.length > smallRequestBytesMax) setOption(this.#fd, 'sendBuffer', bytes.length);
    const result = await tryCallsOn(thread, ['send', this.#fd, bytes, bytes.length, 0]);
    checked('write to netlink', result);
  }

  /** Reads a part of a dump. The kernel prepares the next part during this call. */
  async #read(thread: Thread): Promise<NetlinkMessage[]> {
    if (thread === 'main') {
      const received = receive(this.#fd);
      if (typeof received === 'number') throw new SystemError('read from netlink', -received);
      return received;
    }
    this.#sharedBuffer ??= new Uint8Array(new SharedArrayBuffer(datagramBytesMax));
    const buffer = this.#sharedBuffer;
    const length = await tryCallsOn(thread, ['recv', this.#fd, buffer, buffer.length, fullLength]);
    return messagesIn(buffer, checked('read from netlink', length));
  }
}

const unclosed: number[] = [];
let lastUseMs = 0;

function closeSocket(protocol: NetlinkProtocol, fd: number): void {
  if (protocol !== 'netfilter') {
    closeSync(fd);
    return;
  }
  unclosed.push(fd);
  lastUseMs = performance.now();
  if (unclosed.length > 1) return;
  setTimeout(() => {
    const thread = performance.now() - lastUseMs > closeDelayMs / 2 ? 'main' : 'slow';
    // A worker cannot start when no descriptor is free.
    for (const each of unclosed.splice(0))
      tryCallsOn(thread, ['close', each]).catch(() => tryCall('close', each));
  }, closeDelayMs).unref();
}

/** Runs `work` with a new socket in a namespace, or in that of this process without a path. */
export async function withNetlink<T>(
  protocol: NetlinkProtocol,
  netnsPath: string | undefined,
  work: (socket: NetlinkSocket) => Promise<T>,
): Promise<T> {
  const fd = openSocket(protocol, netnsPath);
  try {
    return await work(new NetlinkSocket(fd));
  } finally {
    closeSocket(protocol, fd);
  }
}

export interface NetlinkListener {
  onMessage(message: NetlinkMessage, socket: Pick<NetlinkSocket, 'nameOf'>): void;
  /** Messages were lost, usually because too many came at once. The subscription goes on. */
  onLoss(): void;
}

/**
 * Passes on the messages of multicast groups, such as RTNLGRP_LINK, from now until the returned
 * function is called. The subscription does not keep the process alive.
 */
export function subscribe(
  protocol: NetlinkProtocol,
  netnsPath: string | undefined,
  groups: readonly number[],
  listener: NetlinkListener,
): () => void {
  const fd = openSocket(protocol, netnsPath);
  const socket = new NetlinkSocket(fd);
  let isOpen = true;
  const drain = (): void => {
    for (let count = 0; isOpen && count < datagramsPerTurnMax; count++) {
      const received = receive(fd);
      if (received === -EAGAIN) return;
      if (typeof received === 'number') listener.onLoss();
      else for (const message of received) if (isOpen) listener.onMessage(message, socket);
    }
  };
  try {
    const address = Buffer.alloc(12);
    address.writeUInt16LE(netlinkFamily);
    call('bind a netlink socket', 'bind', fd, address, address.length);
    for (const group of groups)
      checked(`join netlink group ${group}`, setOption(fd, 'join', group));
  } catch (error) {
    closeSync(fd);
    throw error;
  }
  const stop = onReady(fd, 'readable', drain, { keepsProcessAlive: false });
  return () => {
    if (!isOpen) return;
    isOpen = false;
    stop();
    closeSocket(protocol, fd);
  };
}
