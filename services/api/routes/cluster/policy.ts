/** Keeps newer settings from an older leader, which would store them without effect. */
import { ShoalError } from '#lib/errors';
import { type Node, NodeRole, type ServiceSpec } from '#proto/gen/swarm';
import { predatesPolicy } from '#proto/model/host-access/policy';
import { addedFeature, predatesHolds } from '#proto/model/older-manager';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, listNodes } from './control.ts';

async function findLeader(control: Control, request: ApiRequest): Promise<Node | undefined> {
  const nodes = await listNodes(control, request, { roles: [NodeRole.MANAGER] });
  return nodes.find(({ managerStatus }) => managerStatus?.leader === true);
}

/** Throws if the spec adds routes, a release or a followed image, and the leader knows none. */
export async function refuseIgnoredFeatures(
  control: Control,
  request: ApiRequest,
  spec: ServiceSpec,
  before?: ServiceSpec,
): Promise<void> {
  const feature = addedFeature(spec, before);
  const leader = feature === undefined ? undefined : await findLeader(control, request);
  if (leader === undefined || !predatesHolds(leader)) return;
  throw new ShoalError(
    'unimplemented',
    `service ${spec.annotations?.name} cannot have ${feature}, because the leader ` +
      `${leader.description?.hostname} runs a version before 0.3.0: upgrade all managers`,
  );
}

export async function refuseOlderLeader(control: Control, request: ApiRequest): Promise<void> {
  const leader = await findLeader(control, request);
  if (leader === undefined || !predatesPolicy(leader)) return;
  throw new ShoalError(
    'unimplemented',
    `the leader ${leader.description?.hostname} runs a version that gives services no ` +
      'privileges, devices or host namespaces: upgrade all managers',
  );
}
