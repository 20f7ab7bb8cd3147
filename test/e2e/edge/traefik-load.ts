/** Clients that verify certificates, with new and kept connections, by HTTP/1.1 and HTTP/2. */
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { Agent } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { type Ask, type Echo, echo } from './client.ts';

/** Requests last this long, so that a change always meets some. */
const requestMs = 50;
const path = `/?ms=${requestMs}`;
const patienceMs = 10_000;

interface Visitor {
  readonly name: string;
  request(): Promise<Echo>;
  close(): void;
}

function http1(ask: Ask, isKept: boolean): Visitor {
  const agent = new Agent({ keepAlive: isKept, maxCachedSessions: 0 });
  return {
    name: `${ask.host}, HTTP/1.1, ${isKept ? 'kept' : 'new'}`,
    request: () => echo({ ...ask, path, body: 'order', agent, patienceMs }),
    close: () => agent.destroy(),
  };
}

function http2({ gate, host, ca }: Ask, isKept: boolean): Visitor {
  let session: ClientHttp2Session | undefined;
  const createConnection = (): ReturnType<typeof connect> =>
    connect({ path: gate, servername: host, ca, ALPNProtocols: ['h2'] });
  const request = async (): Promise<Echo> => {
    if (!isKept) session?.close();
    if (session === undefined || session.closed || session.destroyed) {
      session = connectHttp2(`https://${host}`, { createConnection }).on('error', () => undefined);
    }
    const signal = AbortSignal.timeout(patienceMs);
    const stream = session.request({ ':path': path, ':method': 'POST' }, { signal }).end('order');
    // A stream whose connection closes can end without a response and without an error.
    let status: number | undefined;
    stream.on('response', (headers) => {
      status = headers[':status'];
    });
    const body = await text(stream);
    if (status !== 200) throw new Error(`status ${status}: ${body}`);
    return JSON.parse(body);
  };
  const name = `${host}, HTTP/2, ${isKept ? 'kept' : 'new'}`;
  return { name, request, close: () => session?.destroy() };
}

/** Only Traefik sends this header. */
export function proxyOf({ headers }: Echo): 'traefik' | 'edge' {
  return 'x-forwarded-server' in headers ? 'traefik' : 'edge';
}

export interface Visits {
  requests: number;
  readonly failures: string[];
  /** The most time that one client has spent between successes that had failures between them. */
  interruptionMs: number;
}

/** Runs `work` while four clients for each of `asks` send one request after the other. */
export async function underLoad(asks: readonly Ask[], work: () => Promise<void>): Promise<Visits> {
  const visits: Visits = { requests: 0, failures: [], interruptionMs: 0 };
  let isOver = false;
  const visit = async ({ name, request, close }: Visitor): Promise<void> => {
    let [servedMs, lostMs, hasFailed] = [performance.now(), 0, false];
    // A few more requests show what the last change has left behind.
    for (let more = 5; more > 0; more -= Number(isOver)) {
      visits.requests++;
      try {
        await request();
        if (hasFailed) lostMs += performance.now() - servedMs - requestMs;
        [servedMs, hasFailed] = [performance.now(), false];
      } catch (error) {
        visits.failures.push(`${name}: ${error}`);
        hasFailed = true;
        await sleep(requestMs);
      }
    }
    visits.interruptionMs = Math.max(visits.interruptionMs, Math.round(lostMs));
    close();
  };
  const visitors = asks.flatMap((ask) =>
    [true, false].flatMap((isKept) => [http1(ask, isKept), http2(ask, isKept)]),
  );
  await Promise.all(visitors.map(({ request }) => request()));
  const running = Promise.all(visitors.map(visit));
  try {
    await work();
  } finally {
    isOver = true;
    await running;
  }
  return visits;
}
