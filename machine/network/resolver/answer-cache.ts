/**
 * Remembers answers by the bytes of their query, because containers ask for the same few names
 * again and again. An answer is valid while the client and the tables of its networks are the same
 * objects, so the cache never serves what the tables no longer say.
 */
import type { NetworkTable } from '#proto/gen/shoal';
import { cachedAnswersMax, cachedMessageBytesMax } from './limits.ts';
import type { DnsClient, TablesView } from './types.ts';

/** A message begins with its id, which differs from query to query. */
const idBytes = 2;

interface ClientAnswers {
  /** Numbers instead of the tables, so that an idle client keeps no old table in memory. */
  readonly tableSerials: readonly number[];
  /** By the query without its id. Strings, because a small buffer keeps its whole pool alive. */
  readonly answers: Map<string, string>;
}

export class AnswerCache {
  readonly #tables: TablesView;
  readonly #serials = new WeakMap<NetworkTable, number>();
  #lastSerial = 0;
  #clients = new WeakMap<DnsClient, ClientAnswers>();
  #added = 0;

  constructor(tables: TablesView) {
    this.#tables = tables;
  }

  /** The answer to an equal query of this client, with the id of this one. */
  find(client: DnsClient, query: Buffer): Buffer | undefined {
    const text = this.#answersOf(client)?.get(query.toString('latin1', idBytes));
    if (text === undefined) return undefined;
    const answer = Buffer.from(text, 'latin1');
    answer.writeUInt16BE(query.readUInt16BE(0));
    return answer;
  }

  /** The answer must follow from the query, the client and the current tables alone. */
  add(client: DnsClient, query: Buffer, answer: Buffer): void {
    if (Math.max(query.length, answer.length) > cachedMessageBytesMax) return;
    if (this.#added === cachedAnswersMax) {
      this.#clients = new WeakMap();
      this.#added = 0;
    }
    let answers = this.#answersOf(client);
    if (answers === undefined) {
      answers = new Map();
      const tableSerials = client.networkIds.map((id) => this.#serialOf(id));
      this.#clients.set(client, { tableSerials, answers });
    }
    answers.set(query.toString('latin1', idBytes), answer.toString('latin1'));
    this.#added++;
  }

  #answersOf(client: DnsClient): Map<string, string> | undefined {
    const known = this.#clients.get(client);
    const isCurrent = client.networkIds.every(
      (id, index) => this.#serialOf(id) === known?.tableSerials[index],
    );
    return isCurrent ? known?.answers : undefined;
  }

  /** Zero while the table is missing. */
  #serialOf(networkId: string): number {
    const table = this.#tables.table(networkId);
    if (table === undefined) return 0;
    const serial = this.#serials.get(table);
    if (serial !== undefined) return serial;
    this.#serials.set(table, ++this.#lastSerial);
    return this.#lastSerial;
  }
}
