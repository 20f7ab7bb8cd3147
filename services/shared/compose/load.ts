/** Reads and merges Compose files. Pure: files are text, everything else comes from `Outside`. */
import { ownerIn } from '#model/files/owner';
import { assemble } from './assembly/assemble.ts';
import { documentsOf } from './assembly/sections.ts';
import { projectBudget } from './document/budget.ts';
import { type Findings, ignore, noFindings, warningsOf } from './document/findings.ts';
import { interpolate, unsetIn } from './document/interpolate.ts';
import { entryOf, errorAt, type Node, objectsOf, type Source } from './document/node.ts';
import { flag, type Reader, shape, text, textOrTexts } from './document/readers.ts';
import { readEach } from './document/wrong-keys.ts';
import { withoutConflicts } from './model/conflicts.ts';
import { DecryptedEnvironment } from './model/decrypted.ts';
import { effectiveDependencies } from './model/depends-on.ts';
import { type EnvFile, environmentOf, type Reading, writtenValues } from './model/env-files.ts';
import type { Environment } from './model/environment.ts';
import { checkDottedKeys, effectiveNames } from './model/name-checks.ts';
import {
  type Network,
  readData,
  readNetwork,
  readVolume,
  type StackData,
  type StackVolume,
} from './model/objects.ts';
import { readService, type Service } from './model/service.ts';

export interface ComposeFile {
  /** For error messages. */
  readonly name: string;
  readonly text: string;
}

export interface Outside
  extends Pick<
    Source,
    | 'resolvePath'
    | 'variable'
    | 'missingIn'
    | 'readFile'
    | 'findPart'
    | 'isDecrypted'
    | 'wasEncrypted'
  > {
  /** The name of the stack, if the command has one. */
  readonly stack?: string | undefined;
  /** Receives the findings, so that the caller has them after an error, too. */
  readonly findings?: Findings;
}

/** Ordering the services by their dependencies compares each with all others. */
export const servicesMax = 2_000;

export type ProjectService = Omit<
  Service,
  'environment' | 'env_file' | 'label_file' | 'profiles'
> & {
  readonly environment: Environment;
};

export interface Project {
  readonly services: Readonly<Record<string, ProjectService>>;
  readonly networks: Readonly<Record<string, Network>>;
  readonly volumes: Readonly<Record<string, StackVolume>>;
  readonly secrets: Readonly<Record<string, StackData>>;
  readonly configs: Readonly<Record<string, StackData>>;
}

/** The top-level key with the options of `shoal stack deploy`. Other programs ignore it. */
export const optionsKey = 'x-shoal';
const owner: Reader<string> = (node) => {
  if (ownerIn(text(node)) !== undefined) return text(node);
  throw errorAt(
    node,
    `must be UID or UID:GID in numbers, such as "1000:1000", not "${text(node)}"`,
  );
};
const readOptions = shape({ carry_paths: flag, paths_owner: owner, rollback_on_failure: flag });

export interface Loaded {
  readonly options: ReturnType<typeof readOptions>;
  readonly project: Project;
  /** The merged files, in which each value has its place. */
  readonly document: Node;
  readonly warnings: readonly string[];
  /** Variables that the files use without a default, and that have no value. */
  readonly unset: readonly string[];
  /** By service: the lines of its env files from which the other format takes another value. */
  readonly interpreted: ReadonlyMap<string, readonly Reading[]>;
  /** By service. */
  readonly envFiles: ReadonlyMap<string, readonly EnvFile[]>;
  /** By service: its variables whose values stem from an encrypted file. */
  readonly decrypted: ReadonlyMap<string, readonly string[]>;
  /** Builds an error that names the place of an option of a service. */
  readonly errorIn: (service: string, key: string, problem: string) => Error;
}

/** Whether the service has profiles, but no active one. */
function isInactive(service: Node, active: readonly string[]): boolean {
  const profiles = entryOf(service, 'profiles');
  const names = profiles === undefined ? [] : textOrTexts(profiles);
  return names.length > 0 && !active.includes('*') && !names.some((name) => active.includes(name));
}

const obeyedPullPolicies: readonly string[] = ['always', 'missing', 'if_not_present'];

function readCompleteService(node: Node): [ProjectService, Reading[], EnvFile[], string[]] {
  const whole = withoutConflicts(readService(node), node);
  const { environment = {}, env_file = [], label_file, profiles: _, ...service } = whole;
  if (service.build === undefined) {
    const { platform, pull_policy = 'missing' } = service;
    if (platform !== undefined) node.source.ignored.add('platform');
    if (!obeyedPullPolicies.includes(pull_policy)) node.source.ignored.add('pull_policy');
  }
  const readings = [...writtenValues(env_file).values()];
  const decrypted = new DecryptedEnvironment(node, environment);
  const ofFiles = environmentOf(env_file, environment, readings, decrypted.ofFiles);
  const interpreted = readings.filter(
    ({ place: { key }, value }) => !Object.hasOwn(environment, key) && ofFiles[key] !== value,
  );
  const complete = {
    ...service,
    ...(label_file === undefined ? {} : { labels: { ...label_file, ...service.labels } }),
    environment: { ...ofFiles, ...environment },
  };
  return [complete, interpreted, env_file, decrypted.namesIn(complete.environment)];
}

function readServices(
  services: ReadonlyMap<string, Node>,
  active: readonly string[],
  warnings: Set<string>,
): Pick<Project, 'services'> & Pick<Loaded, 'interpreted' | 'envFiles' | 'decrypted'> {
  const read: Record<string, ProjectService> = {};
  const interpreted = new Map<string, Reading[]>();
  const envFiles = new Map<string, EnvFile[]>();
  const decrypted = new Map<string, string[]>();
  readEach(services, ([name, node]) => {
    if (isInactive(node, active)) {
      warnings.add(`service ${name} is left out: no --profile names one of its profiles`);
      return;
    }
    const [service, lines, files, names] = readCompleteService(node);
    read[name] = service;
    interpreted.set(name, lines);
    envFiles.set(name, files);
    decrypted.set(name, names);
  });
  return {
    services: effectiveNames(effectiveDependencies(read, warnings), services),
    interpreted,
    envFiles,
    decrypted,
  };
}

function readSection<T>(document: Node, section: string, read: Reader<T>): Record<string, T> {
  const objects = objectsOf(document, section);
  return Object.fromEntries(readEach(objects, ([name, node]) => [name, read(node)]));
}

/** Returns the name of the stack, or else the last `name` in the files. */
function projectNameOf(documents: readonly Node[], stack: string | undefined): string | undefined {
  const node = documents.map((document) => entryOf(document, 'name')).findLast(Boolean);
  if (node === undefined) return stack;
  if (stack === undefined) return text(interpolate(node)) || undefined;
  // A name with variables may be the stack's, and they need no value.
  if (node.value !== stack && !String(node.value).includes('$')) {
    ignore(node, `the command names the stack ${stack}`);
  }
  return stack;
}

/** For a file as it is written, so that an error in any of its other parts can mask the values. */
function variablesInSecrets(document: Node): string[] {
  return [...objectsOf(document, 'secrets').values()].flatMap((secret) => {
    const written = (key: string): string => String(entryOf(secret, key)?.value ?? '');
    return [written('environment'), ...(written('content').match(/(?<=\$\{?)\w+/g) ?? [])];
  });
}

/**
 * Later files are merged into earlier ones; services of other than the active profiles are left out.
 * Throws `invalid_argument` with file, line and key.
 */
export function loadCompose(
  files: readonly ComposeFile[],
  outside: Outside,
  profiles: readonly string[] = [],
): Loaded {
  const { stack, findings = noFindings(), ...access } = outside;
  let projectName: string | undefined;
  const shared = {
    ...access,
    ...findings,
    budget: projectBudget(),
    projectName: () => projectName,
  };
  const documents = files.flatMap(({ name, text }) => documentsOf(text, { ...shared, file: name }));
  for (const name of documents.flatMap(variablesInSecrets)) findings.inSecrets.add(name);
  projectName = projectNameOf(documents, stack);
  const document = assemble(documents);
  const unused = findings.overridden.difference(new Set(unsetIn(document)));
  for (const name of unused) findings.unset.delete(name);
  const services = objectsOf(document, 'services');
  if (services.size === 0) {
    throw errorAt(documents[0] ?? document, 'there are no services');
  }
  if (services.size > servicesMax) {
    const problem = `has ${services.size} entries, ${servicesMax} are allowed: split the stack`;
    throw errorAt(entryOf(document, 'services') ?? document, problem);
  }
  for (const section of ['services', 'networks']) checkDottedKeys(objectsOf(document, section));
  const read = readServices(services, profiles, shared.warnings);
  const project = {
    services: read.services,
    networks: readSection(document, 'networks', readNetwork),
    volumes: readSection(document, 'volumes', readVolume),
    secrets: readSection(document, 'secrets', readData),
    configs: readSection(document, 'configs', readData),
  };
  const options = documents
    .flatMap((top) => entryOf(top, optionsKey) ?? [])
    .map((node) => readOptions(interpolate(node)));
  return {
    options: Object.assign({}, ...options),
    project,
    document,
    interpreted: read.interpreted,
    envFiles: read.envFiles,
    decrypted: read.decrypted,
    warnings: warningsOf(shared),
    unset: [...shared.unset].sort(),
    errorIn: (service, key, problem) => {
      const node = services.get(service) ?? document;
      return errorAt(entryOf(node, key) ?? node, problem);
    },
  };
}
