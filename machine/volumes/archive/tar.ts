/**
 * Packs and unpacks directories with tar(1), as streams. GNU tar keeps owners, times, links, holes
 * and extended attributes, works on trees of any depth, and never writes outside of an empty target
 * directory, whatever names and links the archive has.
 */
import { ShoalError } from '#lib/errors';
import { compressionOf } from '#lib/files/decompress';
import { drainTar, feedTar, runTar } from '#lib/files/run-tar';

const attributeOptions = [
  '--numeric-owner',
  '--acls',
  '--xattrs',
  '--xattrs-include=user.*',
  '--xattrs-include=security.capability',
];

/** Access times are not worth their space. */
const packOptions = ['--format=posix', '--pax-option=delete=atime,delete=ctime', '--sparse'];

/** Two empty blocks end an archive. Without them, a part is missing. */
const endBytes = 1024;

/**
 * Yields the directory as an archive, without other file systems mounted in it. Returns what to tell
 * the user, for example that a file changed meanwhile. `excluded` are patterns of names in the
 * directory.
 */
export async function* pack(
  directory: string,
  excluded: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, readonly string[]> {
  const excludes = excluded.map((pattern) => `--exclude=./${pattern}`);
  const tar = runTar(
    [
      '--create',
      '--file=-',
      `--directory=${directory}`,
      '--one-file-system',
      ...attributeOptions,
      ...packOptions,
      '--anchored',
      ...excludes,
      '.',
    ],
    signal,
  );
  tar.stdin.end();
  yield* drainTar(tar, 'the volume', signal);
  return tar.notes;
}

/**
 * Unpacks an archive, which may be gzipped, into an empty directory. Throws `invalid_argument` with
 * the reason unless all of it could be unpacked. Returns what to tell the user.
 */
export async function unpack(
  archive: AsyncIterable<Uint8Array>,
  directory: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const chunks = archive[Symbol.asyncIterator]();
  const first = await chunks.next();
  const start = first.done === true ? new Uint8Array(0) : first.value;
  const isGzip = compressionOf(start) === 'gzip';
  const tar = runTar(
    [
      '--extract',
      '--file=-',
      `--directory=${directory}`,
      '--preserve-permissions',
      '--delay-directory-restore',
      ...attributeOptions,
      ...(isGzip ? ['--gzip'] : []),
    ],
    signal,
  );
  const end = new TailBytes(endBytes);
  const whole = async function* (): AsyncGenerator<Uint8Array> {
    for (let next = first; next.done !== true; next = await chunks.next()) {
      end.add(next.value);
      yield next.value;
    }
  };
  try {
    const code = await feedTar(tar, whole());
    signal.throwIfAborted();
    if (code !== 0) throw unreadable(tar.notes);
    if (!isGzip && !end.isZero) throw unreadable(['its end is missing']);
    return tar.notes;
  } finally {
    tar.kill();
    await tar.ended.catch(() => undefined);
  }
}

function unreadable(notes: readonly string[]): ShoalError {
  const text = notes.filter((note) => !note.startsWith('Exiting with failure')).join('; ');
  const reason = text.includes('Archive is compressed')
    ? 'it is compressed: unpack it first, or use gzip'
    : text;
  const code = text.includes('No space left') ? 'resource_exhausted' : 'invalid_argument';
  return new ShoalError(code, `the archive cannot be unpacked: ${reason}`);
}

/** The last bytes of a stream. */
class TailBytes {
  readonly #length: number;
  #bytes: Buffer = Buffer.alloc(0);

  constructor(length: number) {
    this.#length = length;
  }

  add(chunk: Uint8Array): void {
    const all = chunk.length >= this.#length ? [chunk] : [this.#bytes, chunk];
    this.#bytes = Buffer.concat(all.map((part) => part.subarray(-this.#length))).subarray(
      -this.#length,
    );
  }

  get isZero(): boolean {
    return this.#bytes.length === this.#length && this.#bytes.every((byte) => byte === 0);
  }
}
