/** Checks secrets, configs and cluster volumes, which need no conversion. */

import { validateConfigSpec, validateSecretSpec } from '#model/checks/data';
import type { Config, Secret, Volume } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks, refusals, subjectOf } from '#services/daemon/takeover/findings';
import { labelFindings } from './labels.ts';

const replace = 'Create another one, update its services to that, and remove this one';

export function secretFindings(secret: Secret): Finding[] {
  const { spec, internal } = secret;
  if (internal) return [];
  const subject = subjectOf('secret', secret);
  const driver = spec?.driver?.name ?? '';
  if (driver !== '') {
    const problem = `Its value comes from the plugin ${driver}, and Shoal has only volume plugins`;
    return [blocks(subject, problem, 'Replace it with a secret that holds the value itself')];
  }
  return [
    ...refusals(subject, replace, [() => validateSecretSpec(spec)]),
    ...labelFindings(subject, 'secret', spec?.annotations?.labels),
  ];
}

export function configFindings(config: Config): Finding[] {
  const subject = subjectOf('config', config);
  return [
    ...refusals(subject, replace, [() => validateConfigSpec(config.spec)]),
    ...labelFindings(subject, 'config', config.spec?.annotations?.labels),
  ];
}

export function clusterVolumeFinding(volume: Volume): Finding {
  const remedy = 'Copy its data to a local or NFS volume, and remove it';
  return blocks(subjectOf('volume', volume), 'Shoal has no cluster volumes (CSI)', remedy);
}
