/** Keeps a stack's service on the digest that it has followed, when the same file is deployed again. */

import { followPolicyOf, followStatusOf } from '#model/images/follow';
import { isForced } from '#model/service/force-count';
import { Placement, type Service, type ServiceSpec } from '#proto/gen/swarm';

/** `stack deploy` writes the image into this label, as the file names it. */
const imageLineLabel = 'com.docker.stack.image';

/**
 * Returns `spec` with the stored image, if its own would undo the following: it has no digest because
 * the client cannot reach the registry, or a digest that has failed, or the one that the file has
 * named all along. A forced update gets the image that it asks for.
 */
export function withFollowedImage(spec: ServiceSpec, service: Service): ServiceSpec {
  const [sent, stored] = [followPolicyOf(spec), followPolicyOf(service.spec)];
  const [task, before] = [spec.task, service.spec?.task];
  if (task?.container === undefined || before?.container === undefined) return spec;
  if (sent === undefined || sent.name !== stored?.name || sent.digest === stored.digest)
    return spec;
  const line = spec.annotations?.labels[imageLineLabel];
  if (line === undefined || line !== service.spec?.annotations?.labels[imageLineLabel]) return spec;
  if (isForced(before, task)) return spec;
  const status = followStatusOf(service);
  const isOutdated = line.endsWith(`@${sent.digest}`) && sent.digest !== status?.digest;
  if (sent.digest !== '' && !isOutdated && !status?.failedDigests.includes(sent.digest))
    return spec;
  // Clients take the platforms from the image.
  const platforms = before.placement?.platforms ?? [];
  const placement =
    task.placement === undefined && platforms.length === 0
      ? undefined
      : Placement.create({ ...task.placement, platforms });
  const container = { ...task.container, image: before.container.image };
  return { ...spec, task: { ...task, placement, container } };
}
