/**
 * Requests to the site through the manager's edge. Like a browser, and unlike Node.js, curl repeats
 * a POST if the server seems not to have read it.
 */
import assert from 'node:assert/strict';
import { type AppsLab, deadlineMs, domain } from '../lab.ts';
import { type Write, type Writer, Writers } from './writers.ts';

export const protocols = ['--http1.1', '--http2'] as const;
type Protocol = (typeof protocols)[number];

const requestsPerConnection = 10;
const exitCodeOfTimeout = '28';

export interface Form {
  readonly site?: string;
  readonly path: string;
  /** The body, to which the item is appended. */
  readonly fields: string;
  /** The status that acknowledges the item. */
  readonly status: number;
  /** The file with the cookies of a login. */
  readonly cookies?: string;
  /** Sends a GET without the fields and the item. */
  readonly isGet?: boolean;
}

export type Visitors = Pick<Writers, 'acknowledged' | 'failuresIn' | 'stop'>;

/** The options of one request. */
export function request(lab: AppsLab, path: string, site = domain): string[] {
  const target = `--noproxy * --resolve ${site}:443:${lab.address('m1')}`;
  const options = `-sS --max-time ${deadlineMs / 2_000} ${target}`.split(' ');
  return [...options, '--cacert', lab.rootFile, `https://${site}${path}`];
}

/** For each protocol, a client that posts the form, and one that reads `page`. */
export async function startVisitors(lab: AppsLab, form: Form, page: string): Promise<Visitors> {
  const [posts, gets] = [new Writers('post'), new Writers('get')];
  const reading = { ...form, path: page, status: 200, isGet: true };
  const stop = (): void => {
    posts.stop();
    gets.stop();
  };
  try {
    await posts.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 5)));
    await gets.start(...protocols.map((protocol) => postingWriter(lab, protocol, reading, 5)));
  } catch (error) {
    stop();
    throw error;
  }
  return {
    acknowledged: () => posts.acknowledged(),
    failuresIn: async (work) => {
      let ofGets: string[] = [];
      const ofPosts = await posts.failuresIn(async () => {
        ofGets = await gets.failuresIn(work);
      });
      return [...ofPosts, ...ofGets];
    },
    stop,
  };
}

/** Posts one form after the other on a kept-alive connection. */
export function postingWriter(
  lab: AppsLab,
  protocol: Protocol,
  form: Form,
  perSecond: number,
): Writer {
  const report = ['-o', '/dev/null', '-w', '%{exitcode} %{http_code} %{errormsg}\n'];
  const target = request(lab, form.path, form.site);
  const options = [...target, protocol, '--cookie', form.cookies ?? '', ...report];
  const bodyOf = (item: string): string[] => (form.isGet ? [] : ['-d', form.fields + item]);
  return async (nextItem) => {
    const items = Array.from({ length: requestsPerConnection }, nextItem);
    const posts = items.flatMap((item) => ['--next', ...options, ...bodyOf(item)]);
    const curl = ['curl', '--fail-early', '--rate', `${perSecond}/s`, ...posts.slice(1)];
    const { stdout, stderr } = await lab.exec('switch', ...curl);
    const lines = stdout.trim().split('\n');
    return lines.map((line, index): Write => {
      const [code, status] = line.split(' ');
      const item = items[index] ?? assert.fail(stdout);
      const detail = `${protocol} ${code === '0' ? `status ${status}` : stderr.trim()}`;
      if (code === exitCodeOfTimeout) return { item, detail, outcome: 'hung' };
      const isGood = code === '0' && Number(status) === form.status;
      return { item, detail, outcome: isGood ? 'acknowledged' : 'failed' };
    });
  };
}
