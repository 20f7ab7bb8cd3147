/**
 * Rules: stored users that give their role to those whose ID token has certain claims. The rules
 * with one issuer and client id have one provider.
 */
import { sha256Hex } from '#lib/sha256';
import { ProviderSettings, SpentToken, type Trust, type UserSpec } from '#proto/gen/swarm';
import { type ResourceView, StoredKind } from '../stored/stored-kind.ts';
import { users } from './users.ts';

export const providerSettings = new StoredKind('shoal.login-provider', ProviderSettings);
export const spentTokens = new StoredKind('shoal.spent-token', SpentToken);

export interface Rule {
  readonly id: string;
  readonly version: number;
  readonly spec: UserSpec;
  readonly trust: Trust;
}

export interface ProviderName {
  readonly id: string;
  readonly issuer: string;
  readonly clientId: string;
}

export function rulesOf(view: ResourceView): Rule[] {
  return users.resources(view).flatMap((resource) => {
    const { spec, trust } = users.of(resource);
    const version = resource.meta?.version?.index ?? 0;
    return spec && trust ? { id: resource.id, version, spec, trust } : [];
  });
}

export function providerIdOf({ issuer, clientId }: Trust): string {
  return sha256Hex(`${issuer} ${clientId}`).slice(0, 32);
}

/** Where people can log in. Anybody may read this. */
export function browserProviders(view: ResourceView): ProviderName[] {
  const found = new Map<string, ProviderName>();
  for (const { trust } of rulesOf(view)) {
    const id = providerIdOf(trust);
    if (!trust.isPipeline) found.set(id, { id, issuer: trust.issuer, clientId: trust.clientId });
  }
  return [...found.values()].sort((a, b) => (a.issuer + a.id < b.issuer + b.id ? -1 : 1));
}

export function splitClaim(claim: string): { readonly name: string; readonly value: string } {
  const [name = '', ...rest] = claim.split('=');
  return { name, value: rest.join('=') };
}
