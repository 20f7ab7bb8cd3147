/** Default inputs for the tests of this directory. */

import type { ImageDefaults } from '../../images/registry-client/image-config.ts';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import type { HostCapabilities } from '../host-capabilities.ts';

export const plainImage: ImageDefaults = {
  entrypoint: [],
  cmd: ['sh'],
  env: ['PATH=/bin', 'A=image'],
  workingDirectory: '',
  user: '',
  stopSignal: '',
};

export const plainHost: HostCapabilities = {
  architecture: 'amd64',
  cgroupVersion: 2,
  controllers: new Set(['cpu', 'memory', 'pids']),
  hasSwapLimit: true,
  hasIoWeight: false,
  hasRealtimeLimit: false,
  ulimitCeilings: { nofile: 1_048_576 },
  capabilityLast: 40,
  withheldCapabilities: [],
  initPath: undefined,
  hasSeccomp: true,
  appArmorProfile: undefined,
  thermalPaths: [],
};

export function plainRequest(changes: Partial<ContainerRequest> = {}): ContainerRequest {
  return requestOf('c1', 'busybox', [], changes);
}
