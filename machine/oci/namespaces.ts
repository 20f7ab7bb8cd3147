/** The namespaces of a container. Those of other containers get their paths at each start. */
import { type NamespaceKind, peerOf } from '../runtime/access.ts';
import type { ContainerRequest } from '../runtime/types.ts';
import type { OciNamespace } from './oci.ts';

type Request = Pick<ContainerRequest, 'namespaces' | 'netnsPath'>;

export function hasOwnNamespace(request: Request, kind: Exclude<NamespaceKind, 'cgroup'>): boolean {
  const mode = request.namespaces?.[kind];
  if (mode === 'host' || peerOf(mode) !== undefined) return false;
  return kind !== 'network' || request.netnsPath !== '';
}

export function renderNamespaces(request: Request, cgroupVersion: 1 | 2): readonly OciNamespace[] {
  // With v1, containers see the node's hierarchies read-only, as with Docker.
  const cgroupDefault = cgroupVersion === 2 ? 'private' : 'host';
  const { pid, ipc, uts, network, cgroup = cgroupDefault } = request.namespaces ?? {};
  const hasNetwork = request.netnsPath !== '' || network !== undefined;
  return [
    ...(pid === 'host' ? [] : [{ type: 'pid' }]),
    ...(ipc === 'host' ? [] : [{ type: 'ipc' }]),
    ...(uts === 'host' ? [] : [{ type: 'uts' }]),
    { type: 'mount' },
    ...(hasNetwork ? [{ type: 'network', path: request.netnsPath }] : []),
    ...(cgroup === 'host' ? [] : [{ type: 'cgroup' }]),
  ];
}
