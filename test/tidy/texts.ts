/**
 * Decisions by the words of a sentence. Sentences are for people and may change, so code must use
 * the codes of tasks, conditions and errors. The check knows a sentence by the name that it has.
 */
import type { Finding, Source } from './source.ts';

/** Paths that may read sentences, by the reason. */
const exemptions: Readonly<Record<string, readonly string[]>> = {
  'Docker Engines send no codes, and the first releases stored none': ['model/reasons/legacy.ts'],
  'the words are those of containerd or runc': [
    'machine/containerd/containers/',
    'machine/containers/exit-codes.ts',
    'machine/images/transfer/import-files.ts',
    'machine/images/unpack.ts',
  ],
  'the words are those of restic, buildah, wg, a plugin or an ACME server': [
    'lib/restic/upload.ts',
    'machine/builds/buildah/output.ts',
    'machine/network/wireguard/configure.ts',
    'machine/volumes/plugins/requests.ts',
    'manager/traffic/certificates/accounts.ts',
  ],
  'the words are those of the C library or OpenSSL': [
    'lib/disk/problem.ts',
    'lib/tls/plain-text.ts',
    'machine/plugins/host/mounts.ts',
    'machine/volumes/plugins/system-paths.ts',
    'services/shared/client/dial.ts',
    'services/workflows/deploy/paths/read-only-advice.ts',
  ],
  'it only keeps a text from saying something twice': [
    'manager/nodes/relay/engine-logs/call.ts',
    'manager/data/volumes/transfer.ts',
    'services/cli/commands/route/route.ts',
    'services/cli/commands/service/history.ts',
    'services/cli/run.ts',
    'services/workflows/deploy/wait/release.ts',
    'services/shared/service-spec/release-text.ts',
  ],
};

const name = String.raw`\b(?:[eE]rr|[eE]rror|[mM]essage|reason|lack|summary|[pP]roblem)`;
const call = String.raw`\b(?:messageOf|explain|errOf|sentenceOf)\([^()]*\)`;
const sentence = String.raw`(?:${name}|${call})(?: \?\? ''\)?)?(?:\??\.toLowerCase\(\))?`;
const reading = new RegExp(
  [
    String.raw`${sentence}\s*\??\.(?:includes|startsWith|endsWith|match|search|indexOf)\(`,
    String.raw`\.(?:test|exec)\(\s*[\w.?]*${sentence},?\s*\)`,
    String.raw`${sentence} [!=]== '\w+:? [^']*'`,
  ].join('|'),
  'g',
);

export function checkTexts({ path, lines, isTest }: Source): Finding[] {
  const exempt = Object.values(exemptions).flat();
  if (isTest || exempt.some((start) => path.startsWith(start))) return [];
  const text = lines.join('\n');
  return [...text.matchAll(reading)].map((found) => ({
    path,
    line: text.slice(0, found.index).split('\n').length,
    message: `${found[0]}: decide by a code; model/reasons/legacy.ts reads older sentences`,
  }));
}
