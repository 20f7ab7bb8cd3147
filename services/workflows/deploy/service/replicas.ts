/** The managers ignore the number of replicas in an update of a service that stays autoscaled. */

import { settings } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

function staysAutoscaled(before: ServiceJson, { Labels, Mode }: ServiceSpecJson): boolean {
  const runs = Mode?.Replicated !== undefined && Mode.Replicated.Replicas !== 0;
  return (
    before.AutoscaleStatus !== undefined && runs && Labels?.[settings.scaleMax.name] !== undefined
  );
}

/** Throws if the update asks for a number of replicas that it would not get. */
export function refuseIgnoredReplicas(before: ServiceJson, after: ServiceSpecJson): void {
  const asked = after.Mode?.Replicated?.Replicas;
  const { Replicas, Min, Max } = before.AutoscaleStatus ?? {};
  if (!staysAutoscaled(before, after) || asked === Replicas) return;
  throw new Error(
    `service ${after.Name} is autoscaled between ${Min} and ${Max} replicas: update it with ` +
      `--replicas-min and --replicas-max, or with "--no-autoscale --replicas ${asked}"`,
  );
}

/** Puts the autoscaler's number into a spec from a stack file, so that it causes no update. */
export function keepLiveReplicas(before: ServiceJson, after: ServiceSpecJson): void {
  const { Mode } = before.Spec;
  if (Mode !== undefined && staysAutoscaled(before, after)) after.Mode = Mode;
}
