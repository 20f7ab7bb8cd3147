/**
 * Who made a change, as `kind:name`. The actor is empty if the leader was too old to record it.
 */

/** A client that showed a certificate. */
export function userActor(name: string): string {
  return `user:${name}`;
}

/** A client of the unix socket of the node with this host name. */
export function localActor(hostname: string): string {
  return `local:${hostname}`;
}

/** The deployment of a commit, for the actor that has made the stack follow its repository. */
export function gitActor(owner: string): string {
  return `git:${owner}`;
}

export function isGitActor(actor: string): boolean {
  return actor.startsWith('git:');
}

/** A part of the leader, such as the scheduler. */
export function systemActor(part: string): string {
  return `system:${part}`;
}

/** Whether the change was asked for through the API. */
export function isClientActor(actor: string): boolean {
  return actor.startsWith('user:') || actor.startsWith('local:') || isGitActor(actor);
}
