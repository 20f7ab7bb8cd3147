/** Keeps requests about host access from an older leader, which would store them without effect. */
import { ShoalError } from '#lib/errors';
import { NodeRole } from '#proto/gen/swarm';
import { predatesPolicy } from '#proto/model/host-access/policy';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, listNodes } from './control.ts';

export async function refuseOlderLeader(control: Control, request: ApiRequest): Promise<void> {
  const nodes = await listNodes(control, request, { roles: [NodeRole.MANAGER] });
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader === true);
  if (leader === undefined || !predatesPolicy(leader)) return;
  throw new ShoalError(
    'unimplemented',
    `the leader ${leader.description?.hostname} runs a version that gives services no ` +
      'privileges, devices or host namespaces: upgrade all managers',
  );
}
