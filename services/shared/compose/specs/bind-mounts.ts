/** Lists the bind mounts of a project with what only its files tell: how and where they are written. */
import { relative, resolve, sep } from 'node:path';
import { own } from '#lib/objects';
import { entryOf, isList, isMap, type Node, objectsOf } from '../document/node.ts';
import { text } from '../document/readers.ts';
import type { Loaded } from '../load.ts';
import { deviceNodeOf, isBindVolume, mountOptionsOf } from '../model/objects.ts';
import { cleanPath, type Volume, volumeKey } from '../model/volumes.ts';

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
  /** Set if the service mounts the volume with this key, whose `device` is the folder `path`. */
  readonly device?: { readonly key: string; readonly path: string; readonly takesImage: boolean };
  /** The entry of `volumes`. */
  readonly node: Node;
}

function writtenForm(item: Node): { readonly source: string; readonly hasRw: boolean } {
  if (isMap(item.value)) return { source: String(entryOf(item, 'source')?.value), hasRw: false };
  const [source = '', , options = ''] = text(item).split(':');
  return { source, hasRw: options.split(',').includes('rw') };
}

const isRelativePath = (written: string): boolean => !/^[/~]/.test(written);

type Origin = Omit<BindMount, 'service' | 'target' | 'node'>;

function originOfBind({ source = '', read_only, bind }: Volume, node: Node): Origin {
  const written = writtenForm(node);
  const isReadOnly = read_only === true;
  return {
    source,
    isRelative: isRelativePath(written.source),
    isReadOnly,
    saysWritable: !isReadOnly && (written.hasRw || read_only === false),
    mustExist: bind?.create_host_path === false,
  };
}

/** Undefined unless the volume stands for a folder of the project. */
function originOfVolume({ project, document }: Loaded, mount: Volume): Origin | undefined {
  const { source: key = '', read_only, volume: { nocopy = false, subpath = '' } = {} } = mount;
  const volume = own(project.volumes, key) ?? {};
  const written = deviceNodeOf(objectsOf(document, 'volumes').get(key));
  const path = volume.driver_opts?.device;
  if (!isBindVolume(volume) || !path || !written || !isRelativePath(text(written)))
    return undefined;
  const source = resolve(path, subpath);
  // A node refuses such a subpath, and it must not carry other files.
  if (relative(path, source).split(sep)[0] === '..') return undefined;
  const isReadOnly = read_only === true || mountOptionsOf(volume).includes('ro');
  const device = { key, path, takesImage: !nocopy && subpath === '' };
  const saysWritable = !isReadOnly;
  return { source, isRelative: true, isReadOnly, saysWritable, mustExist: false, device };
}

/** With the mounts of volumes whose `device` is a relative path. */
export function bindMountsOf(loaded: Loaded): BindMount[] {
  return [...objectsOf(loaded.document, 'services')].flatMap(([service, serviceNode]) => {
    const items = entryOf(serviceNode, 'volumes')?.value ?? null;
    const volumes = own(loaded.project.services, service)?.volumes ?? [];
    return volumes.flatMap((volume): BindMount[] => {
      const { type = 'volume' } = volume;
      const target = cleanPath(volume.target ?? '');
      const node = isList(items) ? items.findLast((item) => volumeKey(item) === target) : undefined;
      if (node === undefined || (type !== 'bind' && type !== 'volume')) return [];
      const origin = type === 'bind' ? originOfBind(volume, node) : originOfVolume(loaded, volume);
      return origin === undefined ? [] : [{ service, target, node, ...origin }];
    });
  });
}
