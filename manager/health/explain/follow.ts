/** Explains why a service does not follow the tag of its image. */

import { rfc3339 } from '#model/base/time';
import { followStatusOf } from '#model/images/follow';
import { type Diagnosis, hint, type Scope, serviceName, updateHint } from './finding.ts';

export function explainFollowing(scope: Scope): Diagnosis | undefined {
  const status = followStatusOf(scope.service);
  if (status === undefined || status.problem === '') return undefined;
  const { image, digest, failedDigests, problem, retryAt } = status;
  const until = retryAt === undefined ? '' : ` until ${rfc3339(retryAt)}`;
  const reason = `the service does not follow ${image}: ${problem}${until}`;
  const hints = failedDigests.includes(digest)
    ? [
        hint('See why it failed', 'service', 'history', serviceName(scope)),
        updateHint(scope, 'Try the digest again', '--force', '--image', `${image}@${digest}`),
      ]
    : [
        updateHint(
          scope,
          'If the registry needs a login, log in and pass it on',
          '--with-registry-auth',
        ),
      ];
  // The tasks keep running, so commands that wait for them must not give up.
  return { kind: 'image', needsAction: false, reason, hints };
}
