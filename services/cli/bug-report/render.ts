/** Turns the collected parts into the text of a bug report, which is YAML. Pure. */
import { Document, isCollection, visit } from 'yaml';
import type { Part } from './collect.ts';
import { harmlessText, type Known } from './free-text.ts';
import { pick, type Strings } from './shape.ts';

/** With 15 parts, a report stays below 2 MiB. */
const partBytesMax = 128 * 1024;
const nameLengthMax = 300;
const lineLength = 120;

const preface = `# A bug report of Shoal. Read it before you send it.
#
# It has the names, ids and addresses of nodes, services, containers, images, networks, volumes,
# secrets, configs and backup targets, and the host names of routes.
#
# Left out: variables, commands and arguments, labels, constraints, options of drivers, paths of
# mounts and routes, URLs, tokens, keys, users, the data of secrets and configs, and the output of
# containers and health checks. A number or "set" stands for some of them. Messages keep only common
# words, small numbers and the names above; "…" stands for the rest.
#
# "tasks" has those with an error and those that have not started. There and in "log", the newest
# come first. While the swarm has no leader, its objects come from this manager's own copy. A user
# of some stacks gets only those.
`;

/** The values of all variables below `value`. */
function variablesIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    key === 'Env' && Array.isArray(inner)
      ? inner.flatMap((entry) =>
          String(entry)
            .replace(/^[^=]*=/, '')
            .split(/\s+/),
        )
      : variablesIn(inner),
  );
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [value];
}

function knownIn(parts: readonly Part[]): Known {
  const names = new Set<string>();
  const note = (name: string): string => {
    // Messages name images without their digests, and addresses without their ports.
    names.add(name).add(name.replace(/@.*|:\d+$/, ''));
    return name;
  };
  for (const part of parts) {
    if ('failure' in part) continue;
    for (const item of itemsOf(part.value)) pick(item, part.shape, { keep: note, text: () => '' });
  }
  return { names, values: new Set(variablesIn(parts)) };
}

/** Puts each innermost list or object on one line if it fits. */
function yamlOf(value: unknown): string {
  const document = new Document(value);
  visit(document, {
    Collection: (_, node, path) => {
      const children = node.items.map((item) => (item as { value?: unknown }).value ?? item);
      const isInnermost = path.length > 1 && !children.some(isCollection);
      node.flow = isInnermost && String(node).length < lineLength;
    },
  });
  return document.toString({ lineWidth: 0 });
}

function renderPart(
  { name, shape, value }: Exclude<Part, { failure: string }>,
  strings: Strings,
): string {
  const items = itemsOf(value);
  let text = '';
  for (const [index, item] of items.entries()) {
    const picked = pick(item, shape, strings);
    if (picked === undefined) continue;
    const next = yamlOf(Array.isArray(value) ? [picked] : picked).replace(/^(?=.)/gm, '  ');
    if (Buffer.byteLength(text) + Buffer.byteLength(next) > partBytesMax) {
      return `${name}:\n${text}  # ${items.length - index} more left out for their size\n`;
    }
    text += next;
  }
  return text === '' ? `${name}: none\n` : `${name}:\n${text}`;
}

/** Each reason for which parts are missing, after the names of those parts. */
export function failuresOf(parts: readonly Part[]): readonly (readonly [string, string])[] {
  const failed = parts.filter((part) => 'failure' in part);
  const groups = [...Map.groupBy(failed, ({ failure }) => failure)];
  return groups.map(([why, group]) => [group.map(({ name }) => name).join(', '), why]);
}

/** `client` describes this program, and is shown as it is. */
export function renderParts(client: object, parts: readonly Part[]): string {
  const known = knownIn(parts);
  const strings: Strings = {
    keep: (name) => name.slice(0, nameLengthMax),
    text: (text) => harmlessText(text, known),
  };
  const failures = failuresOf(parts).map(([names, why]) => [names, strings.text(why)]);
  return [
    preface,
    yamlOf({ client }),
    yamlOf({ 'not collected': failures.length === 0 ? 'none' : Object.fromEntries(failures) }),
    ...parts.flatMap((part) => ('failure' in part ? [] : renderPart(part, strings))),
  ].join('\n');
}
