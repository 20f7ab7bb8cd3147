/** Asks the nodes whether the images of services would outlast the loss of one node. */
import type { Clock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client } from '#lib/rpc/types';
import type { ReadTx } from '#manager/state/store/types';
import { findDeadlineMs, questionsMax } from '#manager/tasks/images/limits';
import { answersAboutImages, isInRegistry } from '#manager/tasks/images/spare-plan';
import { listed } from '#manager/traffic/edge/publication';
import { isRunning, isWanted } from '#model/base/task-state';
import { floatingPolicyOf } from '#model/edge/floating';
import { fullImageName, pinnedNameOf, tagsNamed } from '#model/images/remembered-tags';
import { imagesOf } from '#model/images/signatures';
import { tagTrustOf } from '#model/images/tag-trust';
import { hostnameOf, isDown } from '#model/node/basics';
import { isScheduled } from '#model/schedule/status';
import type { AgentService } from '#proto/gen/shoal';
import { LossEffectOutcome, type Node, type Service } from '#proto/gen/swarm';
import { unknown, type Verdict, worstOf } from './loss.ts';

/** After this time, no further node is asked, and the remaining images are unknown. */
const surveyMsMax = 10_000;

export interface ImageSurveyDeps {
  readonly view: ReadTx;
  readonly clock: Clock;
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'findImage'> | undefined;
}

/** An `imported` image was built or loaded, so no registry is known to have it. */
type Answer = 'pulled' | 'imported' | 'absent' | 'silent';

/** Serves one request. It asks no question twice, and a silent node only once. */
export class ImageSurvey {
  readonly #deps: ImageSurveyDeps;
  readonly #questions = new Limiter(questionsMax);
  readonly #answers = new Map<string, Promise<Answer>>();
  readonly #silentIds = new Set<string>();
  #endMs: number | undefined;

  constructor(deps: ImageSurveyDeps) {
    this.#deps = deps;
  }

  /** The verdicts on the services that may lack an image without the node, by their ids. */
  async gapsWithout(lost: Node): Promise<ReadonlyMap<string, Verdict>> {
    const { view } = this.#deps;
    const others = view.node.all().filter((node) => node.id !== lost.id && !isDown(node));
    const otherIds = new Set(others.map(({ id }) => id));
    const addressJob = floatingPolicyOf(view.cluster.all()[0])?.job;
    const gaps = new Map<string, Verdict>();
    const survey = async (service: Service): Promise<void> => {
      const tasks = view.task.where('service', service.id).filter(isWanted);
      if (tasks.some((task) => isRunning(task) && otherIds.has(task.nodeId))) return;
      const isHit = tasks.some(({ nodeId }) => nodeId === lost.id);
      if (!isHit && !isScheduled(service) && service.spec?.annotations?.name !== addressJob) return;
      for (const text of imagesOf(service.spec?.task)) {
        const name = fullImageName(text) ?? text;
        const image = tagsNamed(view, name).map(pinnedNameOf)[0] ?? name;
        // A job that has not run yet loses nothing with a node that lacks its image.
        if (!isHit && (await this.#ask(lost, image)) === 'absent') continue;
        const gap = await this.#gapOf(image, lost, others);
        if (gap !== undefined) gaps.set(service.id, worstOf(gap, gaps.get(service.id)));
      }
    };
    await Promise.all(view.service.all().map(survey));
    return gaps;
  }

  async #gapOf(image: string, lost: Node, others: readonly Node[]): Promise<Verdict | undefined> {
    const own = await this.#ask(lost, image);
    if (own === 'pulled') return undefined;
    const doubts = own === 'silent' ? [`${hostnameOf(lost)} does not answer`] : [];
    for (const node of others) {
      const answer = await this.#ask(node, image);
      const isShared = image.includes('@') || tagTrustOf(node) !== 'ignored';
      if (answer === 'pulled' || (answer === 'imported' && isShared)) return undefined;
      if (answer === 'imported') doubts.push(`the tags of ${hostnameOf(node)} are ignored`);
      if (answer === 'silent') doubts.push(`${hostnameOf(node)} does not answer`);
    }
    if (doubts.length > 0) return unknown(`its image may be missing: ${listed(doubts)}`);
    if (own === 'absent') return unknown('no node has its image');
    return { outcome: LossEffectOutcome.STOPS, detail: `only ${hostnameOf(lost)} has its image` };
  }

  #ask(node: Node, image: string): Promise<Answer> {
    return this.#answers.getOrInsertComputed(`${node.id} ${image}`, () =>
      this.#questions.run(() => this.#call(node, image)),
    );
  }

  async #call(node: Node, reference: string): Promise<Answer> {
    const { agentOf, clock } = this.#deps;
    this.#endMs ??= clock.monotonic() + surveyMsMax;
    const isGivenUp = clock.monotonic() > this.#endMs || this.#silentIds.has(node.id);
    if (isGivenUp || !answersAboutImages(node)) return 'silent';
    try {
      const options = { deadlineMs: findDeadlineMs };
      const image = await agentOf(node.id)?.findImage({ reference, platform: '' }, options);
      if (image === undefined) return 'silent';
      if (image.digest === '') return 'absent';
      return isInRegistry(image, reference) ? 'pulled' : 'imported';
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#silentIds.add(node.id);
      return 'silent';
    }
  }
}
