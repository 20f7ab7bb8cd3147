/** Writes the answer of `/distribution/{image}/json` into a spec. */
import type { DistributionJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

export function withTag(image: string): string {
  return image.slice(image.lastIndexOf('/') + 1).includes(':') ? image : `${image}:latest`;
}

/** Restricts the tasks to nodes with a platform that the image supports. */
function withPlatforms(
  spec: ServiceSpecJson,
  found: DistributionJson['Platforms'],
): ServiceSpecJson {
  if (found.length === 0) return spec;
  const Platforms = found.map(({ architecture = '', os = '' }) => ({
    Architecture: architecture,
    OS: os,
  }));
  const Placement = { ...spec.TaskTemplate.Placement, Platforms };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement } };
}

export function distributionPath(image: string): string {
  return `/distribution/${withTag(image).split('/').map(encodeURIComponent).join('/')}/json`;
}

export function withPinnedImage(spec: ServiceSpecJson, found: DistributionJson): ServiceSpecJson {
  const pinned = structuredClone(spec);
  const container = pinned.TaskTemplate.ContainerSpec;
  container.Image = `${withTag(container.Image)}@${found.Descriptor.digest}`;
  return withPlatforms(pinned, found.Platforms ?? []);
}
