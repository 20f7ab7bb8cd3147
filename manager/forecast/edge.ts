/** Says what the loss of a node means for the ways into the swarm. Pure. */
import { listed } from '#manager/edge/publication';
import { LossEffect, LossEffectOutcome } from '#proto/gen/swarm';
import { hasProxy, servesRoutes } from '#proto/model/edge/edge-settings';
import { isRoutedService } from '#proto/model/edge/routes';
import { hostnameOf, isDown } from '#proto/model/node/basics';
import type { Loss } from './loss.ts';

const { CONTINUES, STOPS } = LossEffectOutcome;

function routeEffects({ view, node }: Loss): LossEffect[] {
  const [cluster] = view.cluster.all();
  const edge = view.node
    .all()
    .filter((one) => hasProxy(one) && servesRoutes(one, cluster) && !isDown(one));
  const others = edge.filter(({ id }) => id !== node.id).map(hostnameOf);
  if (others.length === edge.length || !view.service.all().some(isRoutedService)) return [];
  const verdict =
    others.length > 0
      ? { outcome: CONTINUES, detail: `served by ${listed(others.sort())}` }
      : { outcome: STOPS, detail: 'no other node serves them' };
  return [LossEffect.create({ objectType: 'routes', objectName: 'routes', ...verdict })];
}

export function edgeEffects(loss: Loss): LossEffect[] {
  return routeEffects(loss);
}
