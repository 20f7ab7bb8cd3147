/**
 * Logins with OpenID Connect. The leader redeems the code, so clients never need the client secret.
 * A refused login writes nothing.
 */
import { ShoalError } from '#lib/errors';
import { nonceOfKey } from '#lib/oidc/code-flow';
import type { Issuers } from '#lib/oidc/issuers';
import {
  type Claims,
  endMsOf,
  invalidToken,
  isFor,
  tokenHash,
  unverifiedClaims,
} from '#lib/oidc/tokens';
import { printable } from '#lib/text/printable';
import { publicKeyOfCsr } from '#lib/tls/csr';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { callerOf, uriOfLogin } from '#model/access/callers';
import { loginName } from '#model/access/people';
import { providerIdOf, type Rule, rulesOf, spentTokens } from '#model/access/trust';
import { userActor } from '#model/events/actor';
import type { FinishLoginRequest, FinishLoginResponse } from '#proto/gen/swarm';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { accountOf, valuesOf } from './account.ts';
import { issueCertificate } from './authority.ts';
import { type Choice, chooseRule, claimNamesOf, verdictOn } from './match.ts';
import { providerWith } from './providers.ts';
import { spend } from './spent.ts';

/** Someone who is removed at the issuer keeps access for so long. */
const personSeconds = 12 * 3_600;
const pipelineSeconds = 3_600;
/** Claims that help a reader of the audit log to find the account, or the run of a pipeline. */
const auditedClaims = ['preferred_username', 'actor', 'user_login', 'run_id', 'pipeline_id', 'sha'];

type Rules = readonly [Rule, ...Rule[]];

function browserRules(view: ReadTx, providerId: string): Rules {
  const [first, ...rest] = rulesOf(view).filter(
    ({ trust }) => !trust.isPipeline && providerIdOf(trust) === providerId,
  );
  if (first !== undefined) return [first, ...rest];
  throw new ShoalError(
    'not_found',
    'no rule trusts this issuer: an admin adds one with "shoal user trust"',
  );
}

function pipelineRules(view: ReadTx, claims: Claims): Rules {
  const [first, ...rest] = rulesOf(view).filter(
    ({ trust }) => trust.isPipeline && isFor(claims, trust),
  );
  if (first !== undefined) return [first, ...rest];
  const [issuer, audience] = ['iss', 'aud'].map((name) =>
    printable(valuesOf(claims, name).join(), 200),
  );
  throw invalidToken(
    `no rule with --pipeline has the issuer "${issuer}" and the client id "${audience}"`,
  );
}

async function choiceForPipeline(
  view: ReadTx,
  issuers: Issuers,
  { token, rule }: FinishLoginRequest,
): Promise<Choice> {
  const [{ trust }] = pipelineRules(view, await unverifiedClaims(token));
  const claims = await issuers.verify(providerWith(view, trust), token);
  return chooseRule(pipelineRules(view, claims), accountOf(claims), rule);
}

async function choiceForPerson(
  view: ReadTx,
  issuers: Issuers,
  request: FinishLoginRequest,
): Promise<Choice> {
  const { csr, rule: wanted } = request;
  const rules = browserRules(view, request.providerId);
  const nonce = csr === '' ? request.nonce : nonceOfKey(publicKeyOfCsr(csr));
  if ([nonce, request.code, request.verifier].includes('')) {
    throw new ShoalError('invalid_argument', 'a login needs a code, a verifier and a nonce');
  }
  const provider = providerWith(view, rules[0].trust);
  const { claims, userInfo } = await issuers.redeem(provider, { ...request, nonce });
  const account = accountOf(claims);
  if (rules.every((rule) => verdictOn(rule, account) !== 'undecided')) {
    return chooseRule(rules, account, wanted);
  }
  return userInfo().then(
    (info) => chooseRule(rules, accountOf(claims, info), wanted),
    (error: unknown) => {
      // What one rule needs must not lock out those whom another admits by their token.
      const certain = rules.filter((rule) => verdictOn(rule, account) === 'admits');
      if (!certain.some(({ spec }) => wanted === '' || spec.name === wanted)) throw error;
      return { ...chooseRule(certain, account, wanted), hasUncheckedRules: wanted === '' };
    },
  );
}

function record(tx: WriteTx, { rule, account }: Choice, address: string): void {
  const { claims, person } = account;
  const { name, role, stacks } = rule.spec;
  const all = [
    ...Object.entries({
      name,
      role,
      stacks: stacks.join(),
      issuer: rule.trust.issuer,
      subject: person.subject,
      email: person.email,
      unverified_email: person.unverifiedEmails.join(),
      address,
    }),
    ...auditedClaims.map((claim) => [claim, printable(valuesOf(claims, claim).join(), 100)]),
  ];
  const attributes = Object.fromEntries(all.filter(([, value]) => value !== ''));
  tx.record({ type: 'user', action: 'login', id: rule.id, attributes });
}

function finish(
  deps: ControlDeps,
  request: FinishLoginRequest,
  choice: Choice,
): Promise<FinishLoginResponse> {
  const { store, clock } = deps;
  const { token, csr, contextName } = request;
  const isPipeline = token !== '';
  const { rule, account, others } = choice;
  const { claims, person } = account;
  const principal = {
    ...person,
    userId: rule.id,
    generation: rule.trust.generation,
    ruleVersion: rule.version,
  };
  const name = loginName(rule.spec, person);
  const validSeconds = isPipeline ? pipelineSeconds : personSeconds;
  return store.update((tx) => {
    // The rule may have changed while the issuer answered.
    const caller = callerOf(tx, principal);
    if (typeof caller === 'string') throw new ShoalError('permission_denied', caller);
    if (isPipeline) {
      const key = tokenHash(token);
      if (spentTokens.get(tx, key)) throw invalidToken('it was used before: get a new one');
      spend(tx, key, { userId: rule.id, keptUntilMs: endMsOf(claims) }, clock.now());
    }
    record(tx, choice, request.address);
    const uri = uriOfLogin({ principal, contextName, isPipeline });
    const issued =
      csr === ''
        ? undefined
        : issueCertificate(deps, tx, rule.spec.name, { csr, validSeconds }, uri);
    return {
      principal,
      spec: { ...rule.spec, name },
      otherRules: others.map(({ spec }) => spec.name),
      hasUncheckedRules: choice.hasUncheckedRules === true,
      certPem: issued?.certPem ?? '',
      expiresAtMs: issued?.entry.expiresAtMs ?? Math.floor(clock.now()) + validSeconds * 1000,
    };
  }, userActor(name));
}

export function userLoginHandlers(
  deps: ControlDeps,
  issuers: Issuers,
): Pick<ControlHandlers, 'getLoginPage' | 'finishLogin'> {
  const { store } = deps;
  return {
    getLoginPage: async ({ providerId }) => {
      const rules = browserRules(store.view, providerId);
      const provider = providerWith(store.view, rules[0].trust);
      const url = await issuers.page(provider, claimNamesOf(rules));
      return { url, redirectPort: provider.redirectPort, redirectHost: provider.redirectHost };
    },
    finishLogin: async (request) => {
      const choose = request.token === '' ? choiceForPerson : choiceForPipeline;
      return finish(deps, request, await choose(store.view, issuers, request));
    },
  };
}
