/**
 * Tells which process and user are at the other end of a connection to the API's unix socket, as the
 * kernel recorded it when they connected.
 */
import { readFileSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { SystemError } from '#lib/linux/native';
import { peerOf } from '#lib/linux/sockets';
import type { Requester } from '#machine/containers/exec-record';

/** The kernel's value for processes that no user's login has started. */
const noLogin = 2 ** 32 - 1;

/** Call it before the connection can end. Returns an empty object if the kernel does not tell. */
export async function requesterOf(socket: Duplex): Promise<Requester> {
  const { _handle: handle } = socket as { readonly _handle?: { readonly fd?: number } };
  const fd = handle?.fd ?? -1;
  if (fd < 0) return {};
  try {
    const peer = peerOf(fd);
    const loginUid = loginUidOf(peer.pid);
    return { ...peer, ...(loginUid === noLogin ? {} : { loginUid }) };
  } catch (error) {
    if (error instanceof SystemError) return {};
    throw error;
  }
}

function loginUidOf(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/loginuid`, 'utf8'));
  } catch {
    // The process has ended, is in another pid namespace, or the kernel keeps no audit data.
    return noLogin;
  }
}
