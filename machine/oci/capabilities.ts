/** Linux capabilities of a container: Docker's default set plus and minus those of the request. */
import { ShoalError } from '#lib/errors';
import { capabilityName, capabilityNames, defaultCapabilities } from '#model/kernel/names';
import type { HostCapabilities } from './host-capabilities.ts';
import type { OciCapabilities } from './oci.ts';

function normalize(text: string): string {
  const name = capabilityName(text);
  if (name !== undefined) return name;
  throw new ShoalError(
    'invalid_argument',
    `capability ${JSON.stringify(text)} does not exist; see capabilities(7) for the names`,
  );
}

/** Returns the names with the prefix `CAP_`, in the kernel's order. Errors: invalid_argument. */
export function resolveCapabilities(
  add: readonly string[],
  drop: readonly string[],
  capabilityLast: number,
): readonly string[] {
  const added = new Set(add.map(normalize));
  const dropped = new Set(drop.map(normalize));
  return capabilityNames
    .filter((name, number) => {
      if (number > capabilityLast) return false;
      // A single name takes precedence over ALL, and with ALL in `add`, `drop` still applies.
      if (added.has('ALL')) return !dropped.has(name);
      if (added.has(name)) return true;
      return defaultCapabilities.has(name) && !dropped.has('ALL') && !dropped.has(name);
    })
    .map((name) => `CAP_${name}`);
}

/** All capabilities that the node can give. */
export function allCapabilities({
  capabilityLast,
  withheldCapabilities,
}: HostCapabilities): readonly string[] {
  const known = resolveCapabilities(['ALL'], [], capabilityLast);
  return known.filter((name) => !withheldCapabilities.includes(name));
}

/** The inheritable set stays empty, as in Docker since 20.10.14 (CVE-2022-24769). */
export function renderCapabilities(names: readonly string[]): OciCapabilities {
  return { bounding: names, effective: names, permitted: names };
}
