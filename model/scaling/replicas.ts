/** How many replicas a service should have: the number in its spec, or that of the autoscaler. */
import { AutoscaleStatus, type Service, type ServiceSpec } from '#proto/gen/swarm';
import { replicasOf } from '../service/defaults.ts';
import { type ScalePolicy, scalePolicyOf } from './scale-policy.ts';

/** The policy in force. A service that was scaled to zero stays stopped. */
export function activeScalePolicy(spec: ServiceSpec | undefined): ScalePolicy | undefined {
  return replicasOf(spec) === 0 ? undefined : scalePolicyOf(spec);
}

export function withinBounds({ min, max }: ScalePolicy, replicas: number): number {
  return Math.min(max, Math.max(min, replicas));
}

/** For replicated services. */
export function desiredReplicas({ spec, autoscale }: Pick<Service, 'spec' | 'autoscale'>): number {
  const policy = activeScalePolicy(spec);
  if (policy === undefined) return replicasOf(spec);
  return withinBounds(policy, autoscale?.replicas ?? replicasOf(spec));
}

/**
 * What to store when a service gets `spec`. While it is autoscaled, the number of replicas in a new
 * spec is ignored: it is either the live number that a client sends back, or that of a stack file,
 * which must not shrink a service under load.
 */
export function withAutoscaling(
  spec: ServiceSpec | undefined,
  before?: Service,
): Pick<Service, 'spec' | 'autoscale'> {
  const policy = activeScalePolicy(spec);
  if (spec === undefined || policy === undefined) return { spec, autoscale: undefined };
  const present = before === undefined ? 0 : desiredReplicas(before);
  if (activeScalePolicy(before?.spec) === undefined) {
    const replicas = withinBounds(policy, Math.max(present, replicasOf(spec)));
    return { spec, autoscale: AutoscaleStatus.create({ replicas }) };
  }
  const replicas = withinBounds(policy, present);
  const kept = replicas === present ? before?.autoscale : undefined;
  return {
    spec: { ...spec, replicated: before?.spec?.replicated },
    autoscale: AutoscaleStatus.create({ ...kept, replicas }),
  };
}

export function isScaledToZero(service: Service): boolean {
  return service.spec?.replicated !== undefined && desiredReplicas(service) === 0;
}
