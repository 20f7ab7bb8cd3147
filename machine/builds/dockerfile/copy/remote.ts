/** The sources of ADD that are not in a context: URLs and Git repositories. */
import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { posix } from 'node:path';
import { countSpentBuffer } from '#lib/memory/collector';
import { maskPassword } from '../../../images/registry-client/transport/proxy.ts';
import { refusal } from '../errors.ts';
import type { BuildHost, Repository } from '../host.ts';

export interface UrlSource {
  readonly kind: 'url';
  readonly url: string;
  /** The name of the file if the destination is a directory. */
  readonly name: string;
  /** Such as `sha256:…`; empty for none. */
  readonly checksum: string;
  readonly unpacks: boolean;
}

export interface GitSource extends Repository {
  readonly kind: 'git';
  readonly directory: string;
  /** The beginning of the id that the commit must have. */
  readonly checksum: string;
}

export type RemoteSource = UrlSource | GitSource;

interface RemoteFlags {
  readonly checksum: string;
  readonly keepsGitDirectory: boolean | undefined;
  readonly unpacks: boolean;
}

const digest = /^(sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128})$/;
const gitOptions = 'ref tag branch subdir checksum commit keep-git-dir submodules'.split(' ');

function gitSource(url: URL, flags: RemoteFlags): GitSource {
  const query = url.searchParams;
  const unknown = [...query.keys()].find((name) => !gitOptions.includes(name));
  if (unknown !== undefined) {
    throw refusal(`the URL of a repository takes ${gitOptions.join(', ')}, but not ${unknown}`);
  }
  const isOn = (name: string, fallback: boolean): boolean =>
    query.has(name) ? /^(|1|t|true)$/i.test(query.get(name) ?? '') : fallback;
  const under = (prefix: string, name: string | null): string =>
    !name || name.startsWith(prefix) ? (name ?? '') : prefix + name;
  const one = (what: string, ...values: (string | null | undefined)[]): string => {
    const given = [...new Set(values.filter(Boolean))];
    if (given.length > 1) throw refusal(`the repository has two ${what}: ${given.join(' and ')}`);
    return given[0] ?? '';
  };
  const [ref, directory] = url.hash.slice(1).split(':').map(decoded);
  const named = [under('refs/tags/', query.get('tag')), under('refs/heads/', query.get('branch'))];
  const checksum = one('checksums', flags.checksum, query.get('checksum'), query.get('commit'));
  if (!/^[0-9a-f]*$/.test(checksum)) throw refusal(`checksum ${checksum}: want the id of a commit`);
  return {
    ...{ kind: 'git', url: url.href.replace(/[?#].*/s, ''), checksum },
    ref: one('references', ref, query.get('ref'), ...named) || 'HEAD',
    directory: one('directories', directory, query.get('subdir')),
    keepsGitDirectory: isOn('keep-git-dir', flags.keepsGitDirectory ?? false),
    hasSubmodules: isOn('submodules', true),
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // A percent sign that begins no escape stands for itself.
    return text;
  }
}

/** Undefined for a path. Errors: invalid_argument. */
export function remoteSourceOf(text: string, flags: RemoteFlags): RemoteSource | undefined {
  if (/^(ssh:\/\/|[\w-]+@[\w.-]+:)/.test(text)) {
    // The node's git would log in with the node's keys.
    const advice = 'use an https:// URL, or RUN --mount=type=ssh git clone';
    throw refusal(`Shoal does not clone over ssh for ADD: ${advice}`);
  }
  if (!/^(https?|git):\/\//.test(text)) return undefined;
  if (!URL.canParse(text)) throw refusal(`invalid URL ${maskPassword(text)}`);
  const url = new URL(text);
  if (url.protocol === 'git:' || url.pathname.endsWith('.git')) return gitSource(url, flags);
  const { checksum, unpacks } = flags;
  if (checksum !== '' && !digest.test(checksum)) {
    throw refusal(`--checksum=${checksum}: want sha256: and 64 hexadecimal digits`);
  }
  const name = posix.basename(posix.resolve('/', decoded(url.pathname))) || '__unnamed__';
  return { kind: 'url', url: text, name, checksum, unpacks };
}

/** Writes a new file that only its owner can read. Errors: invalid_argument if the checksum differs. */
export async function download(
  { url, checksum }: UrlSource,
  path: string,
  host: Pick<BuildHost, 'download'>,
): Promise<void> {
  const algorithm = checksum.split(':')[0] || 'sha256';
  const hash = createHash(algorithm);
  const file = await open(path, 'wx', 0o600);
  try {
    for await (const chunk of host.download(url)) {
      hash.update(chunk);
      await file.writeFile(chunk);
      countSpentBuffer(chunk);
    }
  } finally {
    await file.close();
  }
  const found = `${algorithm}:${hash.digest('hex')}`;
  if (checksum === '' || found === checksum) return;
  throw refusal(`its checksum is ${found}, not ${checksum}`);
}
