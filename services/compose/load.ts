/** Reads and merges Compose files. Pure: files are text, everything else comes from `Outside`. */
import { assemble } from './assembly/assemble.ts';
import { projectBudget } from './document/budget.ts';
import { entryOf, errorAt, isMap, type Node, type Source } from './document/node.ts';
import { type Reader, textOrTexts } from './document/readers.ts';
import { effectiveDependencies } from './model/depends-on.ts';
import type { Environment } from './model/environment.ts';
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

export type Outside = Pick<Source, 'resolvePath' | 'variable' | 'readFile'>;

/** Ordering the services by their dependencies compares each with all others. */
export const servicesMax = 2_000;

export type ProjectService = Omit<Service, 'environment' | 'env_file'> & {
  readonly environment: Environment;
};

export interface Project {
  readonly services: Readonly<Record<string, ProjectService>>;
  readonly networks: Readonly<Record<string, Network>>;
  readonly volumes: Readonly<Record<string, StackVolume>>;
  readonly secrets: Readonly<Record<string, StackData>>;
  readonly configs: Readonly<Record<string, StackData>>;
}

export interface Loaded {
  readonly project: Project;
  readonly warnings: readonly string[];
  /** Variables that the files use without a default, and that have no value. */
  readonly unset: readonly string[];
  /** Builds an error that names the place of an option of a service. */
  readonly errorIn: (service: string, key: string, problem: string) => Error;
}

/** Returns the objects of a section by name. */
function objectsOf(document: Node, section: string): ReadonlyMap<string, Node> {
  const value = entryOf(document, section)?.value ?? null;
  return isMap(value) ? value : new Map();
}

/** Whether the service has profiles, but no active one. */
function isInactive(service: Node, active: readonly string[]): boolean {
  const profiles = entryOf(service, 'profiles');
  const names = profiles === undefined ? [] : textOrTexts(profiles);
  return names.length > 0 && !active.includes('*') && !names.some((name) => active.includes(name));
}

function readCompleteService(node: Node): ProjectService {
  const { environment, env_file, ...service } = readService(node);
  return { ...service, environment: { ...env_file, ...environment } };
}

function readServices(
  services: ReadonlyMap<string, Node>,
  active: readonly string[],
  warnings: Set<string>,
): Record<string, ProjectService> {
  const read: Record<string, ProjectService> = {};
  for (const [name, node] of services) {
    if (isInactive(node, active)) {
      warnings.add(`service ${name} is left out: no --profile names one of its profiles`);
    } else read[name] = readCompleteService(node);
  }
  return effectiveDependencies(read, warnings);
}

function readSection<T>(document: Node, section: string, read: Reader<T>): Record<string, T> {
  const objects = [...objectsOf(document, section)];
  return Object.fromEntries(objects.map(([name, node]) => [name, read(node)]));
}

function warningsOf({ ignored, warnings }: Pick<Source, 'ignored' | 'warnings'>): string[] {
  if (ignored.size === 0) return [...warnings];
  return [`Ignoring unsupported options: ${[...ignored].sort().join(', ')}`, ...warnings];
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
  const shared = {
    warnings: new Set<string>(),
    ignored: new Set<string>(),
    unset: new Set<string>(),
    budget: projectBudget(),
  };
  const sources = files.map(({ name }): Source => ({ ...outside, ...shared, file: name }));
  const document = assemble(
    files.map(({ text }, index) => ({ text, source: sources[index] as Source })),
  );
  const services = objectsOf(document, 'services');
  if (services.size === 0) throw new Error(`${files[0]?.name}: there are no services`);
  if (services.size > servicesMax) {
    const problem = `has ${services.size} entries, ${servicesMax} are allowed: split the stack`;
    throw errorAt(entryOf(document, 'services') ?? document, problem);
  }
  const project = {
    services: readServices(services, profiles, shared.warnings),
    networks: readSection(document, 'networks', readNetwork),
    volumes: readSection(document, 'volumes', readVolume),
    secrets: readSection(document, 'secrets', readData),
    configs: readSection(document, 'configs', readData),
  };
  return {
    project,
    warnings: warningsOf(shared),
    unset: [...shared.unset].sort(),
    errorIn: (service, key, problem) => {
      const node = services.get(service) ?? document;
      return errorAt(entryOf(node, key) ?? node, problem);
    },
  };
}
