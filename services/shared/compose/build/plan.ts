/** Decides which builds a stack needs, in which order, and which names their images get. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { explain } from '#lib/errors';
import { own } from '#lib/objects';
import { warningsOf } from '../document/findings.ts';
import { entryOf, errorAt, type Node } from '../document/node.ts';
import type { Loaded, Project, ProjectService } from '../load.ts';
import { imageNameOf } from '../model/build.ts';
import { startOrder } from '../specs/start-order.ts';
import { type BuildSettings, readBuild, secretNamesOf, tagOf } from './settings.ts';

export interface PlannedBuild {
  /** The services that have this build. */
  readonly services: readonly string[];
  /** Full names. */
  readonly tags: readonly string[];
  readonly settings: BuildSettings;
}

export interface BuildPlan {
  /** Each after those that it uses as a context, otherwise in the order in which services start. */
  readonly builds: readonly PlannedBuild[];
  readonly warnings: readonly string[];
}

/** The service whose image a context stands for; undefined for other contexts. */
export function serviceOfContext(context: string): string | undefined {
  return /^service:(.*)$/.exec(context)?.[1];
}

/** Whether only a build can supply the image of the service, because the file names none. */
export function hasOnlyBuild({ build, image }: ProjectService): boolean {
  return build !== undefined && !image;
}

class Planner {
  readonly builds: PlannedBuild[] = [];
  readonly #stack: string;
  readonly #loaded: Loaded;

  constructor(stack: string, loaded: Loaded) {
    this.#stack = stack;
    this.#loaded = loaded;
  }

  /** `waiting` are the services whose builds need this one. */
  add(name: string, service: ProjectService, build: Node, waiting: readonly string[]): void {
    if (this.builds.some(({ services }) => services.includes(name))) return;
    const { settings, tags } = readBuild(build, this.#loaded.project, service.platform);
    for (const [key, context] of Object.entries(settings.contexts)) {
      const node = entryOf(entryOf(build, 'additional_contexts') ?? build, key) ?? build;
      const other = serviceOfContext(context);
      if (other !== undefined) this.#addContext(other, node, [...waiting, name]);
    }
    const names = [this.#imageOf(name, service), ...tags];
    const same = this.builds.find((known) => isDeepStrictEqual(known.settings, settings));
    for (const known of this.builds.filter((each) => each !== same)) {
      const tag = names.find((each) => known.tags.includes(each));
      if (tag === undefined) continue;
      const problem = `differs from the build of ${known.services[0]}, but both make ${tag}`;
      throw errorAt(build, `${problem}: give one of them another image`);
    }
    const planned = {
      services: [...(same?.services ?? []), name],
      tags: [...new Set([...(same?.tags ?? []), ...names])],
      settings,
    };
    if (same === undefined) this.builds.push(planned);
    else this.builds[this.builds.indexOf(same)] = planned;
  }

  #addContext(name: string, node: Node, waiting: readonly string[]): void {
    const service = own(this.#loaded.project.services, name);
    if (service === undefined) {
      throw errorAt(node, `names the service ${name}, which is undefined or needs a --profile`);
    }
    if (service.build === undefined) {
      throw errorAt(node, `names the service ${name}, which has no build: use docker-image://NAME`);
    }
    if (waiting.includes(name)) {
      const circle = [...waiting.slice(waiting.indexOf(name)), name].join(' → ');
      throw errorAt(node, `makes builds wait for one another: ${circle}`);
    }
    this.add(name, service, service.build, waiting);
  }

  #imageOf(name: string, service: ProjectService): string {
    try {
      return tagOf(imageNameOf(this.#stack, name, service) ?? '');
    } catch (error) {
      throw this.#loaded.errorIn(name, 'image', `needs another image name: ${explain(error)}`);
    }
  }
}

/** Throws `invalid_argument` with file and line. */
export function planBuilds(stack: string, loaded: Loaded): BuildPlan {
  // The files of a project share their findings, and those of the loader have been shown.
  const source = Object.values(loaded.project.services).find(({ build }) => build)?.build?.source;
  if (source === undefined) return { builds: [], warnings: [] };
  const shown = new Set(warningsOf(source));
  const planner = new Planner(stack, loaded);
  for (const [name, service] of startOrder(loaded)) {
    if (service.build !== undefined) planner.add(name, service, service.build, []);
  }
  return {
    builds: planner.builds,
    warnings: warningsOf(source).filter((each) => !shown.has(each)),
  };
}

/**
 * Removes the secrets that only builds use, so that they are not stored in the swarm. Unless
 * `isBuilding`, a service with an `image` counts as one without a build, as with `docker stack`.
 */
export function withoutBuildSecrets(project: Project, isBuilding: boolean): Project {
  const services = Object.values(project.services);
  const ofTasks = new Set(services.flatMap(({ secrets = [] }) => secrets.map((s) => s.source)));
  const ofBuilds = new Set(
    services
      .filter((service) => isBuilding || hasOnlyBuild(service))
      .flatMap(({ build }) => (build === undefined ? [] : secretNamesOf(build))),
  );
  const kept = Object.entries(project.secrets).filter(
    ([name]) => ofTasks.has(name) || !ofBuilds.has(name),
  );
  return { ...project, secrets: Object.fromEntries(kept) };
}
