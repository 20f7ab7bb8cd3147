/** The events of deployments, and the attributes that name a version. */
import { printable } from '#lib/text/printable';
import { deployments, storedDeployment } from '#manager/state/history/records';
import { serviceRevisions, storedRevisions } from '#manager/state/history/storage';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { deploymentStates } from '#model/updates/deployment';
import { type Deployment, DeploymentState, type Service, type StoreRecord } from '#proto/gen/swarm';
import type { ResourceChange } from './storage.ts';

function versionAttributes({ number, commit }: Deployment): Record<string, string> {
  return {
    ...(number > 0 && { deployment: String(number) }),
    ...(commit && { commit: printable(commit) }),
  };
}

/** Empty unless a deployment has just given the service its spec. */
export function deploymentAttributes(
  service: Service,
  previous: Service | undefined,
  view: ReadTx,
): Record<string, string> {
  const index = service.specVersion?.index;
  if (index === previous?.specVersion?.index) return {};
  const last = storedRevisions(view, service.id).at(-1);
  const { mark, specVersion } = last
    ? serviceRevisions.of(last)
    : { mark: service.creationMark, specVersion: 0 };
  if (mark === undefined || specVersion !== index) return {};
  const record = storedDeployment(view, stackOf(service.spec?.annotations), mark.number);
  return record === undefined ? {} : versionAttributes(record);
}

/** A deployment has an event when it gets its number and when it ends. Without a number, only if it fails. */
export function deploymentEvent({
  kind,
  object,
  previous,
}: ResourceChange): StoreRecord | undefined {
  const record = deployments.of(object);
  const { stack, state, restored, message, error } = record;
  if (kind === 'remove' || (previous && deployments.of(previous).state === state)) return undefined;
  if (record.number === 0 && state !== DeploymentState.FAILED) return undefined;
  const attributes = {
    name: stack,
    state: deploymentStates[state] ?? '',
    ...versionAttributes(record),
    ...(restored > 0 && { restored: String(restored) }),
    ...(message && { message: printable(message) }),
    ...(error && { error }),
  };
  return {
    type: 'stack',
    action: restored > 0 ? 'rollback' : 'deploy',
    id: stack,
    attributes,
    stack,
  };
}
