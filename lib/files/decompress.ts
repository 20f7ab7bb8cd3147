/** Recognizes compressed data by their first bytes, and decompresses them. */
import { PassThrough, pipeline, Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { smallJob, startProgram } from '../process/start.ts';

/** Node.js lacks these formats, so they are unpacked by the program of the same name. */
type ProgramFormat = 'xz' | 'bzip2';
type Compression = 'gzip' | 'zstd' | ProgramFormat;

const magics: readonly (readonly [name: Compression, start: readonly number[]])[] = [
  ['gzip', [0x1f, 0x8b]],
  ['zstd', [0x28, 0xb5, 0x2f, 0xfd]],
  ['xz', [0xfd, 0x37, 0x7a, 0x58, 0x5a]],
  ['bzip2', [0x42, 0x5a, 0x68]],
];

export const tarHeaderBytes = 512;

/** Tells a tar archive, also a compressed one, from a text by its first `tarHeaderBytes`. */
export function isArchive(start: Buffer): boolean {
  // A header is padded with zeros. Not even UTF-16 has four in a row.
  return compressionOf(start) !== 'none' || start.includes(Buffer.alloc(4));
}

/** The name of the compression; `none` if the data are not compressed. */
export function compressionOf(start: Uint8Array): Compression | 'none' {
  const found = magics.find(([, magic]) => magic.every((byte, index) => start[index] === byte));
  return found?.[0] ?? 'none';
}

function decompressWith(program: ProgramFormat, data: Readable): Readable {
  const child = startProgram([program, '-d', '-c', '-q'], {
    ...smallJob,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const output = new PassThrough();
  data.on('error', (error) => {
    // The program closes its input early if it gives up; its exit code tells.
    if (child.stdin.writable) output.destroy(error);
  });
  pipeline(data, child.stdin, () => {});
  child.stdout.pipe(output, { end: false });
  child.ended.then(
    ({ code }) => {
      if (code === 0) output.end();
      else output.destroy(new Error(`its ${program} data are damaged`));
    },
    (cause: unknown) => {
      const advice = `install ${program} on this node, or unpack it first`;
      output.destroy(new Error(`it is compressed with ${program}: ${advice}`, { cause }));
    },
  );
  output.on('close', () => {
    child.stdout.destroy();
    child.kill();
  });
  return output;
}

/**
 * Returns the data as a decompressed stream. Read it to its end or destroy it. Never ends the
 * iterator of `data` early.
 */
export async function decompress(data: AsyncIterable<Uint8Array>): Promise<Readable> {
  const iterator = data[Symbol.asyncIterator]();
  const first = await iterator.next();
  const start = first.done ? new Uint8Array(0) : first.value;
  const whole = Readable.from(
    (async function* () {
      if (start.length > 0) yield start;
      for (let next = await iterator.next(); !next.done; next = await iterator.next()) {
        yield next.value;
      }
    })(),
    { objectMode: false },
  );
  const format = compressionOf(start);
  if (format === 'none') return whole;
  if (format === 'xz' || format === 'bzip2') return decompressWith(format, whole);
  const output = format === 'gzip' ? createGunzip() : createZstdDecompress();
  whole.on('error', (error) => output.destroy(error));
  return whole.pipe(output);
}
