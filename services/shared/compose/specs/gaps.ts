/** Lists the settings that use a variable which is not set. Pure. */
import { own } from '#lib/objects';
import { projectBudget } from '../document/budget.ts';
import { entryOf, isList, isMap, type Missing, type Node, objectsOf } from '../document/node.ts';
import { pairNodes } from '../document/readers.ts';
import { FillError, substitute, withSafeNames } from '../document/substitute.ts';
import type { Loaded } from '../load.ts';
import { writtenValues } from '../model/env-files.ts';
import { volumeKey } from '../model/volumes.ts';

export interface Gap extends Missing {
  /** For example `deploy.labels`. `volumes` stands for the source of a mount. */
  readonly option: string;
  /** The name of a variable or label, the target of a mount, or empty. */
  readonly key: string;
}

function pairGaps(option: string, key: string, { value, missing, source }: Node): Gap[] {
  if (missing === undefined) {
    const isUnset =
      value === null && !option.endsWith('labels') && source.variable(key) === undefined;
    return isUnset ? [{ option, key, holes: [{ name: key }], around: ['', ''] }] : [];
  }
  // In a list, the text begins with the key.
  const around = missing.around.map((text, at) =>
    at === 0 && text.startsWith(`${key}=`) ? text.slice(key.length + 1) : text,
  );
  return [{ ...missing, option, key, around }];
}

function mountGaps(item: Node): Gap[] {
  const { missing } = entryOf(item, 'source') ?? item;
  if (missing === undefined) return [];
  const end = missing.around.findIndex((text) => text.includes(':'));
  const holes = end === -1 ? missing.holes : missing.holes.slice(0, end);
  return [{ option: 'volumes', key: volumeKey(item), holes, around: ['', ''] }];
}

function gapsBelow(node: Node, option: string): Gap[] {
  const { value, missing } = node;
  if (!isList(value) && !isMap(value)) return missing ? [{ ...missing, option, key: '' }] : [];
  const isPairs = isMap(value) || value.every((item) => typeof item.value === 'string');
  if (isPairs && ['environment', 'labels', 'deploy.labels', 'build.args'].includes(option)) {
    return [...pairNodes(node)].flatMap(([key, item]) => pairGaps(option, key, item));
  }
  if (isList(value)) {
    return value.flatMap((item) =>
      option === 'volumes' ? mountGaps(item) : gapsBelow(item, option),
    );
  }
  return [...value].flatMap(([key, item]) =>
    key.startsWith('x-') ? [] : gapsBelow(item, option ? `${option}.${key}` : key),
  );
}

function envFileGaps({ project, envFiles }: Loaded, service: string, { source }: Node): Gap[] {
  const environment = own(project.services, service)?.environment ?? {};
  const budget = projectBudget();
  return [...writtenValues(envFiles.get(service) ?? [])].flatMap(([key, { value }]): Gap[] => {
    const variable = (name: string): string | undefined =>
      source.variable(name) ?? (name === key ? undefined : (own(environment, name) ?? undefined));
    try {
      const { text, missing } = substitute(
        value.replace(/^"(.*)"$/, '$1'),
        { variable, budget, missingIn: source.missingIn },
        'compose',
      );
      const gap = { ...withSafeNames(missing, value), option: 'environment', key };
      return text === environment[key] ? [gap] : [];
    } catch (error) {
      if (error instanceof FillError) return [];
      throw error;
    }
  });
}

/** `key` names an object of the section. */
export function gapsOf(loaded: Loaded, section: keyof Loaded['project'], key: string): Gap[] {
  const node = objectsOf(loaded.document, section).get(key);
  if (node === undefined) return [];
  const ofFiles = section === 'services' ? envFileGaps(loaded, key, node) : [];
  return [...gapsBelow(node, ''), ...ofFiles].filter(({ holes }) => holes.length > 0);
}
