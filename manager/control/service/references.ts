/** Checks that the secrets and configs that a service refers to exist. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { answersTo } from '#model/secrets/data-version';
import type { Config, Secret, ServiceSpec } from '#proto/gen/swarm';

/** Throws `invalid_argument`, as in Swarm, with the names of all that are missing. */
export function refuseMissingData(view: ReadTx, spec: ServiceSpec): void {
  const { secrets = [], configs = [] } = spec.task?.container ?? {};
  refuse(
    'secret',
    secrets
      .filter(({ secretId, secretName }) => !exists(view.secret.get(secretId), secretName))
      .map(({ secretName }) => secretName),
  );
  refuse(
    'config',
    configs
      .filter(({ configId, configName }) => !exists(view.config.get(configId), configName))
      .map(({ configName }) => configName),
  );
}

function exists(object: Secret | Config | undefined, name: string): boolean {
  return object !== undefined && answersTo(object, name);
}

function refuse(kind: string, names: readonly string[]): void {
  if (names.length === 0) return;
  const what = names.length === 1 ? kind : `${kind}s`;
  throw new ShoalError('invalid_argument', `${what} not found: ${names.join(', ')}`);
}
