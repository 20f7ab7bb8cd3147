/** Reads from the options of a build where its Dockerfile and its contexts are. */
import { maskPassword } from '../../images/registry-client/transport/proxy.ts';
import { gitSourceOf } from '../context/remote.ts';
import { isTrue, type Options, withPrefix } from './option-values.ts';
import { needsBuildKit } from './refusal.ts';

/** A directory that a session offers. */
export interface LocalSource {
  readonly kind: 'local';
  readonly name: string;
  /** Targets with the same directory share a session for it. Undefined for that of the job. */
  readonly sessionId: string | undefined;
  /** Undefined for the key of the session. */
  readonly sharedKey: string | undefined;
}

export type FileSource =
  | LocalSource
  /** The client's standard input. */
  | { readonly kind: 'upload'; readonly url: URL }
  | { readonly kind: 'remote'; readonly url: string };

export type NamedSource =
  | FileSource
  | { readonly kind: 'image'; readonly reference: string }
  /** The result of another job, which is among the inputs of this one. */
  | { readonly kind: 'input'; readonly name: string };

export interface Sources {
  readonly context: FileSource;
  readonly dockerfileName: string;
  /** Undefined if the file is in the context. */
  readonly dockerfile: LocalSource | undefined;
  readonly named: ReadonlyMap<string, NamedSource>;
}

const uploadPrefix = 'http://buildkit-session/';

function localSource(options: Options, name: string, sharedKey?: string): LocalSource {
  return { kind: 'local', name, sessionId: options[`local-sessionid:${name}`], sharedKey };
}

/** Turns `URL?branch=B&subdir=D`, the newer form for a repository, into `URL#REF:DIRECTORY`. */
function withoutGitQuery(url: string): string {
  const [, base = '', query = '', fragment = ''] = /^([^?#]*)\?([^#]*)(?:#(.*))?$/.exec(url) ?? [];
  if (gitSourceOf(base) === undefined) return url;
  let [ref = '', directory = ''] = fragment.split(':');
  for (const [key, value] of new URLSearchParams(query)) {
    if (key === 'ref') ref = value;
    else if (key === 'branch') ref = `refs/heads/${value}`;
    else if (key === 'tag') ref = `refs/tags/${value}`;
    else if (key === 'subdir') directory = value;
    else throw needsBuildKit(`"${key}" in the URL of a Git repository`);
  }
  return `${base}#${ref}:${directory}`;
}

function urlSource(options: Options, given: string): FileSource {
  if (given.startsWith(uploadPrefix)) return { kind: 'upload', url: new URL(given) };
  const url = withoutGitQuery(given);
  const keepsGit = isTrue(options['build-arg:BUILDKIT_CONTEXT_KEEP_GIT_DIR']);
  if (keepsGit && given === options.context && gitSourceOf(url) !== undefined) {
    throw needsBuildKit('the build argument BUILDKIT_CONTEXT_KEEP_GIT_DIR');
  }
  return { kind: 'remote', url };
}

function namedSource(options: Options, name: string, value: string): NamedSource {
  const [, scheme, rest = ''] = /^([a-z-]+):(.*)$/.exec(value) ?? [];
  if (scheme === 'local') return localSource(options, rest, options[`sharedkey:localdir:${name}`]);
  if (scheme === 'docker-image') return { kind: 'image', reference: rest.replace(/^\/\//, '') };
  if (scheme === 'input') return { kind: 'input', name: rest };
  if (/^https?$/.test(scheme ?? '') || gitSourceOf(value) !== undefined) {
    return urlSource(options, value);
  }
  throw needsBuildKit(
    `the context ${name}=${scheme === undefined ? maskPassword(value) : `${scheme}:…`}`,
  );
}

export function sourcesOf(options: Options): Sources {
  const { context = '', dockerfilekey, filename = '' } = options;
  const isLocal = context === '';
  const named = [...withPrefix(options, 'context:')];
  return {
    context: isLocal ? localSource(options, 'context') : urlSource(options, context),
    dockerfileName: filename,
    dockerfile:
      isLocal || dockerfilekey !== undefined
        ? localSource(options, dockerfilekey ?? 'dockerfile')
        : undefined,
    named: new Map(named.map(([name, value]) => [name, namedSource(options, name, value)])),
  };
}
