/** Lists the bind mounts of a project with what only its files tell: how and where they are written. */
import { own } from '#lib/objects';
import { entryOf, isList, isMap, type Node, objectsOf } from '../document/node.ts';
import { text } from '../document/readers.ts';
import type { Loaded } from '../load.ts';
import { cleanPath, volumeKey } from '../model/volumes.ts';

export interface BindMount {
  /** The key of the service. */
  readonly service: string;
  /** The absolute path on the client. */
  readonly source: string;
  /** In its shortest spelling. */
  readonly target: string;
  readonly isRelative: boolean;
  readonly isReadOnly: boolean;
  /** Whether the file says `rw` or `read_only: false`, although that is the default. */
  readonly saysWritable: boolean;
  /** Whether the file says `create_host_path: false`. */
  readonly mustExist: boolean;
  /** The entry of `volumes`. */
  readonly node: Node;
}

function writtenForm(item: Node): { readonly source: string; readonly hasRw: boolean } {
  if (isMap(item.value)) return { source: String(entryOf(item, 'source')?.value), hasRw: false };
  const [source = '', , options = ''] = text(item).split(':');
  return { source, hasRw: options.split(',').includes('rw') };
}

export function bindMountsOf({ project, document }: Loaded): BindMount[] {
  return [...objectsOf(document, 'services')].flatMap(([service, serviceNode]) => {
    const items = entryOf(serviceNode, 'volumes')?.value ?? null;
    const volumes = own(project.services, service)?.volumes ?? [];
    return volumes.flatMap(
      ({ type, source = '', target: given = '', read_only, bind }): BindMount[] => {
        const target = cleanPath(given);
        const node = isList(items)
          ? items.findLast((item) => volumeKey(item) === target)
          : undefined;
        if (type !== 'bind' || node === undefined) return [];
        const written = writtenForm(node);
        const isRelative = !/^[/~]/.test(written.source);
        const isReadOnly = read_only === true;
        const saysWritable = !isReadOnly && (written.hasRw || read_only === false);
        const mustExist = bind?.create_host_path === false;
        return [{ service, source, target, isRelative, isReadOnly, saysWritable, mustExist, node }];
      },
    );
  });
}
