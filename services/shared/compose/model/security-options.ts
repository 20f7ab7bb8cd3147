/** Reads `security_opt`, of which only `no-new-privileges` takes effect. */
import { nearestWord } from '#lib/text/nearest-word';
import { ignore } from '../document/findings.ts';
import { errorAt, isList, isMap, type Node } from '../document/node.ts';
import { flag, type Reader, text } from '../document/readers.ts';

const key = 'no-new-privileges';
export const noNewPrivileges = `${key}:true`;

/** Docker reads these, too, besides the words of YAML. */
const shortFlags: ReadonlyMap<string, string> = new Map([
  ...['', '1', 't'].map((word) => [word, 'true'] as const),
  ...['0', 'f'].map((word) => [word, 'false'] as const),
]);

/** With a space after the colon, YAML makes a mapping of the option. */
function optionsOf(node: Node): (readonly [name: string, value: Node])[] {
  if (isList(node.value)) return node.value.flatMap(optionsOf);
  if (isMap(node.value)) return [...node.value];
  const [, name = '', value = ''] = /^([^=:]*)[=:]?(.*)/s.exec(text(node)) ?? [];
  return name === '' ? [] : [[name.trim(), { ...node, value: value.trim() }]];
}

/** Returns the options that take effect, in one spelling. The last entry for an option wins. */
export const securityOptions: Reader<string[] | undefined> = (node) => {
  let isSet = false;
  for (const [name, value] of optionsOf(node)) {
    if (name === key) {
      const word = text(value);
      isSet = flag({ ...value, value: shortFlags.get(word.toLowerCase()) ?? word });
    } else if (nearestWord(name, [key]) !== undefined) {
      throw errorAt(value, `is not a security option: did you mean ${key}?`);
    } else ignore(value, `only ${key} takes effect in a stack`);
  }
  return isSet ? [noNewPrivileges] : undefined;
};
