/** Reads `environment` of a service. A variable without a value takes the user's. */
import { charging } from '../document/budget.ts';
import { warnAt } from '../document/findings.ts';
import type { Node } from '../document/node.ts';
import { pairNodes, type Reader, text } from '../document/readers.ts';
import { lookUp, lookUpAny } from '../document/substitute.ts';

export type Environment = Readonly<Record<string, string | null>>;

const emptyWarning =
  'is empty, and you have a variable of that name. Shoal and docker stack take your value; ' +
  'Compose leaves it empty. Write the name without a value for yours, or unset your variable';

function valueFor(name: string, node: Node): string | null {
  if (node.value === null) return lookUpAny(name, node.source) ?? null;
  if (node.value !== '') return text(node);
  const users = lookUp(name, node.source) ?? '';
  if (users !== '') warnAt(node, emptyWarning);
  return users;
}

export const environment: Reader<Environment> = (node) =>
  Object.fromEntries(
    [...pairNodes(node)].map(([name, item]) => [name, charging(item, () => valueFor(name, item))]),
  );
