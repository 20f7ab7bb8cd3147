/** The plugins of the real machine: Docker's directories, and HTTP over their sockets. */
import { existsSync, type FSWatcher, watch } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { basename, dirname } from 'node:path';
import { systemClock } from '#lib/clock';
import { hasCode, messageOf } from '#lib/errors';
import { readAtMost } from '#lib/read-at-most';
import { printable } from '#lib/text/printable';
import type { PluginAddress, PluginHost, PluginReply } from './host.ts';
import { systemPaths } from './system-paths.ts';

const mediaType = 'application/vnd.docker.plugins.v1.2+json';
/** A list of about 20,000 volumes. */
const replyBytesMax = 4 * 1024 * 1024;
/** How often a directory that cannot be watched is read. */
const unwatchedMs = 20_000;

export const systemPluginHost: PluginHost = {
  socketDirectory: '/run/docker/plugins',
  specDirectories: ['/etc/docker/plugins', '/usr/lib/docker/plugins'],
  paths: systemPaths,
  send,
  watch: watchDirectories,
};

async function send(
  address: PluginAddress,
  method: string,
  body: string,
  signal: AbortSignal,
): Promise<PluginReply> {
  let isUnsent = true;
  try {
    const isTls = 'host' in address && address.tls !== undefined;
    const options = { ...(await optionsOf(address)), path: `/${method}`, signal };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (isTls ? httpsRequest : httpRequest)(options, resolve);
      request.on('socket', (socket) =>
        socket.once(isTls ? 'secureConnect' : 'connect', () => {
          isUnsent = false;
        }),
      );
      request.on('error', reject).end(body);
    });
    const bytes = await readAtMost(response, replyBytesMax);
    if (bytes !== undefined) return { status: response.statusCode ?? 0, body: bytes.toString() };
    return { failure: `its answer is larger than ${replyBytesMax} bytes`, isUnsent };
  } catch (error) {
    return { failure: reasonOf(error, address), isUnsent };
  }
}

/** Each call has its own connection, so that a failed one shows whether the plugin has seen it. */
async function optionsOf(address: PluginAddress): Promise<RequestOptions> {
  const headers = { accept: mediaType, 'content-type': mediaType };
  const common = { method: 'POST', agent: false, headers };
  if ('socket' in address) return { ...common, socketPath: address.socket };
  const { host, port, tls } = address;
  if (tls === undefined) return { ...common, host, port };
  const [ca, cert, key] = await Promise.all(
    [tls.caFile, tls.certFile, tls.keyFile].map((file) => (file ? readFile(file) : undefined)),
  );
  return { ...common, host, port, ca, cert, key, rejectUnauthorized: tls.isVerified };
}

function reasonOf(error: unknown, address: PluginAddress): string {
  const place = 'socket' in address ? address.socket : `${address.host}:${address.port}`;
  if (hasCode(error, 'ECONNREFUSED') || ('socket' in address && hasCode(error, 'ENOENT'))) {
    return `nothing listens on ${place}: start the plugin`;
  }
  if (hasCode(error, 'ECONNRESET', 'EPIPE')) return 'it has closed the connection';
  return printable(messageOf(error));
}

/** For a directory that is missing, it watches the nearest parent that exists. */
function watchDirectories(directories: readonly string[], listener: () => void): () => void {
  const watchers: Pick<FSWatcher, 'close'>[] = [];
  for (const wanted of directories) {
    let [directory, awaited] = [wanted, ''];
    while (!existsSync(directory)) [directory, awaited] = [dirname(directory), basename(directory)];
    try {
      const watcher = watch(directory, { persistent: false }, (_, name) => {
        if ([name, ''].includes(awaited) || name === basename(directory)) listener();
      });
      watchers.push(watcher.on('error', listener));
    } catch {
      // The node has run out of inotify watches, or the directory has just gone.
      const timer = systemClock.schedule(unwatchedMs, listener);
      watchers.push({ close: () => timer.cancel() });
    }
  }
  return () => {
    for (const watcher of watchers) watcher.close();
  };
}
