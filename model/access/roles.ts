/** The roles of users, and the stacks to which a role applies. */
import { ShoalError } from '#lib/errors';
import type { Annotations, UserSpec } from '#proto/gen/swarm';

/** Each role has the rights of those before it. */
export const roles = ['viewer', 'operator', 'admin'] as const;
export type Role = (typeof roles)[number];

export const stackLabel = 'com.docker.stack.namespace';

/** `copy-of` names a stack that the user may copy. */
const sharedKinds = ['network', 'secret', 'config', 'volume', 'copy-of'] as const;
export type SharedKind = (typeof sharedKinds)[number];

/** A common name in a certificate has at most 64 characters. */
const namePattern = /^[a-z0-9][a-z0-9_.@-]{0,63}$/;
const objectNamePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}$/;
/** Lists are searched for each object of an answer. */
const entriesMax = 100;

/** An unknown role, which a later version may store, has no rights. */
export function hasRole({ role }: UserSpec, needed: Role): boolean {
  return roles.indexOf(role as Role) >= roles.indexOf(needed);
}

/** Empty for an object outside all stacks. */
export function stackOf(annotations: Annotations | undefined): string {
  return annotations?.labels[stackLabel] ?? '';
}

/** An entry that ends with `*` stands for all stacks whose names begin with the rest. */
export function coversStack({ stacks }: UserSpec, stack: string): boolean {
  const covers = (entry: string): boolean =>
    entry.endsWith('*') ? stack.startsWith(entry.slice(0, -1)) : entry === stack;
  return stacks.length === 0 || stacks.some(covers);
}

/** The user's stack that an object of this name would be of: `shop` for `shop_db`. */
export function stackOfName(
  { stacks }: Pick<UserSpec, 'stacks'>,
  name: string,
): string | undefined {
  const found = stacks.flatMap((entry) => {
    const start = entry.replace(/\*$/, '');
    const end = start === entry ? start.length : name.indexOf('_', start.length);
    return name.startsWith(start) && name[end] === '_' ? name.slice(0, end) : [];
  });
  return found.sort((a, b) => b.length - a.length)[0];
}

export function isSharedWith({ shared }: UserSpec, kind: SharedKind, name: string): boolean {
  return shared.includes(`${kind}:${name}`);
}

export function sharedNames({ shared }: UserSpec, kind: SharedKind): readonly string[] {
  const prefix = `${kind}:`;
  return shared
    .filter((entry) => entry.startsWith(prefix))
    .map((entry) => entry.slice(prefix.length));
}

/** For example `operator of shop, blog`. */
export function roleText({ role, stacks }: UserSpec): string {
  return stacks.length === 0 ? role : `${role} of ${stacks.join(', ')}`;
}

export function check(isValid: boolean, message: string): void {
  if (!isValid) throw new ShoalError('invalid_argument', message);
}

/** Throws `invalid_argument`. */
export function validateUserSpec({ name, role, stacks, shared }: UserSpec): void {
  check(
    namePattern.test(name),
    `invalid user name ${JSON.stringify(name)}: want up to 64 lower-case letters, digits and ` +
      '_.@-, beginning with a letter or digit',
  );
  check(
    roles.some((known) => known === role),
    `invalid role ${JSON.stringify(role)}: want one of ${roles.join(', ')}`,
  );
  check(
    Math.max(stacks.length, shared.length) <= entriesMax,
    `user ${name}: a user has at most ${entriesMax} stacks and ${entriesMax} shared objects`,
  );
  check(
    role !== 'admin' || stacks.length + shared.length === 0,
    `user ${name}: an admin is root on every node and cannot be limited to stacks or shared ` +
      'objects: use the role operator',
  );
  for (const stack of stacks) {
    const isValid = objectNamePattern.test(stack.replace(/\*$/, ''));
    check(isValid, `invalid stack name ${JSON.stringify(stack)}`);
  }
  check(
    stacks.length > 0 || !shared.some((entry) => entry.startsWith('copy-of:')),
    `user ${name}: copy-of needs the names that the copies may have, such as --stack 'pr-*'`,
  );
  for (const entry of shared) {
    const kind = sharedKinds.find((each) => entry.startsWith(`${each}:`));
    check(
      kind !== undefined && objectNamePattern.test(entry.slice(kind.length + 1)),
      `invalid shared object ${JSON.stringify(entry)}: want KIND:NAME, where KIND is one of ` +
        sharedKinds.join(', '),
    );
  }
}
