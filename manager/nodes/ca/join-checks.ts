/** Decides whether a machine with a valid token may join, before anything about it is stored. */
import { ShoalError } from '#lib/errors';
import { requireIpv4Block } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { type JoinRequest, type Node, NodeRole } from '#proto/gen/swarm';
import { refuseUnfitManager } from '#proto/model/levels/managers';
import { type Feature, levelFor, releaseOf } from '#proto/model/levels/table';
import { levelOfJoin } from '#proto/model/levels/wire';
import {
  chooseGatewayRange,
  gatewayRangeOf,
  networksWithin,
} from '#proto/model/mesh/gateway-range';
import { networksOfNodes } from '#proto/model/node/addresses';
import { gatewayClaims, otherClaims } from '#proto/model/node/claims';
import { clashesOf } from '#proto/model/node/clashes';
import { isRehearsal } from '#proto/model/rebuild';

/** More warnings would hide the result of the command. */
const warningsMax = 10;

/**
 * Throws `failed_precondition`, or returns warnings. A version that sends no `abilities` gets the
 * highest level that it can have. The Raft group learns its true level, and checks again.
 */
export function checkJoin(view: ReadTx, node: Node, abilities: JoinRequest | undefined): string[] {
  const level = abilities === undefined ? levelFor('joinChecks') - 1 : levelOfJoin(abilities);
  const isLacking = (feature: Feature): boolean => level < levelFor(feature);
  if (node.role === NodeRole.MANAGER) refuseUnfitManager(view, undefined, isLacking);
  if (isRehearsal(view) && isLacking('closedNodes')) {
    throw refusal(`a rehearsal needs Shoal ${releaseOf('closedNodes')} or newer; upgrade it first`);
  }
  const range = gatewayRangeOf(view);
  const own = networksOfNodes([node]);
  const all = [...own, ...networksOfNodes(view.node.all())];
  const [clash] = clashesOf(gatewayClaims(view), own, range);
  if (clash !== undefined) {
    const other = chooseGatewayRange(all);
    const anew = `create the swarm again with "shoal swarm init --gateway-range ${other}"`;
    const remedy =
      clash.claim.kind === 'whole-range'
        ? clash.remedy
        : `Take those addresses off this machine${other === range ? '' : `, or ${anew}`}`;
    throw refusal(`it ${clash.cause}. ${remedy}`);
  }
  if (isLacking('gatewayRange') && networksWithin(requireIpv4Block(range), all).length > 0) {
    throw refusal(
      `machines of the swarm use parts of its gateway range ${range}, and versions before ` +
        `${releaseOf('gatewayRange')} route all of that to containers; upgrade it first`,
    );
  }
  return clashesOf(otherClaims(view), own, range)
    .slice(0, warningsMax)
    .map(({ cause, remedy }) => `this machine ${cause}. ${remedy}`);
}

function refusal(why: string): ShoalError {
  return new ShoalError('failed_precondition', `this machine cannot join the swarm: ${why}`);
}
