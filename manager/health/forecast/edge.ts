/** Says what the loss of a node means for the ways into the swarm. Pure. */

import { isShoalError } from '#lib/errors';
import { listed } from '#manager/traffic/edge/publication';
import { servingNodes } from '#manager/traffic/edge/readiness';
import { hasProxy } from '#model/edge/edge-settings';
import { type Floating, floatingOf } from '#model/edge/floating';
import { isRoutedService } from '#model/edge/routes';
import { hostnameOf, isDown } from '#model/node/basics';
import { unfitnessOf } from '#model/node/fitness';
import { asUnattended } from '#model/service/one-off';
import { LossEffect, LossEffectOutcome, type Node, type Service } from '#proto/gen/swarm';
import { keepsQuorum, type Loss, unknown, type Verdict, worstOf } from './loss.ts';
import { Rehearsal } from './rehearsal.ts';

const { CONTINUES, PAUSES, STOPS } = LossEffectOutcome;

/** Names the fit ones of the nodes that would take over. Without any, the outcome is unknown. */
function judgeStandbys(nodes: readonly Node[], verdictOn: (fit: string[]) => Verdict): Verdict {
  const fit = nodes.filter((node) => unfitnessOf(node) === undefined);
  if (fit.length > 0) return verdictOn(fit.map(hostnameOf).sort());
  const faults = nodes.map((node) => `${hostnameOf(node)} (${unfitnessOf(node)})`);
  return unknown(`only nodes with faults are left: ${listed(faults.sort())}`);
}

function routeEffects({ view, node }: Loss): LossEffect[] {
  const edge = servingNodes(view).filter((one) => hasProxy(one) && !isDown(one));
  const others = edge.filter(({ id }) => id !== node.id);
  if (others.length === edge.length || !view.service.all().some(isRoutedService)) return [];
  const verdict =
    others.length > 0
      ? judgeStandbys(others, (fit) => ({ outcome: CONTINUES, detail: `served by ${listed(fit)}` }))
      : { outcome: STOPS, detail: 'no other node serves them' };
  return [LossEffect.create({ objectType: 'routes', objectName: 'routes', ...verdict })];
}

function canRun({ view, node, nowMs, planRun }: Loss, service: Service): boolean {
  const rehearsal = new Rehearsal(view, node.id, nowMs);
  try {
    return rehearsal.places(asUnattended(planRun(rehearsal.view, service.id)));
  } catch (error) {
    if (!isShoalError(error)) throw error;
    return false;
  }
}

/** Undefined if the job that moves the address would run. */
function judgeJob(loss: Loss, job: string): Verdict | undefined {
  if (!keepsQuorum(loss))
    return { outcome: STOPS, detail: 'its job does not run without a quorum' };
  const [service] = loss.view.service.where('name', job);
  if (service === undefined || !canRun(loss, service))
    return { outcome: STOPS, detail: 'its job can run on no other node' };
  const gap = loss.imageGaps.get(service.id);
  return gap && { ...gap, detail: `a job moves it, and ${gap.detail}` };
}

function judgeMove(loss: Loss, { candidates, job }: Floating): Verdict {
  const others = candidates.filter(({ id }) => id !== loss.node.id);
  if (others.length === 0) return { outcome: STOPS, detail: 'no other node can hold it' };
  const move = judgeStandbys(others, (fit) => ({
    outcome: PAUSES,
    detail: `moves to ${fit.length > 1 ? 'one of ' : ''}${listed(fit)}`,
  }));
  return job === '' ? move : worstOf(move, judgeJob(loss, job));
}

function addressEffects(loss: Loss): LossEffect[] {
  const floating = floatingOf(loss.view);
  if (floating === undefined || floating.holders.some(({ id }) => id !== loss.node.id)) return [];
  const objectName = floating.addresses.join(', ') || 'address in DNS';
  return [LossEffect.create({ objectType: 'address', objectName, ...judgeMove(loss, floating) })];
}

export function edgeEffects(loss: Loss): LossEffect[] {
  return [...addressEffects(loss), ...routeEffects(loss)];
}
