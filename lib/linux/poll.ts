/** Lets the event loop watch a descriptor that Node.js does not know. */
import { native, type PollHandle } from './native.ts';

/** koffi closes a handle that is collected as garbage. */
const handles = new Set<PollHandle>();

/**
 * Calls `callback` whenever the descriptor is ready or has an error. Call the returned function
 * before the descriptor is closed.
 */
export function onReady(
  fd: number,
  event: 'readable' | 'writable',
  callback: () => void,
  { keepsProcessAlive = true } = {},
): () => void {
  const events = { [event]: true };
  // koffi calls this outside Node's callback scope, where promises would not continue.
  const wake = (status: number): void => {
    setImmediate(() => {
      if (!handles.has(handle)) return;
      // libuv stops polling a socket that has an error, such as ENOBUFS.
      if (status < 0) handle.start(events, wake);
      callback();
    });
  };
  const handle = native().koffi.node.poll(fd, events, wake);
  if (!keepsProcessAlive) handle.unref();
  handles.add(handle);
  return () => {
    if (handles.delete(handle)) handle.close();
  };
}
