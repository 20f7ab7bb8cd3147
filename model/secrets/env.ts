/** Environment variables that take their values from the secrets of a service. */
import type { ContainerSpec, ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { invalidLabel, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { SecretVariable } from '../settings/types/container.ts';
import { entriesOf } from '../settings/values.ts';

const { secretEnv } = settings;

/** Also true for an invalid label, so that no node starts the task without its variables. */
export function hasSecretEnv(task: TaskSpec | undefined): boolean {
  return entriesOf(task?.container?.labels[secretEnv.name]).length > 0;
}

/** Throws `invalid_argument` unless each variable has a secret and no other value. */
export function secretVariablesOf({ labels, secrets, env }: ContainerSpec): SecretVariable[] {
  const variables = read(labels, secretEnv);
  if (variables.length === 0) return variables;
  const refuse = (reason: string): never => {
    throw invalidLabel(secretEnv.name, reason, 'container');
  };
  const targets = new Set(secrets.map(({ file }) => file?.name));
  const plain = new Set(env.map((entry) => entry.split('=', 1)[0]));
  for (const [index, { name, target }] of variables.entries()) {
    if (!targets.has(target)) {
      refuse(
        `${name ? `variable ${name}` : 'an env file'} needs the secret with the target ${target}, ` +
          'which the service lacks: add the secret, or remove the entry (--secret-env-rm)',
      );
    }
    if (name === undefined) continue;
    if (plain.has(name))
      refuse(`variable ${name} has both a secret and a plain value: remove one (--env-rm ${name})`);
    if (variables.findIndex((other) => other.name === name) < index)
      refuse(`variable ${name} has two secrets: remove one`);
  }
  return variables;
}

export function validateSecretEnv({ task }: ServiceSpec): void {
  if (task?.container !== undefined) secretVariablesOf(task.container);
}
