/**
 * Decides whom the files of a service belong to if its container starts as root. Pure. The owner of a
 * checkout counts only for a service's first paths, so that another checkout replaces no container.
 */
import type { Owner } from '#model/files/archive';
import { ownerIn, projectOwnerOf } from '#model/files/owner';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { ProjectService } from '#services/shared/compose/load';

export interface Carrier {
  readonly key: string;
  readonly service: ProjectService;
  /** The service as it runs. */
  readonly before: ServiceSpecJson | undefined;
  /** The names of its carried volumes. */
  readonly volumes: readonly string[];
  /** Whether it gets a path that it has not had. */
  readonly gainsPath: boolean;
  /** Whether the checkout has one of its paths. Under Compose, a missing folder belongs to root. */
  readonly hasPresentPath: boolean;
  /** Whether all its paths are volumes with data, whose owners no deployment changes. */
  readonly hasOnlyData: boolean;
}

export interface OwnersInput {
  readonly carriers: readonly Carrier[];
  /** What the stack file says. */
  readonly named: Owner | undefined;
  /** Undefined if the checkout has no owner that means anything, as that of a push. */
  readonly ofCheckout: Owner | undefined;
}

/** The variables with which images are told the user that they become. */
const idVariables = [
  ['PUID', 'PGID'],
  ['USER_UID', 'USER_GID'],
] as const;

function ownerInVariables({ environment }: ProjectService): Owner | undefined {
  const texts = idVariables.map((names) => names.map((name) => environment[name] ?? ''));
  return texts.map((ids) => ownerIn(ids.join(':').replace(/:$/, ''))).find(Boolean);
}

/** Without this capability, root cannot read the private files of another user. */
function overridesModes({ cap_add = [], cap_drop = [] }: ProjectService): boolean {
  const has = (names: readonly string[]): boolean =>
    names.some((name) => /^(ALL|(CAP_)?DAC_OVERRIDE)$/i.test(name));
  return has(cap_add) || !has(cap_drop);
}

function presentOwnerOf({ before }: Carrier): Owner | undefined {
  return projectOwnerOf(before?.TaskTemplate.ContainerSpec.Labels);
}

function ownerOf(carrier: Carrier, { carriers, ofCheckout }: OwnersInput): Owner | undefined {
  const { gainsPath, hasOnlyData, hasPresentPath, service, volumes } = carrier;
  const present = presentOwnerOf(carrier);
  const own = ownerInVariables(service);
  if (present === undefined && !gainsPath && (own === undefined || hasOnlyData)) return undefined;
  // A volume has one owner.
  const sharers = carriers.filter((other) => other.volumes.some((name) => volumes.includes(name)));
  const group = [carrier, ...sharers];
  const told = group.map((one) => ownerInVariables(one.service)).find(Boolean);
  const fits = hasPresentPath && group.every((one) => overridesModes(one.service));
  const guessed = fits && ofCheckout?.[0] !== 0 ? ofCheckout : undefined;
  return told ?? group.map(presentOwnerOf).find(Boolean) ?? guessed;
}

/** By the key of the service. The files of the others belong to root. */
export function ownersOf(input: OwnersInput): Map<string, Owner> {
  return new Map(
    input.carriers.flatMap((carrier) => {
      const owner = input.named ?? ownerOf(carrier, input);
      return owner === undefined ? [] : [[carrier.key, owner] as const];
    }),
  );
}
