/** Decides what a followed stack may do now: the rights of its owner, and the data of its secrets. */

import { ShoalError } from '#lib/errors';
import { dockerConfigOf } from '#lib/git/registry-logins';
import { type Remote, remoteOf } from '#lib/git/remote';
import { contentLines } from '#lib/text/secret-text';
import { decodeText } from '#lib/text/text-file';
import type { ReadTx } from '#manager/state/store/types';
import { type Caller, callerOf } from '#model/access/callers';
import { coversStack, hasRole, isSharedWith, stackOf } from '#model/access/roles';
import { swarmUseOf } from '#model/checks/swarm-secrets';
import { gitLimits } from '#model/git/limits';
import { replacedName } from '#model/secrets/data-version';
import { secretNamed } from '#model/secrets/named';
import { type FollowedStack, GitSpec, type Secret, UserSpec } from '#proto/gen/swarm';

export interface Access {
  readonly user: Caller;
  readonly remote: Remote;
  readonly ageKey: string;
  readonly dockerConfig: string;
}

/** Returns a sentence if the owner has no rights any more. */
export function ownerOf(view: ReadTx, { principal, owner }: FollowedStack): Caller | string {
  return principal ? callerOf(view, principal) : UserSpec.create({ name: owner, role: 'admin' });
}

function textOf(secret: Secret): string {
  const { annotations, driver, templating, data = new Uint8Array(0) } = secret.spec ?? {};
  const what = `secret ${annotations?.name}`;
  if (driver?.name || templating?.name || replacedName(secret) !== undefined) {
    const message = `${what} has a driver, is a template or was replaced: name a plain secret`;
    throw new ShoalError('invalid_argument', message);
  }
  if (data.length > gitLimits.secretBytes) {
    throw new ShoalError(
      'invalid_argument',
      `${what} has more than ${gitLimits.secretBytes} bytes`,
    );
  }
  return decodeText(data, what);
}

/** The user chooses the URL, so the user may name only the secrets that a service could show anyway. */
function usableSecret(view: ReadTx, user: Caller, name: string): Secret {
  const secret = secretNamed(view, name);
  const { annotations } = secret?.spec ?? {};
  const isSeen = coversStack(user, stackOf(annotations)) || isSharedWith(user, 'secret', name);
  if (!isSeen) {
    // The answer does not tell whether another stack has such a secret.
    const [holder, person] = user.name.split('/');
    const share = `shoal user update ${holder} --share-add secret:${name}`;
    const reach = person === undefined ? '' : ', which shares it with all logins by that rule';
    const message = `secret ${name} not found in your stacks: if it exists, ask an admin to run "${share}"`;
    throw new ShoalError('not_found', message + reach);
  }
  if (secret === undefined) throw new ShoalError('not_found', `secret ${name} not found`);
  const use = hasRole(user, 'admin') ? undefined : swarmUseOf(view, annotations);
  if (use === undefined) return secret;
  const message = `${user.name} may not use secret ${name}: ${use.user} uses it; ask an admin`;
  throw new ShoalError('permission_denied', message);
}

/** Identities of plugins would make age run other programs. */
function ageKeyIn(text: string): string {
  const keys = contentLines(text).map((line) => line.text.trim());
  if (keys.length > 0 && keys.every((key) => /^AGE-SECRET-KEY-[A-Z\d-]+$/.test(key))) {
    return keys.join('\n');
  }
  throw new ShoalError(
    'invalid_argument',
    '--decrypt-secret needs the file that "age-keygen" writes',
  );
}

/** Throws if the stack could not use this new version of one of its secrets. */
export function checkReplacement({ spec = GitSpec.create() }: FollowedStack, next: Secret): void {
  const name = next.spec?.annotations?.name.toLowerCase();
  if (name === spec.gitSecret.toLowerCase()) remoteOf(spec.url, textOf(next));
  if (name === spec.decryptSecret.toLowerCase()) ageKeyIn(textOf(next));
  if (name === spec.registrySecret.toLowerCase()) dockerConfigOf(textOf(next));
}

/** Throws a `ShoalError` that says what is missing. */
export function accessOf(view: ReadTx, followed: FollowedStack): Access {
  const { stack, owner, spec = GitSpec.create() } = followed;
  const denied = (why: string): ShoalError =>
    new ShoalError(
      'permission_denied',
      `${owner} ${why}: let another user run "shoal stack follow"`,
    );
  const user = ownerOf(view, followed);
  if (typeof user === 'string') throw denied('has set it up, and has no access any more');
  if (!hasRole(user, 'operator') || !coversStack(user, stack)) {
    throw denied(`may not deploy stack ${stack}`);
  }
  if (spec.build && !hasRole(user, 'admin')) throw denied('needs the role admin for --build');
  const read = (name: string): string => textOf(usableSecret(view, user, name));
  return {
    user,
    remote: remoteOf(spec.url, spec.gitSecret && read(spec.gitSecret)),
    ageKey: spec.decryptSecret && ageKeyIn(read(spec.decryptSecret)),
    dockerConfig: spec.registrySecret && dockerConfigOf(read(spec.registrySecret)),
  };
}
