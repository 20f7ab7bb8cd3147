/** The options of the volume driver `local`: a file system that is mounted as the volume. */

export type VolumeOptions = Readonly<Record<string, string>>;

/** Each option, with the others that Docker requires beside it. */
const requiredBeside: Readonly<Record<string, readonly string[]>> = {
  type: ['device'],
  device: ['type'],
  o: ['device', 'type'],
  // Does nothing, see `ignoredVolumeOption`.
  size: [],
};

/** Returns Docker's text for what is wrong with the options; undefined if they are valid. */
export function volumeOptionsProblem(options: VolumeOptions): string | undefined {
  const names = Object.keys(options);
  const unknown = names.find((name) => !Object.hasOwn(requiredBeside, name));
  if (unknown !== undefined) return `invalid option: "${unknown}"`;
  const missing = names
    .flatMap((name) => requiredBeside[name] ?? [])
    .find((name) => !Object.hasOwn(options, name));
  if (missing !== undefined) return `missing required option: "${missing}"`;
  if (options.device === '') return 'missing device in volume options';
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for.
  const garbled = names.find((name) => /[\0-\x1f]/.test(options[name] ?? ''));
  if (garbled !== undefined) return `invalid option: "${garbled}" has control characters`;
  if (options.type === 'cifs' && /^\/\/[^/]*:\d+(\/|$)/.test(options.device ?? '')) {
    return "port not allowed in CIFS device URL, include 'port' in 'o='";
  }
  return undefined;
}

/** Whether the data is on a file system of its own, and not in the directory of the volume. */
export function hasFileSystem({ type = '', device = '' }: VolumeOptions): boolean {
  return type !== '' || device !== '';
}
