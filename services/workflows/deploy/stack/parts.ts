/**
 * A service of a part keeps the image that it runs. Otherwise a new version of Shoal, or a build on
 * another manager, would restart a database.
 */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { Project } from '#services/shared/compose/load';
import { fullName } from '#services/shared/compose/specs/scope';
import { imageLabel } from '#services/shared/service-spec/stack-labels';

/** The keys of the services whose image a part builds. */
export function partServices({ services }: Project): string[] {
  return Object.keys(services).filter((key) => services[key]?.build?.source.isPart);
}

/** The keys of those that run an image of the name that the files have. */
export function settledServices(
  stack: string,
  project: Project,
  running: readonly ServiceJson[],
): string[] {
  return partServices(project).filter((key) =>
    running.some(
      ({ Spec }) =>
        Spec.Name === fullName(stack, 'services', key) &&
        Spec.Labels?.[imageLabel] === project.services[key]?.image,
    ),
  );
}
