/** `shoal user update`: changes a user or a rule, and says what that means for its logins. */

import { roles } from '#model/access/roles';
import type { UpdatedUserJson, UserJson } from '#services/shared/api-types/users';
import { type Json, path } from '#services/shared/client/api';
import { retryingConflicts } from '#services/shared/client/conflicts';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import type { Context } from '../../context.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { exclusionsIn, noteEndedLogins, noteExclusions, storedSpellings } from './exclusions.ts';
import { onlyScopesOf, type ProviderFlags, providerJson } from './trust.ts';
import { gapFindings, ruleWarnings } from './warnings.ts';

type List = readonly string[];

export interface UpdateFlags extends ProviderFlags, ConsentFlags {
  readonly role?: string;
  readonly allStacks?: boolean;
  readonly stackAdd: List;
  readonly stackRm: List;
  readonly shareAdd: List;
  readonly shareRm: List;
  readonly claimAdd: List;
  readonly claimRm: List;
  readonly excludeAdd: List;
  readonly excludeRm: List;
}

interface Saved {
  /** As it was before. */
  readonly user: UserJson;
  readonly Claims: List;
  readonly Excluded: List;
  readonly lifted: List;
  readonly answer: UpdatedUserJson | undefined;
}

export const userPath = (name: string): string => path`/shoal/v1/users/${name}`;

function addsRights(user: UserJson, flags: UpdateFlags): boolean {
  const rank = (role: string): number => (roles as readonly string[]).indexOf(role);
  const addsStack = flags.allStacks || flags.stackAdd.some((one) => !user.Stacks.includes(one));
  return (
    rank(flags.role ?? user.Role) > rank(user.Role) ||
    (user.Stacks.length > 0 && addsStack) ||
    flags.shareAdd.some((one) => !user.Shared.includes(one))
  );
}

async function save(
  context: Context,
  name: string,
  flags: UpdateFlags,
  Provider: Json | undefined,
): Promise<Saved> {
  const user = await context.client().get<UserJson>(userPath(name));
  // A typing error must not look like a right that was taken away.
  const edited = (entries: List, added: List, removed: List): List => {
    const unknown = removed.find((entry) => !entries.includes(entry));
    if (unknown !== undefined) throw new Error(`user ${name} has no entry ${unknown} to remove`);
    return [...entries.filter((entry) => !removed.includes(entry)), ...added];
  };
  const Stacks = flags.allStacks ? [] : edited(user.Stacks, flags.stackAdd, flags.stackRm);
  if (Stacks.length === 0 && user.Stacks.length > 0 && !flags.allStacks) {
    throw new Error(
      `without a stack, user ${name} would have all of them: remove the user, or use --all-stacks`,
    );
  }
  const Shared = edited(user.Shared, flags.shareAdd, flags.shareRm);
  const Claims = edited(user.Trust?.Claims ?? [], flags.claimAdd, flags.claimRm);
  const stored = user.Trust?.Excluded ?? [];
  const lifted = flags.excludeRm.flatMap((text) => storedSpellings(stored, text));
  const Excluded = edited(stored, flags.excludeAdd, lifted);
  if (user.Trust === undefined && (Provider || Claims.length + Excluded.length > 0)) {
    throw new Error(`user ${name} has no claims and no issuer: "shoal user trust" makes a rule`);
  }
  const rule = { name, isPipeline: user.Trust?.Pipeline === true, claims: Claims };
  const before = { claims: user.Trust?.Claims ?? [], hadFewerRights: addsRights(user, flags) };
  await requireConsent(context, flags, gapFindings(rule, before));
  const Trust = user.Trust && { Claims, Excluded };
  const client = context.client();
  const answer = await client.post<UpdatedUserJson | undefined>(`${userPath(name)}/update`, {
    query: { version: String(user.Version.Index) },
    body: { Role: flags.role ?? user.Role, Stacks, Shared, Trust, Provider },
  });
  return { user, Claims, Excluded, lifted, answer };
}

export async function update(context: Context, name: string, given: UpdateFlags): Promise<void> {
  const flags = { ...given, excludeAdd: given.excludeAdd.flatMap(exclusionsIn) };
  if (flags.allStacks && flags.stackAdd.length > 0) {
    throw new Error('conflicting options: give either --all-stacks or --stack-add, not both');
  }
  const Provider = await providerJson(context, flags);
  const { user, Excluded, lifted, answer } = await retryingConflicts(() =>
    save(context, name, flags, Provider),
  );
  context.print(`${name}\n`);
  await noteExclusions(context, user, { added: flags.excludeAdd, lifted, excluded: Excluded });
  noteEndedLogins(context, answer?.EndedLogins);
  if (user.Trust === undefined) return;
  if (user.Trust.Suspended) context.note(`Rule ${name} admits logins again.\n`);
  const warnings = ruleWarnings({
    addedClaims: flags.claimAdd,
    excluded: Excluded,
    onlyScopes: onlyScopesOf(user, flags),
  });
  context.note(warnings);
}
