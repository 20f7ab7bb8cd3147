/**
 * The leader's loop that keeps each image of a service on two nodes, if no registry has it, and
 * the image of each remembered tag on all managers. It stores nothing: it asks the nodes, and tells
 * one to copy the image as it would for a task. One copy runs at a time, and none is removed. An
 * image that no node has comes from a backup target.
 */
import { backoffMs } from '#lib/backoff';
import type { Clock } from '#lib/clock';
import { addCount } from '#lib/collections';
import { isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Client } from '#lib/rpc/types';
import type { Change, Store } from '#manager/state/store/types';
import { isActive } from '#model/base/task-state';
import { isBuilt } from '#model/images/built';
import { pinnedNameOf, rememberedTags } from '#model/images/remembered-tags';
import { hostnameOf } from '#model/node/basics';
import { type AgentService, type NodeImage, PullTaskImagesRequest } from '#proto/gen/shoal';
import { type Node, NodeRole, type Service } from '#proto/gen/swarm';
import type { SpareGrant } from './access.ts';
import { findDeadlineMs, questionsMax } from './limits.ts';
import {
  answersAboutImages,
  chooseTarget,
  copiesMin,
  imageUsesOf,
  isInRegistry,
  isSuitable,
  keepsRemembered,
} from './spare-plan.ts';

/** Changes are collected for this long. A new image waits as long again, so its tasks come first. */
export const settleMs = 3_000;
/** A new leader waits until the nodes have found it, or it would miss their copies. */
const firstCheckMs = 30_000;
/** A copy that a user has removed is replaced within this time. */
export const checkPeriodMs = 5 * 60_000;
/** After a failed copy, or if no node has the image. */
const retry = { firstMs: 10_000, capMs: 30 * 60_000 };
const copyDeadlineMs = 30 * 60_000;
const never = Number.POSITIVE_INFINITY;

export interface ImageBackups {
  /** Whether the swarm was restored from a backup that has the image, and has not saved it since. */
  isInherited(reference: string): boolean;
  /** Gives the leader's node the image. Throws `not_found` if no target has it. */
  restore(reference: string, signal: AbortSignal): Promise<void>;
}

export interface SpareKeeperDeps {
  readonly backups?: ImageBackups | undefined;
  readonly store: Pick<Store, 'view' | 'watch'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly spareGrant: SpareGrant;
  /** Undefined while the node does not listen for calls. */
  agentOf(
    nodeId: string,
  ): Pick<Client<typeof AgentService>, 'findImage' | 'pullTaskImages'> | undefined;
}

interface Tracked {
  /** A full name with the digest. */
  readonly reference: string;
  services: readonly Service[];
  isRemembered: boolean;
  /** On the monotonic clock. Never, once a registry is known to have the image. */
  dueAtMs: number;
  /** As far as the last check has looked. */
  holderIds: readonly string[];
  /** As its holders describe it. */
  image?: NodeImage;
  /** Checks in a row that have found no image or could not copy it. */
  failures: number;
  readonly failuresByNode: Map<string, number>;
}

const digestOf = (reference: string): string => reference.slice(reference.indexOf('@') + 1);

export class SpareKeeper extends ReconcileLoop {
  readonly #deps: SpareKeeperDeps;
  /** By digest. */
  #tracked = new Map<string, Tracked>();
  #scanAtMs = 0;

  constructor(deps: SpareKeeperDeps) {
    super({
      clock: deps.clock,
      log: deps.log,
      round: (signal) => this.#round(signal),
      subscribe: () => deps.store.watch(({ changes }) => this.#follow(changes)),
    });
    this.#deps = deps;
  }

  #follow(changes: readonly Change[]): void {
    const matters = ({ table, object }: Change): boolean => {
      if (table === 'resource') return object.kind === rememberedTags.kind;
      if (this.#tracked.size > 0) return table === 'service' || table === 'node';
      return table === 'service' && imageUsesOf(object).length > 0;
    };
    if (this.#scanAtMs !== never || !changes.some(matters)) return;
    this.#scanAtMs = this.#deps.clock.monotonic() + settleMs;
    this.wake();
  }

  /** Attends to one image, so that the next one is judged by the newest state. */
  async #round(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    if (this.#scanAtMs <= clock.monotonic()) this.#scan();
    const next = this.#next();
    if (next !== undefined && next.dueAtMs <= clock.monotonic()) await this.#attend(next, signal);
    const dueAtMs = Math.min(this.#scanAtMs, this.#next()?.dueAtMs ?? never);
    return clock.now() + Math.ceil(dueAtMs - clock.monotonic());
  }

  #next(): Tracked | undefined {
    let first: Tracked | undefined;
    for (const each of this.#tracked.values()) {
      if (each.dueAtMs < (first?.dueAtMs ?? never)) first = each;
    }
    return first;
  }

  #scan(): void {
    const { store, clock, backups } = this.#deps;
    const tags = rememberedTags.all(store.view);
    const uses = [
      ...store.view.service.all().flatMap((service) => imageUsesOf(service, tags)),
      ...tags.map((tag) => ({ service: undefined, reference: pinnedNameOf(tag) })),
    ];
    const known = this.#tracked;
    const dueAtMs = clock.monotonic() + (this.#scanAtMs === 0 ? firstCheckMs : settleMs);
    this.#tracked = new Map();
    this.#scanAtMs = never;
    for (const [digest, group] of Map.groupBy(uses, ({ reference }) => digestOf(reference))) {
      const services = group.flatMap(({ service }) => service ?? []);
      const isRemembered = services.length < group.length;
      const reference = group[0]?.reference ?? '';
      const tracked = known.get(digest) ?? {
        ...{ reference, services, dueAtMs: backups?.isInherited(reference) ? 0 : dueAtMs },
        ...{ isRemembered, holderIds: [], failures: 0, failuresByNode: new Map() },
      };
      if (isRemembered && tracked.dueAtMs === never) tracked.dueAtMs = dueAtMs;
      tracked.services = services;
      tracked.isRemembered = isRemembered;
      this.#tracked.set(digest, tracked);
      const mayCopy = tracked.dueAtMs !== never && tracked.failures === 0;
      if (mayCopy && this.#targetOf(tracked) !== undefined) tracked.dueAtMs = clock.monotonic();
    }
  }

  async #attend(tracked: Tracked, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    if ((await this.#survey(tracked, signal)) === 'registry') {
      tracked.dueAtMs = never;
      return;
    }
    const isFound = tracked.holderIds.length > 0;
    const target = isFound ? this.#targetOf(tracked) : undefined;
    if (isFound && target === undefined) {
      tracked.failures = 0;
      tracked.dueAtMs = clock.monotonic() + checkPeriodMs;
      return;
    }
    const isCopied = await (target === undefined
      ? this.#restore(tracked, signal)
      : this.#copy(tracked, target, signal));
    tracked.dueAtMs =
      clock.monotonic() + (isCopied ? settleMs : backoffMs(retry, tracked.failures));
    tracked.failures = isCopied ? 0 : tracked.failures + 1;
  }

  /** Returns whether a node has the image now. */
  async #restore({ reference }: Tracked, signal: AbortSignal): Promise<boolean> {
    const { backups, log } = this.#deps;
    try {
      await backups?.restore(reference, signal);
      return backups !== undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      if (error.code !== 'not_found') log.warn(error.message);
      return false;
    }
  }

  /** Asks the likely holders first, and ends as soon as it knows enough. */
  async #survey(tracked: Tracked, signal: AbortSignal): Promise<'registry' | 'nodes'> {
    const likelyIds = new Set([...tracked.holderIds, ...this.#nodesWithTasks(tracked)]);
    const isLikely = (node: Node): boolean =>
      likelyIds.has(node.id) || node.role === NodeRole.MANAGER;
    const nodes = this.#deps.store.view.node.all().filter(answersAboutImages);
    tracked.holderIds = [];
    for (const group of [nodes.filter(isLikely), nodes.filter((node) => !isLikely(node))]) {
      for (let at = 0; at < group.length && !this.#hasEnough(tracked); at += questionsMax) {
        const asked = group.slice(at, at + questionsMax);
        const images = await Promise.all(asked.map((node) => this.#ask(node, tracked, signal)));
        for (const [index, { id }] of asked.entries()) {
          const image = images[index];
          if (image === undefined) continue;
          if (!tracked.isRemembered && isInRegistry(image, tracked.reference)) return 'registry';
          tracked.holderIds = [...tracked.holderIds, id];
          tracked.image = image;
        }
      }
    }
    return 'nodes';
  }

  /** Undefined if the node lacks the image or does not answer. */
  async #ask(
    { id }: Node,
    { reference }: Tracked,
    signal: AbortSignal,
  ): Promise<NodeImage | undefined> {
    try {
      const options = { signal, deadlineMs: findDeadlineMs };
      const image = await this.#deps.agentOf(id)?.findImage({ reference, platform: '' }, options);
      return image?.digest === '' ? undefined : image;
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      return undefined;
    }
  }

  #nodesWithTasks({ services }: Tracked): ReadonlySet<string> {
    const tasks = services.flatMap(({ id }) => this.#deps.store.view.task.where('service', id));
    return new Set(tasks.filter((task) => isActive(task.desiredState)).map(({ nodeId }) => nodeId));
  }

  /** Apart from the copies on the managers. */
  #hasEnough({ holderIds, services }: Tracked): boolean {
    if (services.length === 0) return holderIds.length > 0;
    const holders = holderIds.flatMap((id) => this.#deps.store.view.node.get(id) ?? []);
    return holders.filter((node) => isSuitable(node, services)).length >= copiesMin;
  }

  /** Undefined if the image has enough copies, or no node can take another. */
  #targetOf(tracked: Tracked): Node | undefined {
    const { image, services, holderIds, failuresByNode } = tracked;
    if (image === undefined || holderIds.length === 0) return undefined;
    const needsSpare = !this.#hasEnough(tracked);
    const shouldHave = (node: Node): boolean =>
      (needsSpare && isSuitable(node, services)) || (tracked.isRemembered && keepsRemembered(node));
    const nodes = this.#deps.store.view.node
      .all()
      .filter((node) => !holderIds.includes(node.id) && shouldHave(node));
    if (nodes.length === 0) return undefined;
    const withTasks = this.#nodesWithTasks(tracked);
    const loads = new Map<string, number>();
    for (const other of this.#tracked.values()) {
      for (const id of other.holderIds) addCount(loads, id, 1);
    }
    return chooseTarget({
      ...{ image, services, nodes },
      failuresOf: ({ id }) => failuresByNode.get(id) ?? 0,
      hasTask: ({ id }) => withTasks.has(id),
      loadOf: ({ id }) => loads.get(id) ?? 0,
    });
  }

  /** Returns whether the node has the image now. */
  async #copy(tracked: Tracked, node: Node, signal: AbortSignal): Promise<boolean> {
    const { agentOf, spareGrant, log } = this.#deps;
    const { reference, services, isRemembered } = tracked;
    const fields = { image: reference, node: hostnameOf(node) };
    const agent = agentOf(node.id);
    try {
      spareGrant.current = { nodeId: node.id, reference };
      const request = PullTaskImagesRequest.create({
        image: reference,
        spareBytes: tracked.image?.diskBytes ?? 0,
        // The swarm owns these copies like its builds, so their nodes remove them in the end.
        isBuilt: isRemembered || services.some(({ spec }) => isBuilt(spec?.annotations, reference)),
      });
      await agent?.pullTaskImages(request, { signal, deadlineMs: copyDeadlineMs });
      if ((await this.#ask(node, tracked, signal)) !== undefined) {
        tracked.holderIds = [...tracked.holderIds, node.id];
        log.info('a node has a spare copy of an image', fields);
        return true;
      }
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      log.warn('cannot make a spare copy of an image', { ...fields, reason: error.message });
    } finally {
      spareGrant.current = undefined;
    }
    addCount(tracked.failuresByNode, node.id, 1);
    return false;
  }
}
