/** Reports the changes in a namespace, from netlink's notifications. */
import { existsSync, readdirSync, watch } from 'node:fs';
import { join } from 'node:path';
import { shareDirectory } from '#lib/linux/namespaces';
import { type NetlinkMessage, subscribe } from '#lib/linux/netlink';
import { Attributes } from '#lib/linux/netlink-format';
import type { NamespaceName } from './objects.ts';
import { addressOf, linkOf, type NameOf, routeOf, ruleOf } from './read.ts';

export type KernelEvent =
  /** An address, a route or a routing rule was added or changed, or went with its link. */
  | { readonly kind: 'changed' }
  /** A link that is up was added or changed. */
  | { readonly kind: 'linkUp'; readonly link: string }
  /** A neighbour or a tunnel entry was added, changed or deleted. */
  | { readonly kind: 'neighbour'; readonly link: string | undefined }
  | { readonly kind: 'linkDown' | 'linkDeleted'; readonly device: string }
  /** An address, a route or a routing rule was deleted. `addresses` are those that it named. */
  | {
      readonly kind: 'entryDeleted';
      readonly device: string | undefined;
      readonly addresses: readonly string[];
    }
  /** An nftables table was added or deleted, or a chain, rule, set or element in it. */
  | {
      readonly kind: 'table' | 'tablePart';
      readonly family: number;
      readonly table: string;
      readonly isDeleted: boolean;
    }
  /** Notifications were lost. The watch goes on. */
  | { readonly kind: 'overflow' }
  /** A named namespace exists at the start of the watch, or was created or deleted. */
  | { readonly kind: 'namespace'; readonly name: string; readonly exists: boolean }
  /** The watch has failed and should be stopped. */
  | { readonly kind: 'failed'; readonly error: unknown };

/**
 * Reports events until the returned function is called. Only the watch of the node's namespace
 * reports `namespace` events. A watch keeps its namespace alive. Throws if it cannot start.
 */
export type Watch = (
  namespace: NamespaceName,
  onEvent: (event: KernelEvent) => void,
  options?: WatchOptions,
) => () => void;

export interface WatchOptions {
  /** Whether to report `neighbour` events, which are frequent where the kernel learns entries. */
  readonly hasNeighbours: boolean;
}

/** RTNLGRP_*: links, and the addresses, routes and rules of IPv4 and IPv6. */
const routeGroups = [1, 5, 7, 8, 9, 11, 19];
const neighbourGroup = 3;
const rtm = {
  newLink: 16,
  delLink: 17,
  delAddress: 21,
  delRoute: 25,
  newNeighbour: 28,
  delNeighbour: 29,
  delRule: 33,
} as const;
const nftGroup = 7;
/** NFT_MSG_*. The first attribute of these messages is the name of the table. */
const nft = { newTable: 0, delTable: 2, destroyTable: 26 } as const;
const nftElements: readonly number[] = [12, 14];
const nftAdditions: readonly number[] = [nft.newTable, 3, 6, 9, 12, 18, 22];
const nftDeletions: readonly number[] = [
  ...[nft.delTable, 5, 8, 11, 14, 20, 24],
  ...[nft.destroyTable, 27, 28, 29, 30, 31, 32],
];

export function createWatch(netnsDirectory: string): Watch {
  return (namespace, onEvent, options) => {
    const groups = options?.hasNeighbours ? [...routeGroups, neighbourGroup] : routeGroups;
    const path = namespace === undefined ? undefined : join(netnsDirectory, namespace);
    const listener = (decode: typeof routeEvent): Parameters<typeof subscribe>[3] => ({
      onLoss: () => onEvent({ kind: 'overflow' }),
      onMessage: (message, socket) => {
        const event = decode(message, (index) => socket.nameOf(index ?? 0));
        if (event !== undefined) onEvent(event);
      },
    });
    const stops: (() => void)[] = [];
    const stop = (): void => {
      for (const each of stops) each();
    };
    try {
      stops.push(subscribe('route', path, groups, listener(routeEvent)));
      stops.push(subscribe('netfilter', path, [nftGroup], listener(nftEvents())));
      if (namespace === undefined) stops.push(watchNames(netnsDirectory, onEvent));
    } catch (error) {
      stop();
      throw error;
    }
    return stop;
  };
}

function watchNames(directory: string, onEvent: (event: KernelEvent) => void): () => void {
  // A later mount would hide the watched directory.
  shareDirectory(directory);
  const report = (name: string): void =>
    onEvent({ kind: 'namespace', name, exists: existsSync(join(directory, name)) });
  const watcher = watch(directory, { persistent: false }, (_, name) => name && report(name));
  watcher.on('error', (error) => onEvent({ kind: 'failed', error }));
  try {
    for (const name of readdirSync(directory)) report(name);
  } catch (error) {
    watcher.close();
    throw error;
  }
  return () => watcher.close();
}

function routeEvent({ type, body }: NetlinkMessage, lookUp: NameOf): KernelEvent | undefined {
  let isLinkGone = false;
  const nameOf: NameOf = (index) => {
    const name = lookUp(index);
    isLinkGone ||= name === undefined && (index ?? 0) > 0;
    return name;
  };
  const deleted = (device?: string, ...named: readonly (string | undefined)[]): KernelEvent => {
    const addresses = named.filter((address) => address !== undefined);
    // The deletion of the link has an event of its own, which names it.
    return isLinkGone ? { kind: 'changed' } : { kind: 'entryDeleted', device, addresses };
  };
  if (type === rtm.newLink || type === rtm.delLink) {
    const { name: device, isUp } = linkOf(body);
    if (type === rtm.delLink) return { kind: 'linkDeleted', device };
    return isUp ? { kind: 'linkUp', link: device } : { kind: 'linkDown', device };
  }
  if (type === rtm.newNeighbour || type === rtm.delNeighbour)
    return { kind: 'neighbour', link: nameOf(body.readUInt32LE(4)) };
  if (type === rtm.delAddress) {
    const entry = addressOf(body, nameOf);
    return deleted(entry?.device, entry?.address);
  }
  if (type === rtm.delRoute) {
    const route = routeOf(body, nameOf);
    return deleted(route?.device, route?.destination, route?.via, route?.source);
  }
  return type === rtm.delRule ? deleted(undefined, ruleOf(body)?.source) : { kind: 'changed' };
}

/**
 * The kernel reports each element of a set, and a chain may have thousands of backends. A run of
 * such messages about one table becomes one event. Each transaction ends with another message.
 */
function nftEvents(): (message: NetlinkMessage) => KernelEvent | undefined {
  let run: { readonly type: number; readonly head: Buffer } | undefined;
  return (message) => {
    const { type, body } = message;
    if (type === run?.type && run.head.every((byte, at) => byte === body[at])) return undefined;
    const isElement = nftElements.includes(type & 0xff);
    // The family and the first attribute.
    run = isElement ? { type, head: body.subarray(0, 4 + body.readUInt16LE(4)) } : undefined;
    return nftEvent(message);
  };
}

function nftEvent({ type, body }: NetlinkMessage): KernelEvent | undefined {
  const command = type & 0xff;
  const isDeleted = nftDeletions.includes(command);
  if (!isDeleted && !nftAdditions.includes(command)) return undefined;
  const isTable = Object.values<number>(nft).includes(command);
  const table = new Attributes(body, 4).text(1) ?? '';
  return { kind: isTable ? 'table' : 'tablePart', family: body.readUInt8(0), table, isDeleted };
}
