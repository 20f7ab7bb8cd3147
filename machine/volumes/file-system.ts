/**
 * The file system of a volume with options: how mount(8) gets it, and what its answers mean. Pure.
 */
import { hasFileSystem, type VolumeOptions } from '#model/volumes/driver-options';
import { withoutUrlPasswords } from '#model/volumes/passwords';

export interface FileSystem {
  readonly type: string;
  readonly device: string;
  /** Separated by commas. May contain a password. */
  readonly options: string;
}

/** Undefined if the data is in the directory of the volume. */
export function fileSystemOf(volume: VolumeOptions): FileSystem | undefined {
  if (!hasFileSystem(volume)) return undefined;
  const { type = '', device = '', o: options = '' } = volume;
  const isBind = options.split(',').some((option) => option === 'bind' || option === 'rbind');
  return { type: isBind ? 'none' : type || 'auto', device, options };
}

const nfsTypes = ['nfs', 'nfs4'];
const smbTypes = ['cifs', 'smb3'];

/** The name or address of the server of a remote file system; undefined if there is none. */
export function serverOf({ type, device, options }: FileSystem): string | undefined {
  if (!nfsTypes.includes(type) && !smbTypes.includes(type)) return undefined;
  const given = /(?:^|,)(?:addr|ip)=([^,]+)/.exec(options)?.[1];
  if (given !== undefined) return given;
  const pattern = nfsTypes.includes(type) ? /^\[?([^/]+?)\]?:\// : /^[/\\]{2}([^/\\]+)/;
  return pattern.exec(device)?.[1];
}

/** The kernel takes the server only as an address, in the option `addr`. */
export function withServer(fileSystem: FileSystem, address: string): FileSystem {
  const others = fileSystem.options
    .split(',')
    .filter((option) => option !== '' && !/^(addr|ip)=/.test(option));
  return { ...fileSystem, options: [...others, `addr=${address}`].join(',') };
}

/**
 * A line of fstab(5). mount(8) reads it from standard input, because every user of the machine can
 * read the arguments of a program.
 */
export function fstabLine({ device, type, options }: FileSystem, target: string): string {
  const fields = [device, target, type, options === '' ? 'defaults' : options];
  return `${fields.map(escapeField).join(' ')} 0 0\n`;
}

function escapeField(text: string): string {
  return text.replaceAll(/[^\w./:=,@%+-]/gu, (character) =>
    [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join(''),
  );
}

/** Mount points at the directory or below it, from /proc/self/mountinfo; the newest come first. */
export function mountPointsIn(mountinfo: string, directory: string): readonly string[] {
  const points = mountinfo.split('\n').map((line) => unescapeField(line.split(' ')[4] ?? ''));
  return points
    .filter((point) => point === directory || point.startsWith(`${directory}/`))
    .reverse();
}

/** The mount that has a path, and whether it receives mounts from others or also passes them on. */
export interface ContainingMount {
  readonly point: string;
  /** Of its file system, such as `ext4` or `fuse.sshfs`. */
  readonly type: string;
  /** Of the mount itself, such as `noexec`. */
  readonly options: readonly string[];
  readonly isShared: boolean;
  readonly isSlave: boolean;
}

/** Finds the mount with `path`, which has no symbolic links, in /proc/self/mountinfo. */
export function mountContaining(mountinfo: string, path: string): ContainingMount | undefined {
  let found: ContainingMount | undefined;
  for (const mount of mountsIn(mountinfo)) {
    const { point } = mount;
    const isParent = point === path || path.startsWith(point === '/' ? '/' : `${point}/`);
    // A later mount at the same point hides the earlier one.
    if (isParent && point.length >= (found?.point.length ?? 0)) found = mount;
  }
  return found;
}

export function mountsIn(mountinfo: string): ContainingMount[] {
  return mountinfo.split('\n').flatMap((line) => {
    const fields = line.split(' ');
    const point = unescapeField(fields[4] ?? '');
    if (point === '') return [];
    const end = fields.indexOf('-', 6);
    const [optional, type = ''] = [fields.slice(6, end), fields[end + 1]];
    const hasField = (name: string): boolean => optional.some((field) => field.startsWith(name));
    return {
      point,
      type,
      options: fields[5]?.split(',') ?? [],
      isShared: hasField('shared:'),
      isSlave: hasField('master:'),
    };
  });
}

export function unescapeField(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, digits) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
}

/** Explains the standard error of mount(8). Never contains the options, which may have a password. */
export function mountFailure({ type, device }: FileSystem, target: string, stderr: string): string {
  return withoutUrlPasswords(
    `error while mounting volume '${target}': failed to mount local volume: ` +
      `mount ${device}:${target}: ${reasonOf(type, target, stderr)}`,
  );
}

function reasonOf(type: string, target: string, stderr: string): string {
  if (/special device .* does not exist/.test(stderr)) return 'no such file or directory';
  if (/unknown filesystem type/.test(stderr)) {
    return `no such device: the kernel of this node has no file system "${type}"`;
  }
  if (/was killed by signal/.test(stderr)) return 'no answer in time: is the server reachable?';
  const [first = ''] = stderr.split('\n');
  return first.replace(`mount: ${target}: `, '') || 'mount failed without a reason';
}
