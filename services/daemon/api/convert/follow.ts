/** How a service follows the tag of its image. Docker's API has none of these fields. */

import { rfc3339 } from '#model/base/time';
import { followPolicyOf, followStatusOf } from '#model/images/follow';
import type { Service, ServiceSpec } from '#proto/gen/swarm';
import { ifSet } from './meta.ts';

export function followJson(service: Service) {
  const status = followStatusOf(service);
  if (status === undefined) return undefined;
  return {
    /** The full name with the tag. */
    Image: status.image,
    // The digest that the registry named last, and when the leader first saw it.
    ...ifSet('Digest', status.digest),
    ...ifSet('FoundAt', status.foundAt && rfc3339(status.foundAt)),
    /** They are not tried again. */
    FailedDigests: status.failedDigests,
    ...ifSet('Problem', status.problem),
    // Set after the registry has refused a request as one too many.
    ...ifSet('RetryAt', status.retryAt && rfc3339(status.retryAt)),
  };
}

/** Tells the client if the service has kept its image instead of the one that it `sent`. */
export function followWarnings(sent: ServiceSpec, stored: Service | undefined): string[] {
  const [asked, kept] = [followPolicyOf(sent), followPolicyOf(stored?.spec)];
  if (asked === undefined || kept === undefined) return [];
  // Without a digest, the client has asked for the tag, which the service has.
  if (asked.digest === '' || asked.digest === kept.digest) return [];
  const name = stored?.spec?.annotations?.name;
  return [
    `service ${name} follows ${kept.name} and keeps its image, because ${asked.digest} has ` +
      `failed before; "shoal service update --force --image ${sent.task?.container?.image} ` +
      `${name}" tries it again`,
  ];
}
