/**
 * Makes the frequent changes of the kernel's network state without starting a program. What has no
 * translation or fails is left to `ip`, `nft` and `conntrack`, which also explain the errors.
 */
import { isIPv4 } from 'node:net';
import { flowDeletions, flushFlows, listFlows } from './conntrack.ts';
import { translateLines } from './ip-lines.ts';
import { translateTransaction } from './nft-text.ts';
import { type Answer, type Operation, operations, type Relay } from './relay.ts';
import { addressOf, ifSupported } from './wire.ts';

/** Longer lists are left to `conntrack`: reading them here would stall the daemon. */
const listedFlowsMax = 5_000;
/** Each address is a walk through the kernel's table. For more, one list costs less. */
const flushedAddressesMax = 8;
const flowCountPath = '/proc/sys/net/netfilter/nf_conntrack_count';

export interface Relays {
  readonly quick: Relay;
  /** For deletions, which wait in the kernel and must not delay the start of a container. */
  readonly slow: Relay;
}

/** All methods throw `unavailable` when it is unknown how far they got. */
export class Netlink {
  readonly #relays: Relays;
  readonly #netnsPath: string | undefined;

  constructor(relays: Relays, netnsPath?: string) {
    this.#relays = relays;
    this.#netnsPath = netnsPath;
  }

  /** The same for another namespace. */
  inside(netnsPath: string): Netlink {
    return new Netlink(this.#relays, netnsPath);
  }

  /** Runs lines of `ip -batch` in order. Resolves to the number of those that are done. */
  async runLines(lines: readonly string[], netnsDirectory: string): Promise<number> {
    const translations = translateLines(lines, netnsDirectory);
    const request = translations.flatMap((each) => each.operations);
    const isSlow = lines.some((line) => line.startsWith('link delete '));
    let { done } = await this.#ask(isSlow ? 'slow' : 'quick', request);
    let lineCount = 0;
    for (const translation of translations) {
      done -= translation.operations.length;
      if (done >= 0) lineCount += translation.lineCount;
    }
    return lineCount;
  }

  /** Writes sysctls, then runs a transaction of `nft -f`. Resolves to whether both are done. */
  async configure(settings: Readonly<Record<string, string>>, text = ''): Promise<boolean> {
    const request = Object.entries(settings).map(([key, value]) =>
      operations.write(`/proc/sys/${key.replaceAll('.', '/')}`, `${value}\n`),
    );
    if (text !== '') {
      const messages = translateTransaction(text);
      if (messages === undefined) return false;
      request.push(operations.filter(messages));
    }
    return (await this.#askAll('quick', request)) !== undefined;
  }

  /** Deletes the tracked connections to the addresses. Resolves to whether that is done. */
  async deleteFlows(addresses: readonly string[]): Promise<boolean> {
    const targets = ifSupported(() => new Set(addresses.map((address) => addressOf(address))));
    const countText = await this.#askAll('quick', [operations.read(flowCountPath)]);
    if (targets === undefined || countText === undefined) return false;
    const count = Number(countText.toString());
    // Even for an empty list, the kernel would walk the table that all namespaces share.
    if (count === 0) return true;
    if (targets.size <= flushedAddressesMax && addresses.every(isIPv4)) {
      const flushes = [...targets].map(flushFlows).map(operations.filter);
      if ((await this.#askAll('slow', flushes)) !== undefined) return true;
    }
    if (count > listedFlowsMax) return false;
    const list = await this.#askAll('slow', [operations.filter(listFlows)]);
    if (list === undefined) return false;
    const request = flowDeletions(list, targets).map(operations.filter);
    return (await this.#askAll('slow', request)) !== undefined;
  }

  /** The data of the last operation; undefined unless all have succeeded. */
  async #askAll(relay: keyof Relays, request: readonly Operation[]): Promise<Buffer | undefined> {
    const { done, data } = await this.#ask(relay, request);
    return done === request.length ? data : undefined;
  }

  async #ask(relay: keyof Relays, request: readonly Operation[]): Promise<Answer> {
    if (request.length === 0) return { done: 0, data: Buffer.alloc(0) };
    const entry = this.#netnsPath === undefined ? [] : [operations.enter(this.#netnsPath)];
    const { done, data } = await this.#relays[relay]([...entry, ...request]);
    return { done: Math.max(0, done - entry.length), data };
  }
}
