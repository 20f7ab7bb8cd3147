/** Sends the operations of rtnetlink, and reports which of them the kernel has refused. */
import { closeSync, openSync } from 'node:fs';
import { isErrno, SystemError } from '#lib/linux/native';
import { type NetlinkSocket, withNetlink } from '#lib/linux/netlink';
import type { Thread } from '#lib/linux/threads';
import { nextTurn } from '#lib/slices';
import type { Operation, RoutingOperation } from './operations.ts';
import { encodeGroupDeletion, encodeRouting, type Names } from './routing-messages.ts';

/** The kernel handles so many messages in about a millisecond. */
const messagesPerSendMax = 128;

export interface Refusal {
  readonly operation: Operation;
  readonly error: unknown;
}

/** Goes on after a refused operation, so that one bad entry does not keep the others out. */
export async function sendRouting(
  netnsPath: string | undefined,
  operations: readonly RoutingOperation[],
  netnsDirectory: string,
): Promise<Refusal[]> {
  // Changes of links can load modules or wait for the kernel's readers.
  const thread = operations.some(({ kind }) => kind.endsWith('-link')) ? 'quick' : 'main';
  const refusals: Refusal[] = [];
  await withNetlink('route', netnsPath, async (socket) => {
    let start = 0;
    for (const [index, { kind }] of operations.entries()) {
      const end = index + 1;
      const isFull = end - start === messagesPerSendMax;
      // Later messages contain the index of a new link.
      if (kind !== 'add-link' && !isFull && end < operations.length) continue;
      refusals.push(...(await send(socket, operations.slice(start, end), netnsDirectory, thread)));
      start = end;
      if (isFull) await nextTurn();
    }
  });
  return refusals;
}

/** Deletes the links with one wait, on the thread for slow calls. */
export function deleteLinks(
  netnsPath: string | undefined,
  links: readonly string[],
): Promise<Refusal[]> {
  return withNetlink('route', netnsPath, async (socket) => {
    // If the group fails, the deletions by name tell which link is at fault.
    if (links.length > 1) await socket.send(encodeGroupDeletion(links), 'slow');
    const operations = links.map((name) => ({ kind: 'delete-link', name }) as const);
    return send(socket, operations, '', 'slow');
  });
}

async function send(
  socket: NetlinkSocket,
  operations: readonly RoutingOperation[],
  netnsDirectory: string,
  thread: Thread,
): Promise<Refusal[]> {
  const descriptors: number[] = [];
  const indexes = new Map<string, number>();
  const names: Names = {
    indexOf: (device) => indexes.getOrInsertComputed(device, () => socket.indexOf(device)),
    descriptorOf(namespace) {
      const descriptor = openSync(`${netnsDirectory}/${namespace}`, 'r');
      descriptors.push(descriptor);
      return descriptor;
    },
  };
  const errors = new Map<number, unknown>();
  const encoded = operations.flatMap((operation, at) => {
    try {
      return [{ at, message: encodeRouting(operation, names) }];
    } catch (error) {
      errors.set(at, error);
      return [];
    }
  });
  try {
    const { failures } = await socket.send(
      encoded.map(({ message }) => message),
      thread,
    );
    for (const { index, errno, text } of failures)
      errors.set(encoded[index]?.at ?? 0, new SystemError('make the change', errno, text));
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
  return operations.flatMap((operation, at) => {
    const error = errors.get(at);
    return error === undefined || isAlreadyGone(operation, error) ? [] : [{ operation, error }];
  });
}

function isAlreadyGone({ kind }: RoutingOperation, error: unknown): boolean {
  return kind.startsWith('delete-') && isErrno(error, 'ENODEV', 'ENOENT', 'ESRCH', 'EADDRNOTAVAIL');
}
