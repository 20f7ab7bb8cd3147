/** A clock and an image configuration for tests. */

import type { Clock } from '#lib/clock';
import { type ImageConfig, parseImageConfig } from '../../images/registry-client/image-config.ts';
import type { OciRuntimes } from '../oci-runtimes.ts';

/** Like the configuration of busybox, which has only a command. */
export const plainImageConfig: ImageConfig = {
  ...parseImageConfig(Buffer.from('{}'), 'configuration'),
  cmd: ['sh'],
};

/** Its time never changes, and timers fire in the next turn of the event loop. */
export const instantClock: Clock = {
  now: () => Date.UTC(2026, 0, 1),
  monotonic: () => 0,
  schedule: (_delayMs, callback) => {
    const handle = setImmediate(callback);
    return { cancel: () => clearImmediate(handle) };
  },
};

export const plainOciRuntimes: OciRuntimes = {
  defaultName: 'runc',
  fallbackReason: '',
  known: [
    {
      name: 'runc',
      path: 'runc',
      binary: '',
      isDefault: true,
      problem: '',
      runsWasm: false,
      usernsProblem: '',
    },
  ],
  isMissing: () => false,
  look: () => Promise.resolve(),
};
