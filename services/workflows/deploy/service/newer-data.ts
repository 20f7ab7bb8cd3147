/** Warns that a rollback returns services to earlier data, but not the name of a secret or config. */
import { warningText } from '#lib/text/warning';
import { isPartOfDeployment } from '#model/secrets/data-version';
import type { DataJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, path, unlessRefused } from '#services/shared/client/api';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import type { DeployContext } from '../context.ts';
import { type DataReference, dataReferences, routeSecretNames } from './references.ts';

interface Replacement {
  readonly used: DataJson;
  readonly newer: DataJson;
}

/**
 * Undefined unless the reference is to a replaced version, and newer data has its name. Skips objects
 * that are gone or hidden from the user.
 */
export async function findReplacement(
  client: Api,
  { kind, id, name }: DataReference,
): Promise<Replacement | undefined> {
  const read = (key: string): Promise<DataJson | undefined> =>
    unlessRefused(client.get<DataJson>(path`/${`${kind}s`}/${key}`), 403, 404);
  const used = await read(id);
  if (used === undefined || used.Spec.Name === name) return undefined;
  const newer = await read(name);
  return newer && { used, newer };
}

function warningOf(
  { kind, name }: DataReference,
  { used, newer }: Replacement,
  stack: string | undefined,
): string {
  const update = `run "shoal ${kind} update ${name} FILE" with the earlier data`;
  const fact = `the rollback uses ${used.Spec.Name}, but ${kind} ${name} keeps its newer data`;
  if (stack === undefined) return `${fact}, which new services get. To discard it, ${update}`;
  if (newer.Spec.Labels?.[stackLabel] === stack) {
    return `${fact}. The next "stack deploy" takes the data from your files, so check them first`;
  }
  return `${fact}, which the next "stack deploy" applies again. To discard it, ${update}`;
}

/** `specs` are those that the rollback restores. */
export async function warnOfNewerData(
  context: DeployContext,
  specs: readonly ServiceSpecJson[],
): Promise<void> {
  const seen = new Set<string>();
  for (const spec of specs) {
    for (const reference of dataReferences(spec)) {
      const key = `${reference.id}/${reference.name}`;
      if (seen.has(key)) continue;
      seen.add(key);
      const replaced = await findReplacement(context.client(), reference);
      // Carried files and decrypted variables are part of the deployment, like its specs.
      if (replaced === undefined || isPartOfDeployment(replaced.used.Spec.Labels)) continue;
      context.note(warningText(`${warningOf(reference, replaced, spec.Labels?.[stackLabel])}.`));
    }
  }
}

/**
 * Warns that routes keep their newer secrets: the earlier data may hold a revoked password.
 * `sinceMs` is the start of the first deployment that the rollback undoes.
 */
export async function warnOfRouteSecrets(
  context: DeployContext,
  specs: readonly ServiceSpecJson[],
  sinceMs: number,
): Promise<void> {
  for (const name of new Set(specs.flatMap(routeSecretNames))) {
    const read = context.client().get<DataJson>(path`/secrets/${name}`);
    const secret = await unlessRefused(read, 403, 404);
    if (secret === undefined || Date.parse(secret.CreatedAt) < sinceMs) continue;
    context.onLeftOver?.(`routes keep using the new data of secret ${name}`);
    context.note(
      warningText(
        `secret ${name} is not rolled back, and routes keep using its newer data. To discard it, ` +
          `deploy the earlier files, or run "shoal secret update ${name} FILE" with the earlier data.`,
      ),
    );
  }
}
