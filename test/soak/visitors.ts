/**
 * Clients of the floating address. A move ends their connection, after which curl would repeat an
 * order; these repeat nothing. A lost holder cannot even end it, so silence counts only as a failure.
 */
import type { Write, Writer } from '../e2e/apps/clients/writers.ts';
import { type Ask, ask } from '../e2e/edge/client.ts';

async function visit(item: string, request: Ask, expected: RegExp): Promise<Write> {
  try {
    const { status, body } = await ask(request);
    const outcome = status < 300 && expected.test(body) ? 'acknowledged' : 'failed';
    return { item, outcome, detail: `status ${status}: ${body}` };
  } catch (error) {
    return { item, outcome: 'failed', detail: `${error}` };
  }
}

export function buyer(shop: Ask): Writer {
  return async (nextItem) => {
    const item = nextItem();
    return [await visit(item, { ...shop, path: '/orders', body: item }, /^order \d+/)];
  };
}

export function reader(site: Ask, page: RegExp): Writer {
  return async (nextItem) => [await visit(nextItem(), site, page)];
}
