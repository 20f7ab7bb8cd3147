/**
 * Finds images on the nodes, for the leader. It asks the nodes each time, so an image can be
 * deployed the moment it is built. For a node that cannot answer, it takes the remembered tags.
 */

import type { Clock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client, Handlers } from '#lib/rpc/types';
import type { Store } from '#manager/state/store/types';
import {
  familiarImageText,
  imageReferenceText,
  parseImageReference,
} from '#model/base/image-reference';
import {
  pinnedNameOf,
  rememberedTags,
  tagsNamed,
  unpinnedTagsOf,
} from '#model/images/remembered-tags';
import { admittedImages, isImageOf } from '#model/images/signatures';
import { tagTrustOf } from '#model/images/tag-trust';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf } from '#model/node/basics';
import { normalImageName } from '#model/updates/lists';
import {
  type AgentService,
  type FindImageRequest,
  ImageLocation,
  type ImagesService,
  type LocateImageRequest,
} from '#proto/gen/shoal';
import { type ImageTag, type Node, NodeStatusState, type Service } from '#proto/gen/swarm';
import { authorizeImage, isSpareCopy, type SpareGrant } from './access.ts';
import {
  awayWarnings,
  chooseTag,
  differByPlatform,
  type Holder,
  lostWarnings,
  sourceRank,
  tagWarnings,
} from './choose.ts';
import { deployedImages } from './deployed.ts';
import { findDeadlineMs, questionsMax } from './limits.ts';
import { namedAtMsOf, stillCounts } from './tag-plan.ts';
import { unusedImages } from './unused.ts';

export interface ImageDirectoryDeps {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  readonly spareGrant: SpareGrant;
  /** The id of the leader's node. */
  readonly nodeId: string;
  managers(): readonly { readonly nodeId: string; readonly address: string }[];
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'findImage'>;
}

interface Survey {
  readonly holders: Holder[];
  readonly silent: Node[];
}

interface TagSurvey extends Survey {
  /** The remembered tags whose image no node has offered. */
  readonly lost: ImageTag[];
}

export class ImageDirectory {
  readonly #deps: ImageDirectoryDeps;
  readonly #questions = new Limiter(questionsMax);
  /** The tasks of a service ask at the same time, and share one search. */
  readonly #searches = new Map<string, Promise<ImageLocation>>();

  constructor(deps: ImageDirectoryDeps) {
    this.#deps = deps;
  }

  readonly handlers: Required<
    Omit<Handlers<typeof ImagesService>, 'fetch' | 'noteTags' | 'forgetTag'>
  > = {
    resolve: ({ reference }) => this.resolve(reference),
    locate: async (request, { peer }) => this.#locate(request, peer.nodeId),
    findAdmitted: async (image) => ({
      images: admittedImages
        .all(this.#deps.store.view)
        .filter((one) => one.repository === image.repository && isImageOf(one, image)),
    }),
    findUnused: async ({ images, keptDeployments }, { peer }) => {
      const { view } = this.#deps.store;
      const kept = deployedImages(view, keptDeployments, this.#deps.clock.now());
      const remembered = { tags: rememberedTags.all(view), node: view.node.get(peer.nodeId) };
      return { ids: unusedImages(view.service.all(), images, kept, remembered), keptDeployments };
    },
  };

  async resolve(text: string): Promise<ImageLocation> {
    const reference = parseImageReference(text);
    const query = { reference: imageReferenceText(reference), platform: '' };
    if (reference.digest !== undefined) {
      const location = await this.#findDigest(query, []);
      // Clients expect the manifest of that digest, which an alias does not have.
      if (location.image?.digest === reference.digest) return location;
      return ImageLocation.create({ isAbsent: !location.image && !location.isIncomplete });
    }
    if (!this.#nodes().every(runsShoald)) return ImageLocation.create();
    const { holders, silent, lost } = await this.#surveyTag(query);
    if (holders.length + silent.length === 0) {
      // The tags of these nodes do not count for others, but their own tasks use them.
      const ignored = this.#nodes().filter((node) => tagTrustOf(node) === 'ignored');
      const rest = await this.#survey(ignored, query, 'first');
      return ImageLocation.create({ isAbsent: rest.holders.length + rest.silent.length === 0 });
    }
    const chosen = chooseTag(holders);
    if (chosen === undefined || differByPlatform(chosen, holders)) return ImageLocation.create();
    // Docker left this tag to each node. A digest could replace tasks with an older build.
    if (chosen.image.isTakenOver && this.#isUsedUnpinned(text)) return ImageLocation.create();
    const name = familiarImageText(reference);
    const warnings = [...tagWarnings(name, chosen, holders, silent), ...lostWarnings(name, lost)];
    return { ...this.#locationOf(chosen), warnings };
  }

  #isUsedUnpinned(tag: string): boolean {
    const name = normalImageName(tag);
    return this.#deps.store.view.service
      .all()
      .some(({ spec }) => normalImageName(spec?.task?.container?.image ?? '') === name);
  }

  async #locate(request: LocateImageRequest, callerId: string): Promise<ImageLocation> {
    const { store, spareGrant, nodeId } = this.#deps;
    const reference = authorizeImage(store.view, spareGrant, callerId, request);
    const { platform, avoidedNodeIds } = request;
    const location = await this.#search({ reference, platform }, avoidedNodeIds);
    if (!isSpareCopy(spareGrant, callerId, reference)) return location;
    const leader = this.#deps.managers().find((manager) => manager.nodeId === nodeId);
    return { ...location, managerId: nodeId, managerAddress: leader?.address ?? '' };
  }

  #search(query: FindImageRequest, avoided: readonly string[]): Promise<ImageLocation> {
    const key = JSON.stringify([query, avoided]);
    const running = this.#searches.get(key);
    if (running !== undefined) return running;
    const isPinned = query.reference.includes('@');
    const search = isPinned ? this.#findDigest(query, avoided) : this.#findTag(query, avoided);
    this.#searches.set(key, search);
    return search.finally(() => this.#searches.delete(key));
  }

  async #findDigest(query: FindImageRequest, avoided: readonly string[]): Promise<ImageLocation> {
    const nodes = this.#nodes();
    const down = this.#deps.store.view.node
      .all()
      .filter((node) => runsShoald(node) && !nodes.includes(node));
    const { holders, silent } = await this.#surveyDigest(nodes, query, avoided);
    if (holders[0] !== undefined) return this.#locationOf(holders[0]);
    const warnings = awayWarnings([...down, ...silent]);
    return ImageLocation.create({ warnings, isIncomplete: silent.length > 0 });
  }

  /** Any node will do, because the receiver verifies what it gets. */
  async #surveyDigest(
    nodes: readonly Node[],
    query: FindImageRequest,
    avoided: readonly string[],
  ): Promise<Survey> {
    const rankOf = (node: Node): number => sourceRank(node, avoided);
    const silent: Node[] = [];
    for (const rank of [...new Set(nodes.map(rankOf))].sort((a, b) => a - b)) {
      const group = nodes.filter((node) => rankOf(node) === rank);
      const survey = await this.#survey(group, query, 'first');
      if (survey.holders.length > 0) return survey;
      silent.push(...survey.silent);
    }
    return { holders: [], silent };
  }

  async #findTag(query: FindImageRequest, avoided: readonly string[]): Promise<ImageLocation> {
    const { holders, silent } = await this.#surveyTag(query, avoided);
    const chosen = chooseTag(holders);
    if (chosen === undefined) return ImageLocation.create({ isIncomplete: silent.length > 0 });
    const [source = chosen] = holders
      .filter(({ image }) => image.digest === chosen.image.digest)
      .sort((a, b) => sourceRank(a.node, avoided) - sourceRank(b.node, avoided));
    const mayBeOld = silent.some((node) => tagTrustOf(node) === 'trusted');
    return { ...this.#locationOf(source), isTrusted: chosen.trust === 'trusted', mayBeOld };
  }

  /** A node that has not described itself has never had a session. */
  #nodes(): readonly Node[] {
    return this.#deps.store.view.node
      .all()
      .filter((node) => node.description !== undefined)
      .filter((node) => node.status?.state !== NodeStatusState.DOWN);
  }

  async #surveyTag(query: FindImageRequest, avoided: readonly string[] = []): Promise<TagSurvey> {
    const { store, clock } = this.#deps;
    const asked = this.#nodes().filter((node) => tagTrustOf(node) !== 'ignored');
    const survey = await this.#survey(asked, query, 'all');
    const awake = this.#nodes().filter((node) => !survey.silent.some(({ id }) => id === node.id));
    const tags = tagsNamed(store.view, query.reference).filter((tag) =>
      this.#stillCounts(tag, awake, survey.holders),
    );
    // A worker cannot give a remembered tag another meaning, even if its image is lost.
    const isOverruled = ({ trust, image }: Holder): boolean =>
      trust !== 'trusted' && tags.some(({ architecture }) => architecture === image.architecture);
    const holders = survey.holders.filter((holder) => !isOverruled(holder));
    const lost: ImageTag[] = [];
    for (const tag of tags) {
      const pinned = { ...query, reference: pinnedNameOf(tag) };
      const [copy] = (await this.#surveyDigest(awake, pinned, avoided)).holders;
      if (copy?.image.digest !== tag.digest) {
        lost.push(tag);
        continue;
      }
      const namedAtMs = clock.monotonic() - (clock.now() - namedAtMsOf(tag, clock.now()));
      const image = { ...copy.image, isImported: true, isTakenOver: false };
      holders.push({ node: copy.node, image, trust: 'trusted', namedAtMs });
    }
    return { holders, silent: survey.silent, lost };
  }

  #stillCounts(tag: ImageTag, awake: readonly Node[], holders: readonly Holder[]): boolean {
    const { view } = this.#deps.store;
    const isSeen = holders.some(({ trust }) => trust === 'trusted');
    const namesIt = (service: Service): boolean => unpinnedTagsOf(service).includes(tag.name);
    return stillCounts({
      node: view.node.get(tag.nodeId),
      hasAnswered: awake.some((node) => node.id === tag.nodeId && tagTrustOf(node) === 'trusted'),
      isSeen,
      isNamed: !isSeen && view.service.all().some(namesIt),
    });
  }

  async #survey(
    nodes: readonly Node[],
    query: FindImageRequest,
    wanted: 'first' | 'all',
  ): Promise<Survey> {
    const survey: Survey = { holders: [], silent: [] };
    const enough = Promise.withResolvers<void>();
    const isEnough = (): boolean => wanted === 'first' && survey.holders.length > 0;
    const questions = nodes.filter(runsShoald).map((node) =>
      this.#questions.run(async () => {
        if (!isEnough()) await this.#ask(node, query, survey);
        if (isEnough()) enough.resolve();
      }),
    );
    await Promise.race([enough.promise, Promise.all(questions)]);
    return survey;
  }

  async #ask(node: Node, query: FindImageRequest, survey: Survey): Promise<void> {
    const { agentOf, clock } = this.#deps;
    try {
      const image = await agentOf(node.id).findImage(query, { deadlineMs: findDeadlineMs });
      if (!/^sha256:[0-9a-f]{64}$/.test(image.digest)) return;
      const [, pinned = image.digest] = query.reference.split('@');
      // An image that was taken over from Docker has its digest only as an alias. The receiver
      // cannot verify that, so it must trust the node as it does for a tag.
      const trust = tagTrustOf(node);
      if (image.digest !== pinned && trust !== 'trusted') return;
      survey.holders.push({ node, image, trust, namedAtMs: clock.monotonic() - image.ageMs });
    } catch (error) {
      if (!isShoalError(error)) throw error;
      survey.silent.push(node);
    }
  }

  #locationOf({ node, image, trust }: Holder): ImageLocation {
    const managers = this.#deps.managers();
    const manager =
      managers.find(({ nodeId }) => nodeId === node.id) ??
      managers.find(({ nodeId }) => nodeId === this.#deps.nodeId);
    return ImageLocation.create({
      image,
      nodeId: node.id,
      hostname: hostnameOf(node),
      isTrusted: trust === 'trusted',
      managerId: manager?.nodeId ?? '',
      managerAddress: manager?.address ?? '',
    });
  }
}
