/** Reads `depends_on`: the services that must run or have completed before a service starts. */
import type { Condition } from '#model/settings/types/dependencies';
import { isList } from '../document/node.ts';
import { flag, oneOf, type Reader, shape, table, texts } from '../document/readers.ts';

/** The words of Compose files for the conditions of the label. */
export const conditionOf = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
} as const satisfies Readonly<Record<string, Condition>>;

const words = Object.keys(conditionOf) as (keyof typeof conditionOf)[];
const fields = { condition: oneOf(...words), required: flag, restart: flag };

const dependency = shape(fields);

type Dependencies = Record<string, ReturnType<typeof dependency>>;

export const dependsOn: Reader<Dependencies> = (node) =>
  isList(node.value)
    ? Object.fromEntries(texts(node).map((name) => [name, {}]))
    : table(dependency)(node);

interface Dependent {
  readonly depends_on?: Dependencies;
  readonly deploy?: { readonly mode?: string };
}

/**
 * Leaves out what has no effect. Dependencies on services that the project does not have are no
 * error, because the stock client deploys such files, too.
 */
export function effectiveDependencies<S extends Dependent>(
  services: Readonly<Record<string, S>>,
  warnings: Set<string>,
): Record<string, S> {
  const effective = (name: string, { depends_on = {}, deploy }: S): Dependencies => {
    const isJob = deploy?.mode?.endsWith('job') === true;
    const kept: Dependencies = {};
    for (const [other, { restart, ...dependency }] of Object.entries(depends_on)) {
      if (!Object.hasOwn(services, other)) {
        const text = `service ${name} does not wait for ${other}, which is not in the stack`;
        if (dependency.required !== false) warnings.add(text);
        continue;
      }
      const completes = isJob || dependency.condition === 'service_completed_successfully';
      if (restart === true && completes) {
        const path = `services.${name}.depends_on.${other}.restart`;
        warnings.add(`${path} has no effect: one of the two services completes`);
      }
      kept[other] = restart === true && !completes ? { ...dependency, restart } : dependency;
    }
    return kept;
  };
  const entries = Object.entries(services).map(([name, service]): [string, S] =>
    service.depends_on === undefined
      ? [name, service]
      : [name, { ...service, depends_on: effective(name, service) }],
  );
  return Object.fromEntries(entries);
}
