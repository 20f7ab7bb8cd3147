/** Reads and changes the references of a service to secrets and configs, which differ only in names. */
import { settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { ReferenceKind } from '#services/shared/parse/reference';

export interface DataReference {
  readonly kind: ReferenceKind;
  /** Empty until the daemon was asked for it. */
  readonly id: string;
  readonly name: string;
}

/** Returns a copy of the spec whose references have the ids that `idOf` returns. */
export function withDataIds(
  spec: ServiceSpecJson,
  idOf: (reference: DataReference) => string,
): ServiceSpecJson {
  const copy = structuredClone(spec);
  const { Secrets, Configs } = copy.TaskTemplate.ContainerSpec;
  for (const secret of Secrets ?? []) {
    const { SecretID: id, SecretName: name } = secret;
    secret.SecretID = idOf({ kind: 'secret', id, name });
  }
  for (const config of Configs ?? []) {
    const { ConfigID: id, ConfigName: name } = config;
    config.ConfigID = idOf({ kind: 'config', id, name });
  }
  return copy;
}

export function dataReferences(spec: ServiceSpecJson): readonly DataReference[] {
  const references: DataReference[] = [];
  withDataIds(spec, (reference) => {
    references.push(reference);
    return reference.id;
  });
  return references;
}

/** Labels refer to secrets by name, so a route always has their newest data. */
export function routeSecretNames({ Labels }: ServiceSpecJson): string[] {
  return [settings.routeUsers, settings.routeCertificate].flatMap(
    ({ name }) => Labels?.[name]?.trim() || [],
  );
}
