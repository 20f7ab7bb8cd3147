/**
 * Secrets and configs. No response contains the data of a secret, and no method returns the secrets
 * that the cluster made for itself.
 */

import { newId } from '#lib/ids';
import { validateConfigSpec, validateSecretSpec } from '#model/checks/data';
import { Config, Secret } from '#proto/gen/swarm';
import { refuseBadAlertSecret, refuseUsedForAlerts } from '../alerts/checks.ts';
import { refuseLockout, refuseUsedByTargets } from '../backups/secrets.ts';
import { refuseBadGitSecret, refuseUsedForGit } from '../git/secrets.ts';
import { redactConfig, redactSecret } from '../redact.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { refuseBadReplacement, refuseUsedForCertificates } from './certificate-checks.ts';
import { refuseBadDnsSecret } from './dns-secret-checks.ts';
import { DataObjects } from './objects.ts';
import { refuseBadPrometheusSecret } from './prometheus-checks.ts';
import { refuseBadUsersReplacement, refuseUsedForUsers } from './users-checks.ts';

type Verb = 'get' | 'create' | 'update' | 'remove';
type DataMethods = `${Verb}${'Secret' | 'Config'}` | 'listSecrets' | 'listConfigs';

export function dataHandlers(deps: ControlDeps): Pick<ControlHandlers, DataMethods> {
  const { store, clock, random } = deps;
  const secrets = new DataObjects('secret', store, {
    beforeCreate: (view, next) => {
      refuseBadDnsSecret(view, next);
      refuseBadPrometheusSecret(view, next);
    },
    beforeReplace: (view, next) => {
      refuseBadReplacement(view, next, clock.now());
      refuseBadDnsSecret(view, next);
      refuseBadUsersReplacement(view, next);
      refuseBadPrometheusSecret(view, next);
      refuseBadAlertSecret(view, next);
      refuseBadGitSecret(view, next);
    },
    beforeRemove: (view, secret) => {
      refuseUsedForCertificates(view, secret);
      refuseUsedForUsers(view, secret);
      refuseUsedByTargets(view, secret);
      refuseUsedForAlerts(view, secret);
      refuseUsedForGit(view, secret);
    },
  });
  const configs = new DataObjects('config', store);
  return {
    getSecret: async ({ secretId }) => ({ secret: redactSecret(secrets.get(secretId)) }),
    getConfig: async ({ configId }) => ({ config: configs.get(configId) }),
    listSecrets: async ({ filters }) => ({ secrets: secrets.list(filters).map(redactSecret) }),
    listConfigs: async ({ filters, withoutData }) => {
      const found = configs.list(filters);
      return { configs: withoutData ? found.map(redactConfig) : found };
    },
    createSecret: async ({ spec, replace }, { signal }) => {
      validateSecretSpec(spec);
      if (replace) await refuseLockout(deps, spec, signal);
      const secret = await secrets.create(Secret.create({ id: newId(random), spec }), replace);
      return { secret: redactSecret(secret) };
    },
    createConfig: async ({ spec, replace }) => {
      validateConfigSpec(spec);
      const config = await configs.create(Config.create({ id: newId(random), spec }), replace);
      return { config };
    },
    updateSecret: async ({ secretId, secretVersion, spec }) => {
      const secret = await secrets.update(secretId, secretVersion, spec);
      return { secret: redactSecret(secret) };
    },
    updateConfig: async ({ configId, configVersion, spec }) => {
      const config = await configs.update(configId, configVersion, spec);
      return { config };
    },
    removeSecret: async ({ secretId }) => {
      await secrets.remove(secretId);
      return {};
    },
    removeConfig: async ({ configId }) => {
      await configs.remove(configId);
      return {};
    },
  };
}
