/** Validates the host access of a container, and the settings that contradict it. */
import type { ContainerSpec } from '#proto/gen/swarm';
import { sysctlOwner } from '../kernel/names.ts';
import { invalid } from '../validate/common.ts';
import { hostAccessOf } from './settings.ts';

/** Throws `invalid_argument` with the name of the field. */
export function validateHostAccess(path: string, spec: ContainerSpec): void {
  const { namespaces } = hostAccessOf(spec.labels);
  if (namespaces.includes('uts') && spec.hostname !== '') {
    const reason = "a container in the host's UTS namespace has the node's hostname: remove one";
    throw invalid(`${path}.Hostname`, `${reason} of the two settings`);
  }
  for (const name of Object.keys(spec.sysctls)) {
    const namespace = namespaces.find((kind) => kind === sysctlOwner(name));
    if (namespace === undefined) continue;
    const reason = `sysctl ${name} would change the node, whose ${namespace} namespace is shared`;
    throw invalid(`${path}.Sysctls`, `${reason}: set it there`);
  }
}
