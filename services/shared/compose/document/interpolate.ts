/**
 * Fills in the variables of a Compose file. Where Compose reads a default in another way than
 * `docker stack`, the value stays that of `docker stack`, with a warning.
 */
import { charging } from './budget.ts';
import { warnAt } from './findings.ts';
import { errorAt, isList, isMap, type Node } from './node.ts';
import { FillError, type Filled, projectNameVariable, substitute } from './substitute.ts';

const cutWarning =
  'loses a $ and the word after it, which is read as a variable and has no value: ' +
  'write $$ for a dollar sign';

const bothAgree = 'give the value in an --env-file, in single quotes';

/** Describes both readings. It names only variables that exist: the rest may be a password. */
function disagreement({ source, value }: Node, { kept }: Filled): string {
  const name = kept.find((word) => source.variable(word.slice(1)) !== undefined);
  if (name !== undefined) {
    return (
      `has ${name} in a default. Shoal and docker stack keep these characters; Compose fills in ` +
      `the variable. For the variable, write \${${name.slice(1)}}; for the characters, ${bothAgree}`
    );
  }
  if (kept.length > 0) {
    return (
      'has dollar signs in a default. Shoal and docker stack keep them; Compose reads $NAME as a ' +
      `variable and $$ as one sign. For a variable, write \${NAME}; for dollar signs, ${bothAgree}`
    );
  }
  if (String(value).includes(projectNameVariable) && !source.variable(projectNameVariable)) {
    return (
      `has a default for ${projectNameVariable}. Shoal and docker stack take the default; Compose ` +
      "takes the project's name. Write only the default, or only the variable"
    );
  }
  return (
    'has braces in a default. Shoal and docker stack end the default at the first } and keep the ' +
    `rest as text; Compose ends it at the matching }. Remove the default, and ${bothAgree}`
  );
}

/** Returns undefined if Compose refuses the text. */
function composeReading(node: Node, text: string): Filled | undefined {
  try {
    return substitute(text, node.source, 'compose');
  } catch (error) {
    if (error instanceof FillError) return undefined;
    throw error;
  }
}

const keysWithoutDollar = /^services\.[^.]+\.(?:image|ports\[\d+\](?:\.\w+)?)$/;
const shortVolumes = /^services\.[^.]+\.volumes\[\d+\]$/;

/** Whether `docker stack` cannot deploy its own reading: no image, port or volume name has a `$`. */
function isUnusable({ path }: Node, text: string): boolean {
  if (keysWithoutDollar.test(path)) return text.includes('$');
  return shortVolumes.test(path) && text.startsWith('$');
}

function readingOf(node: Node, text: string): Filled {
  const own = substitute(text, node.source, 'stack');
  const other = own.hasDefault ? composeReading(node, text) : undefined;
  if (other === undefined || other.text === own.text) return own;
  if (isUnusable(node, own.text)) return other;
  warnAt(node, disagreement(node, own));
  return own;
}

const projectNameWarning =
  `has the project's name in place of ${projectNameVariable}, which you have not set. docker ` +
  'stack leaves it empty. Set the variable to the value that you want';

/** Matches the uses that `docker stack` accepts and fills with nothing. */
const plainProjectName = new RegExp(
  `\\$(?:${projectNameVariable}\\b|\\{${projectNameVariable}\\})`,
);

/** Labels that name a secret, in a mapping or a list. Another name there loses no data. */
const secretLabel = /\.labels(?:\.|\[\d+\]=)shoal\.route\.(?:users|certificate)=/;

/** The name may be part of the path or the name of a volume, which then has other data. */
function usesProjectName({ source, path }: Node, text: string): boolean {
  return (
    plainProjectName.test(text.replaceAll('$$', '')) &&
    !secretLabel.test(`${path}=${text}`) &&
    source.variable(projectNameVariable) === undefined &&
    source.projectName() !== undefined
  );
}

function decryptedIn({ source }: Node, written: string, filled: string): string[] {
  const names = new Set(written.replaceAll('$$', '').match(/(?<=\$\{?)\w+/g));
  return [...names].filter((name) => {
    const value = source.isDecrypted?.(name) ? source.variable(name) : undefined;
    return value && filled.includes(value);
  });
}

function filledIn(node: Node, text: string): Node {
  try {
    const filled = charging(node, () => readingOf(node, text));
    for (const name of filled.unset) node.source.unset.add(name);
    if (filled.isCut) warnAt(node, cutWarning);
    if (usesProjectName(node, text)) warnAt(node, projectNameWarning);
    const decrypted = decryptedIn(node, text, filled.text);
    return { ...node, value: filled.text, missing: filled.missing, decrypted, isQuoted: true };
  } catch (error) {
    if (error instanceof FillError) throw errorAt(node, `cannot be filled in: ${error.message}`);
    throw error;
  }
}

/** Keys stay as they are. Throws for a required variable without a value. */
export function interpolate(node: Node): Node {
  const { value } = node;
  if (isList(value)) return { ...node, value: value.map(interpolate) };
  if (isMap(value)) {
    return { ...node, value: new Map([...value].map(([key, item]) => [key, interpolate(item)])) };
  }
  return value?.includes('$') ? filledIn(node, value) : node;
}

/** The variables that have left a gap in this node or below it. */
export function unsetIn({ value, missing }: Node): string[] {
  const gaps = missing?.holes.filter(({ fallback }) => fallback === undefined) ?? [];
  const items = isMap(value) ? [...value.values()] : isList(value) ? value : [];
  return [...gaps.map(({ name }) => name), ...items.flatMap(unsetIn)];
}
