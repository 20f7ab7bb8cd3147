/** Reads the options of `RUN --mount`, and fills in their defaults. */
import { posix } from 'node:path';
import { parseBytes } from '#lib/text/units';
import { refusal } from '../dockerfile/errors.ts';
import { expand, type Scope } from '../dockerfile/expand.ts';
import { cutAtEquals, parsed } from '../dockerfile/flags.ts';

const types = ['bind', 'cache', 'secret', 'ssh', 'tmpfs'] as const;
type MountType = (typeof types)[number];

export interface Mount {
  readonly type: MountType;
  /** A stage, image or named context; empty for the build context. */
  readonly from: string;
  /** An absolute path in `from`. */
  readonly source: string;
  /** An absolute path. Empty for a secret that is only a variable. */
  readonly target: string;
  /** The name of a cache, secret or ssh agent. */
  readonly id: string;
  readonly isWritable: boolean;
  readonly isRequired: boolean;
  /** Whether only one step at a time may use the cache. */
  readonly isExclusive: boolean;
  /** The variable that gets the secret; empty for none. */
  readonly env: string;
  /** Of a tmpfs; zero for the default. */
  readonly sizeBytes: number;
  /** Those of `uid`, `gid` and `mode` that are given, as `NAME=NUMBER`. */
  readonly ownership: readonly string[];
}

export interface MountPlace {
  /** A relative target is below this directory. */
  readonly directory: string;
  /** How many ssh agents the step mounts before this one. */
  readonly agentsBefore: number;
}

type Options = ReadonlyMap<string, string>;

const aliases: ReadonlyMap<string, string> = new Map(
  Object.entries({ src: 'source', dst: 'target', destination: 'target', readonly: 'ro' }),
);
const common = ['type', 'from', 'source', 'target', 'id', 'ro', 'env'];
const owned = ['uid', 'gid', 'mode'];
const allowed: Readonly<Record<MountType, readonly string[]>> = {
  bind: common,
  cache: [...common, ...owned, 'sharing'],
  secret: [...common.filter((name) => name !== 'from'), ...owned, 'required'],
  ssh: [...common.filter((name) => name !== 'source'), ...owned, 'required'],
  tmpfs: [...common, 'size'],
};
/** What a mount costs, in the steps of a Dockerfile's budget. */
const mountSteps = 20;
/** The kernel's limit for a path. */
const targetLengthMax = 4_096;

function isTrue(name: string, value: string): boolean {
  if (/^(1|t|true|0|f|false)$/i.test(value)) return /^[1t]/i.test(value);
  throw refusal(`${name}=${value} in a mount: want true or false`);
}

/** The text is a line of CSV: a field in double quotes may have commas. */
function optionsOf(text: string, scope: Scope): Options {
  const options = new Map<string, string>();
  for (const [field, inner] of text.matchAll(/"((?:[^"]|"")*)"(?=,|$)|[^,]+/g)) {
    scope.budget.chargeSteps(2);
    const [written, given] = cutAtEquals(inner?.replaceAll('""', '"') ?? field);
    const name = aliases.get(written.toLowerCase()) ?? written.toLowerCase();
    if (given === undefined && !['ro', 'rw', 'readwrite', 'required'].includes(name)) {
      throw refusal(`${field} in a mount: want NAME=VALUE`);
    }
    const value = expand(given ?? 'true', scope);
    if (name === 'rw' || name === 'readwrite') options.set('ro', String(!isTrue(name, value)));
    else options.set(name, value);
  }
  return options;
}

function typeOf(options: Options): MountType {
  const type = types.find((each) => each === (options.get('type') ?? 'bind').toLowerCase());
  if (type === undefined) throw refusal(`the type of a mount must be one of ${types.join(', ')}`);
  const unknown = [...options.keys()].find((name) => !allowed[type].includes(name));
  if (unknown !== undefined) throw refusal(`a ${type} mount has no option ${unknown}`);
  return type;
}

function ownershipOf(type: MountType, options: Options): readonly string[] {
  return owned.flatMap((name) => {
    // Old versions of buildah have another default for the socket.
    const value = options.get(name) ?? (type === 'ssh' && name === 'mode' ? '600' : undefined);
    if (value === undefined) return [];
    if ((name === 'mode' ? /^[0-7]{1,6}$/ : /^\d{1,10}$/).test(value)) return `${name}=${value}`;
    throw refusal(`${name}=${value} in a mount: want ${name === 'mode' ? 'an octal' : 'a'} number`);
  });
}

/** Returns the id and the target, either of which may follow from the other. */
function namesOf(type: MountType, options: Options, place: MountPlace): readonly [string, string] {
  const [id = '', source = '', target = ''] = ['id', 'source', 'target'].map((n) => options.get(n));
  if (type === 'ssh') {
    return [id || 'default', target || `/run/buildkit/ssh_agent.${place.agentsBefore}`];
  }
  if (type !== 'secret') {
    if (target === '') throw refusal(`a ${type} mount needs a target`);
    return [id || posix.normalize(target).replace(/(?<=.)\/$/, ''), target];
  }
  const name = id || source || posix.basename(target);
  if (name === '' || (id !== '' && source !== '')) {
    throw refusal('a secret mount needs one name: write id=NAME');
  }
  return [name, target || (options.has('env') ? '' : `/run/secrets/${posix.basename(name)}`)];
}

/** `text` is the value of the flag. Errors: invalid_argument. */
export function parseMount(text: string, scope: Scope, place: MountPlace): Mount {
  scope.budget.chargeSteps(mountSteps);
  scope.budget.chargeBytes(place.directory.length);
  const options = optionsOf(text, scope);
  const type = typeOf(options);
  const [id, written] = namesOf(type, options, place);
  const target = written && posix.resolve(place.directory, written);
  if (target === '/') throw refusal('the target of a mount cannot be /');
  if (/\p{Cc}/u.test(target) || target.length > targetLengthMax) {
    throw refusal(`the target of a mount is too long or has control characters: ${target}`);
  }
  // The runtime gets a list of all its parents.
  scope.budget.chargeBytes(target.length * target.split('/').length);
  const sharing = (options.get('sharing') ?? 'shared').toLowerCase();
  if (!['shared', 'private', 'locked'].includes(sharing)) {
    throw refusal(`sharing=${sharing} in a mount: want shared, private or locked`);
  }
  const isReadOnly = options.get('ro') ?? String(type !== 'cache' && type !== 'tmpfs');
  return {
    ...{ type, id, target },
    from: type === 'bind' || type === 'cache' ? (options.get('from') ?? '') : '',
    source: posix.resolve('/', options.get('source') ?? ''),
    isWritable: !isTrue('ro', isReadOnly),
    isRequired: isTrue('required', options.get('required') ?? 'false'),
    isExclusive: sharing !== 'shared',
    env: type === 'secret' ? (options.get('env') ?? '') : '',
    sizeBytes: parsed('a tmpfs mount', () => parseBytes(options.get('size') ?? '0')),
    ownership: ownershipOf(type, options),
  };
}
