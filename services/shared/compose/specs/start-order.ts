/** Turns `depends_on` into the label that managers obey, and into the order of deployment. */
import { own } from '#lib/objects';
import { settings } from '#model/settings/table';
import { type Dependency, formatDependencies } from '#model/settings/types/dependencies';
import type { Loaded, ProjectService } from '../load.ts';
import { conditionOf } from '../model/depends-on.ts';
import { fullName, type Scope } from './scope.ts';

export function dependencyLabels(
  { depends_on = {} }: ProjectService,
  { stack }: Scope,
): Record<string, string> {
  const dependencies = Object.entries(depends_on).map(
    ([name, { condition = 'service_started', required = true, restart = false }]): Dependency => ({
      service: fullName(stack, 'services', name),
      condition: conditionOf[condition],
      isOptional: !required,
      restarts: restart,
    }),
  );
  if (dependencies.length === 0) return {};
  return { [settings.dependsOn.name]: formatDependencies(dependencies) };
}

/**
 * The restart policy of a service that another one expects to complete, if the file sets none. With
 * the default policy, it would run again and again.
 */
export function restartOfAwaited(
  name: string,
  { services }: Loaded['project'],
): { readonly Condition: string } | undefined {
  const isAwaited = Object.values(services).some(
    ({ depends_on = {} }) => own(depends_on, name)?.condition === 'service_completed_successfully',
  );
  const { deploy } = own(services, name) ?? {};
  if (!isAwaited || deploy?.mode?.endsWith('job') === true) return undefined;
  return { Condition: 'on-failure' };
}

function deniesPaths({ deploy }: ProjectService): boolean {
  return deploy?.labels?.[settings.routeDenyPaths.name] !== undefined;
}

/** Such a service follows those that deny paths. Otherwise the daemon would advise denying its path. */
function hasInnerRoute(service: ProjectService): boolean {
  const routes = service.deploy?.labels?.[settings.route.name] ?? '';
  return routes.includes('/') && !deniesPaths(service);
}

/**
 * Returns the services, each after those that it depends on, otherwise by name. Throws
 * `invalid_argument` if services wait for one another.
 */
export function startOrder({ project, errorIn }: Loaded): [string, ProjectService][] {
  const open = new Map(Object.entries(project.services).sort(([a], [b]) => (a < b ? -1 : 1)));
  const order: [string, ProjectService][] = [];
  const waitsFor = (name: string): string | undefined =>
    Object.keys(open.get(name)?.depends_on ?? {}).find((other) => open.has(other));
  while (open.size > 0) {
    const ready = [...open].filter(([name]) => waitsFor(name) === undefined);
    const outer = ready.filter(([, service]) => !hasInnerRoute(service));
    const next = outer.length > 0 && [...open.values()].some(deniesPaths) ? outer : ready;
    if (next.length === 0) {
      const cycle = findCycle([...open.keys()], waitsFor);
      const problem = `leads in a circle: ${cycle.join(' → ')}`;
      throw errorIn(cycle[0] ?? '', 'depends_on', problem);
    }
    for (const [name] of next) open.delete(name);
    order.push(...next);
  }
  return order;
}

/** Each of the services waits for another one of them. */
function findCycle(
  [start = '']: readonly string[],
  waitsFor: (name: string) => string | undefined,
): string[] {
  const path: string[] = [];
  for (let name = start; ; name = waitsFor(name) ?? start) {
    const at = path.indexOf(name);
    path.push(name);
    if (at >= 0) return path.slice(at);
  }
}
