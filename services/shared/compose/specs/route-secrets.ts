/** Lets the labels of routes name a secret by its key in the files, as `secrets` of a service does. */
import { own } from '#lib/objects';
import { settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import type { Project } from '../load.ts';
import { fullName } from './scope.ts';

/** Keeps a name that the running service already uses, because it refers to an existing secret. */
export function withRouteSecrets(
  spec: ServiceSpecJson,
  { secrets }: Project,
  running: ServiceSpecJson | undefined,
): ServiceSpecJson {
  const Labels = { ...spec.Labels };
  for (const { name } of [settings.routeUsers, settings.routeCertificate]) {
    const key = Labels[name] ?? '';
    const secret = own(secrets, key);
    if (secret === undefined || running?.Labels?.[name] === key) continue;
    Labels[name] = secret.name ?? fullName(Labels[stackLabel] ?? '', 'secrets', key);
  }
  return { ...spec, Labels };
}
