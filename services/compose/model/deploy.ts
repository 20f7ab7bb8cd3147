/** Reads `deploy` of a service. */
import { parseDuration } from '#lib/text/duration';
import { parseBytes, parseCpus, parseRatio } from '../../parse/units.ts';
import { count, list, oneOf, pairs, parsed, shape, text, texts } from '../document/readers.ts';
import { reservedDevices } from './host-access.ts';

const duration = parsed(parseDuration);
const bytes = parsed(parseBytes);
const cpus = parsed(parseCpus);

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
  labels: pairs(''),
  update_config: rollout,
  rollback_config: rollout,
  restart_policy: shape({
    condition: oneOf('none', 'on-failure', 'any'),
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
    limits: shape({ cpus, memory: bytes, pids: count }),
    reservations: shape({
      cpus,
      memory: bytes,
      generic_resources: list(genericResource),
      devices: reservedDevices,
    }),
  }),
});

export type Deploy = ReturnType<typeof readDeploy>;
