/** Reads the secret variables of a service as its nodes will, while the user's command still runs. */
import type { Secret, ServiceSpec } from '#proto/gen/swarm';
import { deepEqual } from '../base/equal.ts';
import { settings } from '../settings/table.ts';
import { hasVariables } from './decrypted.ts';
import { refuseLargeSecrets, secretEntries } from './entries.ts';
import { secretVariablesOf } from './env.ts';

interface View {
  readonly secret: { get(id: string): Secret | undefined };
}

function inputsOf(spec: ServiceSpec | undefined): readonly unknown[] {
  const { labels, secrets, env } = spec?.task?.container ?? {};
  return [labels?.[settings.secretEnv.name], secrets, env];
}

/**
 * Returns warnings, and throws `invalid_argument` if a node would reject the tasks. It checks only a
 * change of secrets or variables, so that a broken service can still be scaled.
 */
export function checkSecretEnv(view: View, spec: ServiceSpec, before?: ServiceSpec): string[] {
  const container = spec.task?.container;
  if (container === undefined || deepEqual(inputsOf(spec), inputsOf(before))) return [];
  let bytes = 0;
  return secretVariablesOf(container).flatMap(({ name, target }) => {
    const { secretId = '', secretName: secret = '' } =
      container.secrets.find(({ file }) => file?.name === target) ?? {};
    const stored = view.secret.get(secretId)?.spec;
    // The data of these differs from task to task.
    if (stored === undefined || stored.templating?.name || stored.driver?.name) return [];
    bytes += stored.data.length;
    refuseLargeSecrets(bytes);
    const { warnings } = secretEntries({ name, secret }, stored.data, container.env);
    // A deployment has written these values, so their quotes are no mistake.
    return hasVariables(stored.annotations?.labels) ? [] : warnings;
  });
}
