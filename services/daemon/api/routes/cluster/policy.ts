/** Explains a setting that the leader's version does not know. */
import { ShoalError } from '#lib/errors';
import { lacks } from '#model/levels/nodes';
import { versionBefore } from '#model/levels/table';
import { settings } from '#model/settings/table';
import { type ClusterSpec, NodeRole } from '#proto/gen/swarm';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, listNodes } from './control.ts';

function hasPublicTraffic(spec: ClusterSpec | undefined): boolean {
  return spec?.annotations?.labels[settings.publicTraffic.name] !== undefined;
}

/** An older leader would only say that the label is unknown. */
export async function refuseNewerSettings(
  control: Control,
  request: ApiRequest,
  spec: ClusterSpec,
  before: ClusterSpec | undefined,
): Promise<void> {
  if (!hasPublicTraffic(spec) || hasPublicTraffic(before)) return;
  const managers = await listNodes(control, request, { roles: [NodeRole.MANAGER] });
  const leader = managers.find(({ managerStatus }) => managerStatus?.leader === true);
  if (!lacks(leader, 'encryptedPaths')) return;
  throw new ShoalError(
    'unimplemented',
    `the swarm cannot have --public-traffic, because the leader ${leader?.description?.hostname} ` +
      `runs ${versionBefore('encryptedPaths')}: upgrade all managers`,
  );
}
