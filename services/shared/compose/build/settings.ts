/** Reads `build` of a service. Each key is obeyed, refused with its line, or named in a warning. */
import { resolve } from 'node:path';
import { own } from '#lib/objects';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import { warnAt } from '../document/findings.ts';
import { entryOf, errorAt, hostPath, isList, type Node } from '../document/node.ts';
import {
  flag,
  list,
  pairs,
  parsed,
  type Reader,
  shape,
  table,
  text,
  textOrTexts,
  texts,
} from '../document/readers.ts';
import type { Project } from '../load.ts';
import { hosts } from '../model/hosts.ts';
import { bytes } from '../model/quantities.ts';
import { reference, referenceSource } from '../model/references.ts';
import { ulimit } from '../model/service.ts';

/** All that decides what an image contains. Services with equal settings share one build. */
export interface BuildSettings {
  /** An absolute path or a URL. */
  readonly path: string;
  /** An absolute path, or a path in the context of the URL. */
  readonly file: string | undefined;
  /** The text of the Dockerfile, instead of `file`. */
  readonly instructions: string | undefined;
  readonly args: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  /** In base64, by id. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Each is `ID` for the agent of SSH_AUTH_SOCK, or `ID=SOCKET`. */
  readonly ssh: readonly string[];
  /** Directories, URLs, `docker-image://NAME` and `service:NAME`, by name. */
  readonly contexts: Readonly<Record<string, string>>;
  readonly target: string | undefined;
  readonly platform: string | undefined;
  readonly network: string | undefined;
  /** Each is `NAME:ADDRESS`. */
  readonly extraHosts: readonly string[];
  readonly shmBytes: number | undefined;
  readonly ulimits: readonly { Name: string; Soft: number; Hard: number }[];
  readonly usesCache: boolean;
  /** The stages that run again although the cache is used. */
  readonly uncachedStages: readonly string[];
  readonly pulls: boolean;
}

export interface ServiceBuild {
  readonly settings: BuildSettings;
  /** Full names besides the service's image. */
  readonly tags: readonly string[];
}

/** Returns the full name. Throws unless a new image can get it. */
export function tagOf(name: string): string {
  const parts = parseImageReference(name);
  if (parts.digest !== undefined) throw new Error(`a build cannot get the digest of ${name}`);
  return imageReferenceText(parts);
}

/** A switch, or options such as `mode=max`. */
const attestation: Reader<boolean> = (node) => text(node).includes('=') || flag(node);

const isolation: Reader<undefined> = (node) => {
  if (!['', 'default'].includes(text(node))) throw errorAt(node, 'is for Windows: remove it');
  return undefined;
};

/** An argument without a value takes the user's variable, or else keeps the Dockerfile's default. */
const args: Reader<Record<string, string>> = (node) =>
  Object.fromEntries(
    Object.entries(pairs(null)(node)).flatMap(([name, given]) => {
      const value = given ?? node.source.variable(name);
      return value === undefined ? [] : [[name, value]];
    }),
  );

const ssh: Reader<string[]> = (node) =>
  Object.entries(pairs('')(node)).map(([id, path]) => {
    if (path !== '') return `${id}=${hostPath(node, path)}`;
    if (id !== 'default') throw errorAt(node, `has no path for ${id}: write ${id}=PATH`);
    return id;
  });

const readKeys = shape({
  context: text,
  dockerfile: text,
  dockerfile_inline: text,
  args,
  labels: pairs(''),
  secrets: list((node) => ({ ...reference(node), node })),
  ssh,
  additional_contexts: table(text),
  target: text,
  platforms: texts,
  network: text,
  extra_hosts: hosts,
  shm_size: bytes,
  ulimits: table(ulimit),
  no_cache: flag,
  no_cache_filter: textOrTexts,
  pull: flag,
  tags: list(parsed(tagOf)),
  cache_from: texts,
  cache_to: texts,
  entitlements: texts,
  privileged: flag,
  provenance: attestation,
  sbom: attestation,
  isolation,
});

type Keys = ReturnType<typeof readKeys>;

function secretsOf({ secrets = [] }: Keys, project: Project): Record<string, string> {
  return Object.fromEntries(
    secrets.map(({ source = '', target, node }) => {
      const secret = own(project.secrets, source);
      if (secret === undefined) throw errorAt(node, `names the undefined secret ${source}`);
      if (secret.data === undefined) {
        const advice = 'give it a file or environment';
        throw errorAt(node, `names ${source}, but builds cannot read a swarm's secrets: ${advice}`);
      }
      return [target || source, secret.data()];
    }),
  );
}

/** The names of the top-level secrets that a build uses. Never throws. */
export function secretNamesOf(build: Node): string[] {
  const items = entryOf(build, 'secrets')?.value ?? null;
  return isList(items) ? items.map(referenceSource) : [];
}

/** Undefined stands for the platform of the node that builds. */
function platformOf(
  node: Node,
  { platforms = [] }: Keys,
  ofService: string | undefined,
): string | undefined {
  if (ofService === undefined) return platforms.length === 1 ? platforms[0] : undefined;
  if (platforms.length === 0 || platforms.includes(ofService)) return ofService;
  const problem = `must include ${ofService}, the platform of the service`;
  throw errorAt(entryOf(node, 'platforms') ?? node, problem);
}

function warnOfIgnored(node: Node, keys: Keys, platform: string | undefined): void {
  const cache = 'is ignored: a build uses only the cache of its node';
  const attestations = 'is ignored: images get no attestations';
  const rights = 'is ignored: RUN steps have the rights of an ordinary container';
  const hasOwner = keys.secrets?.some(({ uid, gid, mode }) => (uid ?? gid ?? mode) !== undefined);
  const cases: readonly (readonly [key: string, applies: unknown, what: string])[] = [
    ['cache_from', keys.cache_from?.length, cache],
    ['cache_to', keys.cache_to?.length, cache],
    ['provenance', keys.provenance, attestations],
    ['sbom', keys.sbom, attestations],
    ['privileged', keys.privileged, rights],
    ['entitlements', keys.entitlements?.some((name) => name !== 'network.host'), rights],
    ['secrets', hasOwner, 'has uid, gid or mode, which are ignored: set them in RUN --mount'],
    [
      'platforms',
      (keys.platforms?.length ?? 0) > 1,
      `has several entries: the image is built only for ${platform ?? 'the platform of the node'}`,
    ],
  ];
  for (const [key, applies, what] of cases) if (applies) warnAt(entryOf(node, key) ?? node, what);
}

/** `node` is the `build` of the model. Throws `invalid_argument` with file and line. */
export function readBuild(node: Node, project: Project, ofService?: string): ServiceBuild {
  const keys = readKeys(node);
  const { context = '', dockerfile = '', dockerfile_inline: inline = '' } = keys;
  if (dockerfile !== '' && inline !== '') {
    throw errorAt(node, 'has both dockerfile and dockerfile_inline: remove one');
  }
  const file = context.startsWith('/') ? resolve(context, dockerfile) : dockerfile;
  const platform = platformOf(node, keys, ofService);
  const settings: BuildSettings = {
    path: context.replace(/^github\.com\/([^#]*?)(\.git)?(?=#|$)/, 'https://github.com/$1.git'),
    // Without a name, the build also finds `dockerfile`.
    file: ['', 'Dockerfile'].includes(dockerfile) ? undefined : file,
    instructions: inline || undefined,
    args: keys.args ?? {},
    labels: keys.labels ?? {},
    secrets: secretsOf(keys, project),
    ssh: keys.ssh ?? [],
    contexts: keys.additional_contexts ?? {},
    target: keys.target || undefined,
    platform,
    network: keys.network || undefined,
    extraHosts: (keys.extra_hosts ?? []).map((host) => host.replace(/^(\S*) (.*)$/, '$2:$1')),
    shmBytes: keys.shm_size,
    ulimits: Object.entries(keys.ulimits ?? {}).map(([Name, { soft, hard }]) => ({
      Name,
      Soft: soft,
      Hard: hard,
    })),
    usesCache: keys.no_cache !== true,
    uncachedStages: keys.no_cache_filter ?? [],
    pulls: keys.pull === true,
  };
  warnOfIgnored(node, keys, platform);
  return { settings, tags: keys.tags ?? [] };
}
