/** What a new context is made from: the value of `--docker`, or an exported archive. */
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { messageOf } from '#lib/errors';
import { tarHeaderBytes } from '#lib/files/decompress';
import { readTar } from '#lib/files/read-tar';
import { decodeLoosely } from '#lib/text/text-file';
import { parsePairs } from '#lib/text/units';
import { type ContextMeta, readPem } from '#services/shared/client/contexts';
import type { StoredContext } from '#services/shared/client/save-context';

/** A context has a few kilobytes. */
const fileBytesMax = 1024 * 1024;
const pemNames = ['ca', 'cert', 'key'] as const;

/** Parses `host=ADDRESS[,ca=FILE][,cert=FILE][,key=FILE][,skip-tls-verify=true]`. */
export function contextOfFlag(text: string, description = ''): StoredContext {
  const { host, 'skip-tls-verify': skips = 'false', ...files } = parsePairs(text.split(','));
  const isKnown = Object.keys(files).every((key) => pemNames.some((name) => name === key));
  if (!host || !isKnown || !['true', 'false'].includes(skips)) {
    const want = 'host=ADDRESS, and for TLS also ca=FILE,cert=FILE,key=FILE';
    throw new Error(`invalid --docker "${text}": want ${want}`);
  }
  const docker = { Host: host, SkipTLSVerify: skips === 'true' };
  return {
    meta: { Metadata: { Description: description }, Endpoints: { docker } },
    pems: Object.fromEntries(Object.entries(files).map(([name, file]) => [name, readPem(file)])),
  };
}

/** `docker context export` ends its archive without filling the last block. */
async function* padded(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of archive) {
    bytes += chunk.length;
    yield chunk;
  }
  yield Buffer.alloc(tarHeaderBytes - (bytes % tarHeaderBytes));
}

/** Reads only the files that a context has, and takes no path from the archive. */
export async function contextOfArchive(
  archive: AsyncIterable<Uint8Array>,
  file: string,
): Promise<StoredContext> {
  let meta: ContextMeta | undefined;
  const pems: Record<string, string> = {};
  try {
    await readTar(
      padded(archive),
      extract(),
      async ({ name, size }, body) => {
        const [known, pem] =
          /^(?:\.\/)?(?:meta\.json|tls\/docker\/(ca|cert|key)\.pem)$/.exec(name) ?? [];
        if (known === undefined) return;
        if (size > fileBytesMax) throw new Error(`${name} is larger than ${fileBytesMax} bytes`);
        const text = decodeLoosely(await buffer(body));
        if (pem === undefined) meta = JSON.parse(text);
        else pems[pem] = text;
      },
      new AbortController().signal,
    );
    if (typeof meta?.Endpoints?.docker?.Host === 'string') return { meta, pems };
    throw new Error('it has no meta.json with an address');
  } catch (cause) {
    const advice = 'give the tar file of "shoal user add -o" or "docker context export"';
    throw new Error(`cannot import ${file} (${messageOf(cause)}): ${advice}`, { cause });
  }
}
