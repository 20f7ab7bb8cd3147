/** Keeps `build` of a service for `stack deploy --build`, which reads its keys. */
import { entryOf, errorAt, hostPath, isMap, type Node } from '../document/node.ts';
import { pairNodes, type Reader, text } from '../document/readers.ts';

/** Turns the short form, which is the context, into a mapping. */
export function buildMapping(node: Node): Node {
  if (typeof node.value !== 'string') return node;
  return { ...node, value: new Map([['context', node]]) };
}

/** Git repositories, URLs, images and other services. */
const notAPath = /^(?:[a-z][a-z0-9+.-]*:\/\/|git@|github\.com\/|service:)/;

/** Makes the path of a context absolute. It starts at the file that names it. */
function resolved(node: Node): Node {
  const given = text(node);
  if (notAPath.test(given)) return node;
  return { ...node, value: hostPath(node, given) };
}

/** Returns `additional_contexts` as a mapping with absolute paths. */
function namedContexts(node: Node): Node {
  const entries = [...pairNodes(node)].map(([name, item]): [string, Node] => {
    if (item.value === null) throw errorAt(item, 'must be NAME=CONTEXT');
    return [name, resolved(item)];
  });
  return { ...node, value: new Map(entries) };
}

/** Returns a mapping that has `context`. Local contexts are absolute paths. */
export const build: Reader<Node> = (given) => {
  const node = buildMapping(given);
  if (!isMap(node.value)) throw errorAt(node, 'must be a path or a mapping');
  const keys = new Map(node.value);
  keys.set('context', resolved(entryOf(node, 'context') ?? { ...node, value: '.' }));
  const others = entryOf(node, 'additional_contexts');
  if (others !== undefined) keys.set('additional_contexts', namedContexts(others));
  return { ...node, value: keys };
};

/**
 * Returns the image of a service. One that has only `build` gets the name that Compose gives it, so
 * that an image of `docker compose build` fits.
 */
export function imageNameOf(
  stack: string,
  name: string,
  service: { readonly image?: string; readonly build?: Node },
): string | undefined {
  if (service.image !== undefined && service.image !== '') return service.image;
  return service.build === undefined ? undefined : `${stack}-${name}`.toLowerCase();
}
