/** Checks all templates of a service with one budget, as the node will expand them. */
import { Budget } from '#lib/budget';
import type { ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { within } from '../base/validate.ts';
import { restoreFieldNames } from '../network/network.ts';
import { nameTemplateLimits, specTemplateLimits } from '../templates/budgets.ts';
import { checkTemplate } from '../templates/expand.ts';

type Field = readonly [path: string, text: string];

function checkFields(fields: readonly Field[], budget: Budget): void {
  for (const [path, text] of fields) within(path, () => checkTemplate(text, budget));
}

function aliasesOf(path: string, networks: TaskSpec['networks']): Field[][] {
  return networks.map(({ aliases }, index) =>
    aliases.map((alias): Field => [`${path}[${index}].Aliases`, restoreFieldNames(alias)]),
  );
}

/** Throws `invalid_argument` with the name of the field. */
export function checkServiceTemplates({ task, networks }: ServiceSpec): void {
  const path = 'TaskTemplate.ContainerSpec';
  const { env = [], mounts = [], hostname = '' } = task?.container ?? {};
  const names: Field[][] = [
    [[`${path}.Hostname`, hostname]],
    mounts.map(({ source }, index): Field => [`${path}.Mounts[${index}].Source`, source]),
    ...aliasesOf('TaskTemplate.Networks', task?.networks ?? []),
    ...aliasesOf('Networks', networks),
  ];
  const others: Field[] = [
    // Values may be passwords, so errors contain only the name.
    ...env.map((entry, index): Field => [`${path}.Env[${index}] ${entry.split('=', 1)[0]}`, entry]),
    ...mounts.map(({ target }, index): Field => [`${path}.Mounts[${index}].Target`, target]),
  ];
  checkFields([...others, ...names.flat()], new Budget(specTemplateLimits));
  for (const group of names) checkFields(group, new Budget(nameTemplateLimits));
}
