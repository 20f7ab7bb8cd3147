/** The fields that a rule has beside those of a user. */
import { rootDigest } from '#lib/tls/verify';
import { providerIdOf } from '#model/access/trust';
import {
  type CreateRuleRequest,
  EndedLogins,
  type ListUsersResponse,
  type ProviderSettings,
  Trust,
  type UpdateUserResponse,
} from '#proto/gen/swarm';
import type { Reader } from './reader.ts';

export function ruleJson(trust: Trust, { providers, authorityPem }: ListUsersResponse) {
  const {
    caPem = '',
    clientSecret = '',
    scopes = '',
    onlyScopes = false,
    redirectHost = '',
    redirectPort = 0,
  } = providers[providerIdOf(trust)] ?? {};
  return {
    Trust: {
      Issuer: trust.issuer,
      ClientID: trust.clientId,
      Claims: trust.claims,
      Excluded: trust.excluded,
      Pipeline: trust.isPipeline,
      ...(trust.isSuspended && { Suspended: true }),
    },
    Provider: {
      CA: caPem,
      HasClientSecret: clientSecret !== '',
      Scopes: scopes,
      OnlyScopes: onlyScopes,
      RedirectHost: redirectHost,
      RedirectPort: redirectPort,
    },
    /** For `shoal user login --ca-hash`. */
    CAHash: rootDigest(authorityPem),
  };
}

const endedTexts = {
  [EndedLogins.NOT_REPORTED]: undefined,
  [EndedLogins.ONLY_EXCLUDED]: 'only-excluded',
  [EndedLogins.WITHOUT_ADDRESS]: 'without-address',
  [EndedLogins.ALL_FOR_CLAIM]: 'all-for-claim',
  [EndedLogins.ALL_FOR_LIMIT]: 'all-for-limit',
} as const;

export function updatedJson({ ended }: UpdateUserResponse) {
  return { EndedLogins: endedTexts[ended] };
}

function trustOf(body: Reader): Trust {
  return Trust.create({
    issuer: body.text('Issuer'),
    clientId: body.text('ClientID'),
    claims: [...new Set(body.texts('Claims'))],
    excluded: [...new Set(body.texts('Excluded'))],
    isPipeline: body.flag('Pipeline'),
  });
}

function settingsOf(body: Reader): ProviderSettings {
  const text = (name: string): string | undefined => (body.has(name) ? body.text(name) : undefined);
  return {
    caPem: text('CA'),
    clientSecret: text('ClientSecret'),
    scopes: text('Scopes'),
    onlyScopes: body.flag('OnlyScopes'),
    redirectHost: text('RedirectHost'),
    redirectPort: body.has('RedirectPort') ? body.number('RedirectPort') : undefined,
  };
}

export function ruleFields(body: Reader): Pick<CreateRuleRequest, 'trust' | 'provider'> {
  return {
    trust: body.has('Trust') ? trustOf(body.object('Trust')) : undefined,
    provider: body.has('Provider') ? settingsOf(body.object('Provider')) : undefined,
  };
}
