/** The images that deployments build. The swarm owns them: it copies, saves and removes them. */
import type { Annotations } from '#proto/gen/swarm';

/** On a service: the digest of the image that its stack's files build. It says nothing of another image. */
export const builtLabel = 'shoal-stack.built';

/** How many deployments of a stack keep their images. A rollback goes back one less. */
export const keptDeployments = { usual: 5, onFullDisk: 2 } as const;

/** `reference` is an image of the service's spec. */
export function isBuilt(
  service: Partial<Pick<Annotations, 'labels'>> | undefined,
  reference: string,
): boolean {
  const digest = service?.labels?.[builtLabel];
  return digest !== undefined && reference.endsWith(`@${digest}`);
}
