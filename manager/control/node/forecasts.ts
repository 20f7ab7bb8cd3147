/** Answers `shoal status --without`, and remembers the result for the advice of `shoal status`. */

import { within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { nextTurn } from '#lib/slices';
import { backupCoverage } from '#manager/data/backups/coverage';
import { findNode } from '#manager/data/volumes/nodes';
import { forecastOf } from '#manager/health/forecast/forecast';
import { ImageSurvey } from '#manager/health/forecast/images';
import type { Loss, Verdict } from '#manager/health/forecast/loss';
import { isAway } from '#manager/health/problems/nodes';
import type { ReadTx } from '#manager/state/store/types';
import { hostnameOf, isDown } from '#model/node/basics';
import { openProblems } from '#model/problems/open';
import {
  CreateOneOffTaskRequest,
  type Forecast,
  LossEffectOutcome,
  type Node,
} from '#proto/gen/swarm';
import { planOneOffTask } from '../one-off.ts';
import type { ControlDeps } from '../types.ts';

/** Each forecast reads all nodes, services and tasks. This many take a few seconds. */
const objectsReadMax = 500_000;
const adviceMs = 10 * 60_000;
/** A new image soon gets a spare copy, so advice about an image expires early. */
const imageAdviceMs = 60_000;
/** In a large swarm, `shoal status` shows the earlier advice instead of waiting. */
const adviceWaitMs = 200;

function stops({ outcome }: Verdict): boolean {
  return outcome === LossEffectOutcome.STOPS;
}

/** The loss of the quorum has advice and problems of its own. */
function needsAdvice({ effects }: Forecast): boolean {
  const stopped = effects.filter(stops);
  return stopped.length > 0 && stopped.every(({ objectType }) => objectType !== 'managers');
}

/** Advice from the time of an outage would outlast it. */
function isWhole(view: ReadTx): boolean {
  return !view.node.all().some((node) => isAway(node));
}

function problemIdsOf(view: ReadTx): string {
  return openProblems(view)
    .map(({ id }) => id)
    .join();
}

interface Computed {
  readonly forecasts: Forecast[];
  readonly lacksImage: boolean;
}

export class Forecasts {
  readonly #deps: ControlDeps;
  /** Viewers may ask, and must not keep the leader from its work. */
  readonly #turns = new Limiter(1);
  #neededIds: readonly string[] = [];
  /** The problems at the time of the advice. */
  #problemIds = '';
  /** On the monotonic clock. */
  #adviceEndMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ControlDeps) {
    this.#deps = deps;
  }

  async of(name: string, signal: AbortSignal): Promise<Forecast[]> {
    const node = findNode(this.#deps.store.view, name);
    if (!isDown(node)) return (await this.#compute([node], signal)).forecasts;
    const message = `node ${hostnameOf(node)} is down already: "shoal status" shows what is missing`;
    throw new ShoalError('failed_precondition', message);
  }

  async ofAll(signal?: AbortSignal): Promise<Forecast[]> {
    const { store, clock } = this.#deps;
    const { node, service, task } = store.view;
    const nodes = node.all().filter((one) => !isDown(one));
    const advises = isWhole(store.view);
    if (advises) {
      this.#adviceEndMs = clock.monotonic() + adviceMs;
      this.#problemIds = problemIdsOf(store.view);
    }
    if (nodes.length * (node.size + service.size + task.size) > objectsReadMax) {
      this.#neededIds = [];
      const message = `a swarm of ${node.size} nodes and ${task.size} tasks is too large to try each node: name one`;
      throw new ShoalError('failed_precondition', message);
    }
    nodes.sort((a, b) => (hostnameOf(a) < hostnameOf(b) ? -1 : 1));
    const { forecasts, lacksImage } = await this.#compute(nodes, signal);
    if (!advises) return forecasts;
    if (lacksImage) this.#adviceEndMs = clock.monotonic() + imageAdviceMs;
    this.#neededIds = forecasts.filter(needsAdvice).map(({ nodeId }) => nodeId);
    return forecasts;
  }

  /** The nodes without which something would stop, as of the last ten minutes. */
  async neededNodeIds(): Promise<readonly string[]> {
    const { store, clock } = this.#deps;
    const { node, service } = store.view;
    if (node.size < 2 || service.size === 0 || !isWhole(store.view)) return [];
    // The other nodes are needed while the replicas of one that has returned are still starting.
    const mayBeOver = this.#neededIds.length > 0 && problemIdsOf(store.view) !== this.#problemIds;
    if (mayBeOver || clock.monotonic() >= this.#adviceEndMs) {
      // The list of problems must not fail with the advice. `--without any` shows the error.
      await within(clock, adviceWaitMs, Promise.allSettled([this.ofAll()]));
    }
    return this.#neededIds;
  }

  async #compute(nodes: readonly Node[], signal?: AbortSignal): Promise<Computed> {
    const { store, clock, membership, agentOf } = this.#deps;
    const voters = membership().members.filter(({ learner }) => learner !== true);
    const nowMs = clock.now();
    const planRun: Loss['planRun'] = (view, serviceId) =>
      planOneOffTask(view, CreateOneOffTaskRequest.create({ serviceId }), 'run', nowMs);
    const backups = backupCoverage(store.view, nowMs).volumes;
    const facts = { view: store.view, voters, backups, nowMs, planRun };
    const images = new ImageSurvey({ view: store.view, clock, agentOf: (id) => agentOf?.(id) });
    const forecasts: Forecast[] = [];
    let lacksImage = false;
    for (const node of nodes) {
      await this.#turns.run(async () => {
        await nextTurn();
        signal?.throwIfAborted();
        const imageGaps = await images.gapsWithout(node);
        lacksImage ||= [...imageGaps.values()].some(stops);
        forecasts.push(forecastOf({ ...facts, node, imageGaps }));
      }, signal);
    }
    return { forecasts, lacksImage };
  }
}
