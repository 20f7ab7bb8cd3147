/** Reads `deploy` of a service. */

import { parseRatio } from '#lib/text/units';
import {
  count,
  list,
  oneOf,
  parsed,
  type Reader,
  shape,
  text,
  texts,
} from '../document/readers.ts';
import { reservedDevices } from './host-access.ts';
import { labels } from './labels.ts';
import { bytes, cpus, duration, memoryLimit, pidsLimit } from './quantities.ts';

/** Compose also takes the words of `restart`. */
const condition: Reader<'none' | 'on-failure' | 'any'> = (node) => {
  const word = text(node).toLowerCase();
  if (word === 'always' || word === 'unless-stopped') return 'any';
  return word === 'no' ? 'none' : oneOf('none', 'on-failure', 'any')(node);
};

const rollout = shape({
  parallelism: count,
  delay: duration,
  failure_action: oneOf('pause', 'continue', 'rollback'),
  monitor: duration,
  max_failure_ratio: parsed(parseRatio),
  order: oneOf('stop-first', 'start-first'),
});

export type Rollout = ReturnType<typeof rollout>;

const genericResource = shape({ discrete_resource_spec: shape({ kind: text, value: count }) });

export const readDeploy = shape({
  mode: oneOf('replicated', 'global', 'replicated-job', 'global-job'),
  replicas: count,
  endpoint_mode: oneOf('vip', 'dnsrr'),
  labels,
  update_config: rollout,
  rollback_config: rollout,
  restart_policy: shape({
    condition,
    delay: duration,
    max_attempts: count,
    window: duration,
  }),
  placement: shape({
    constraints: texts,
    preferences: list(shape({ spread: text })),
    max_replicas_per_node: count,
  }),
  resources: shape({
    limits: shape({ cpus, memory: memoryLimit, pids: pidsLimit }),
    reservations: shape({
      cpus,
      memory: bytes,
      generic_resources: list(genericResource),
      devices: reservedDevices,
    }),
  }),
});

export type Deploy = ReturnType<typeof readDeploy>;
