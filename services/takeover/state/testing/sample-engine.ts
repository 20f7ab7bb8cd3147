/** A Docker Engine for tests, which answers from a table on a socket in a temporary directory. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { Sample } from './samples.ts';

export interface SampleEngine {
  readonly dockerHost: string;
  /** By path without the version. A function is called for each request; undefined never answers. */
  readonly answers: Record<string, unknown>;
  /** The URLs of the requests. */
  readonly seen: readonly string[];
}

/** Returns the result of `use`. The Engine answers as that of the sample did. */
export async function withEngine<T>(
  { api, dockerRoot }: Sample,
  use: (engine: SampleEngine) => Promise<T>,
): Promise<T> {
  const info = { ...(api['/info'] as object), DockerRootDir: dockerRoot };
  const answers: Record<string, unknown> = { ...api, '/info': info };
  const seen: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    seen.push(url);
    const answer = answers[url.replace(/^\/v[\d.]+\//, '/')];
    const body = typeof answer === 'function' ? answer() : answer;
    if (body !== undefined) response.end(JSON.stringify(body));
  });
  const socket = join(dockerRoot, 'engine.sock');
  await once(server.listen(socket), 'listening');
  try {
    return await use({ dockerHost: `unix://${socket}`, answers, seen });
  } finally {
    server.closeAllConnections();
    await once(server.close(), 'close');
  }
}
