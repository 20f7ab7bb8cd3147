/**
 * The leader's loop that records which images the tags of the trusted nodes mean. A record speaks
 * for its node while that is away, and the keeper of spare copies brings its image to all managers.
 */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Client, Handlers } from '#lib/rpc/types';
import type { Change, ReadTx, Store } from '#manager/state/store/types';
import { rememberedTags, tagKeyOf, tagsNamed, unpinnedTagsOf } from '#model/images/remembered-tags';
import { tagTrustOf } from '#model/images/tag-trust';
import { hostnameOf } from '#model/node/basics';
import { normalImageName } from '#model/updates/lists';
import type { AgentService, ImagesService } from '#proto/gen/shoal';
import type { ImageTag, Node } from '#proto/gen/swarm';
import { findDeadlineMs } from './limits.ts';
import { checkPeriodMs } from './spare-keeper.ts';
import { answersAboutImages } from './spare-plan.ts';
import { planTags, type SeenTag } from './tag-plan.ts';

/** An archive or a deployment brings several changes at once. */
export const collectMs = 1_000;
/** After a node that is up has failed to answer. */
const retryMs = 15_000;

export interface TagKeeperDeps {
  readonly store: Pick<Store, 'view' | 'watch' | 'update'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** Undefined while the node does not listen for calls. */
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'listImageTags'> | undefined;
}

interface Answer {
  readonly nodeId: string;
  readonly seen: readonly SeenTag[];
  readonly damagedNames: readonly string[];
}

const isTrusted = (node: Node | undefined): boolean =>
  node !== undefined && tagTrustOf(node) === 'trusted';

const isAsked = (node: Node | undefined): boolean =>
  node !== undefined && isTrusted(node) && answersAboutImages(node);

const namedTags = (view: ReadTx): Set<string> =>
  new Set(view.service.all().flatMap(unpinnedTagsOf));

function matters({ table, kind, object, previous }: Change): boolean {
  if (table === 'node') {
    const hasOtherTrust = previous !== undefined && tagTrustOf(previous) !== tagTrustOf(object);
    return hasOtherTrust || (isAsked(object) && !isAsked(previous));
  }
  if (table !== 'service' || (kind === 'update' && object.spec === previous?.spec)) return false;
  const before = kind === 'update' && previous !== undefined ? unpinnedTagsOf(previous) : [];
  return unpinnedTagsOf(object).join() !== before.join();
}

export class TagKeeper extends ReconcileLoop {
  readonly #deps: TagKeeperDeps;
  /** The bases that builds have reported, until they are recorded. */
  readonly #bases = new Set<string>();
  /** On the monotonic clock. */
  #dueAtMs = 0;

  constructor(deps: TagKeeperDeps) {
    super({
      ...deps,
      round: (signal) => this.#round(signal),
      subscribe: () =>
        deps.store.watch(({ changes }) => {
          if (changes.some(matters)) this.#lookIn(collectMs);
        }),
    });
    this.#deps = deps;
  }

  readonly handlers: Required<Pick<Handlers<typeof ImagesService>, 'noteTags' | 'forgetTag'>> = {
    noteTags: async ({ base }, { peer }) => {
      if (base !== '' && isTrusted(this.#deps.store.view.node.get(peer.nodeId))) {
        this.#bases.add(base);
      }
      this.askSoon(peer.nodeId);
      return {};
    },
    forgetTag: async ({ name }) => ({ isForgotten: await this.#forget(name) }),
  };

  /** Call it when a node may have tags that the leader has not seen. */
  askSoon(nodeId: string): void {
    if (isTrusted(this.#deps.store.view.node.get(nodeId))) this.#lookIn(collectMs);
  }

  #lookIn(delayMs: number): void {
    this.#dueAtMs = Math.min(this.#dueAtMs, this.#deps.clock.monotonic() + delayMs);
    this.wake();
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    if (this.#dueAtMs <= clock.monotonic()) {
      this.#dueAtMs = clock.monotonic() + checkPeriodMs;
      await this.#record(signal).catch((error: unknown) => {
        this.#dueAtMs = 0;
        throw error;
      });
    }
    return clock.now() + Math.ceil(this.#dueAtMs - clock.monotonic());
  }

  async #record(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    const bases = new Set(this.#bases);
    const known = rememberedTags.all(store.view).map(({ name }) => name);
    const names = [...new Set([...known, ...bases, ...namedTags(store.view)])];
    const nodes = store.view.node.all().filter(isAsked);
    const answers = (await Promise.all(nodes.map(({ id }) => this.#ask(id, names, signal)))).flat();
    const seen = answers.flatMap((answer) => answer.seen);
    if (known.length + seen.length > 0) {
      await store.update((tx) => {
        const stored = rememberedTags.all(tx);
        const planned = planTags({
          ...{ stored, seen, bases, named: namedTags(tx), nowMs: clock.now() },
          nodeOf: (id) => tx.node.get(id),
          hasAnswered: ({ nodeId, name }) =>
            answers.some((one) => one.nodeId === nodeId && !one.damagedNames.includes(name)),
        });
        const next = new Map(planned.map((tag) => [tagKeyOf(tag), tag]));
        for (const key of new Set([...stored.map(tagKeyOf), ...next.keys()])) {
          rememberedTags.put(tx, key, next.get(key));
        }
      });
    }
    for (const name of bases) this.#bases.delete(name);
  }

  /** Empty if the node does not answer. */
  async #ask(nodeId: string, names: readonly string[], signal: AbortSignal): Promise<Answer[]> {
    const { agentOf, clock } = this.#deps;
    try {
      const options = { signal, deadlineMs: findDeadlineMs };
      const list = await agentOf(nodeId)?.listImageTags({ names }, options);
      if (list === undefined) return [];
      const seen = list.tags.map(({ name, image, isLoaded }) => {
        const { digest = '', architecture = '', ageMs = 0 } = image ?? {};
        const namedAtMs = Math.max(0, Math.round(clock.now() - ageMs));
        return { name, architecture, digest, nodeId, namedAtMs, isLoaded };
      });
      return [{ nodeId, seen, damagedNames: list.damagedNames }];
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      this.#lookIn(retryMs);
      return [];
    }
  }

  /** A node that is asked removes its tags itself: the next round would record them again. */
  #forget(name: string): Promise<boolean> {
    return this.#deps.store.update((tx) => {
      const all = tagsNamed(tx, name);
      const nodeOf = ({ nodeId }: ImageTag): Node | undefined => tx.node.get(nodeId);
      const orphans = all.filter((tag) => !isAsked(nodeOf(tag)));
      const user = tx.service.all().find((service) => unpinnedTagsOf(service).includes(name));
      const holder = all.map(nodeOf).find(isAsked);
      const refuse = (why: string): ShoalError =>
        new ShoalError('failed_precondition', `unable to remove ${normalImageName(name)}: ${why}`);
      if (all.length > 0 && user !== undefined) {
        throw refuse(`service ${user.spec?.annotations?.name} uses it`);
      }
      if (orphans.length === 0 && holder !== undefined) {
        throw refuse(`this node lacks the tag, so remove it on ${hostnameOf(holder)}`);
      }
      for (const tag of orphans) rememberedTags.put(tx, tagKeyOf(tag), undefined);
      return orphans.length > 0;
    });
  }
}
