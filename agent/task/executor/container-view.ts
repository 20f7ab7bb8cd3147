/** Reduces what the runtime knows of a container to what decides the next step of its task. */
import type { ContainerInfo } from '#machine/runtime/types';
import type { ContainerView } from '../next-step.ts';

export function viewOf(info: ContainerInfo | undefined): ContainerView {
  switch (info?.state) {
    case undefined:
      return { kind: 'absent' };
    case 'running':
    case 'paused':
      return { kind: 'running', pid: info.pid };
    case 'exited': {
      const { exit, isWasm } = info;
      if (exit === undefined || exit.isUnknown === true) return { kind: 'lost' };
      const doubt = isWasm && exit.code === 0 && { isCodeUnknown: true };
      return { ...exit, ...doubt, kind: 'exited', exitedAtMs: Date.parse(exit.exitedAt) };
    }
    case 'created': {
      if (info.startedAt !== undefined) return { kind: 'lost' };
      const { imageDigest } = info.request;
      return { kind: 'created', ...(imageDigest ? { imageDigest } : {}) };
    }
  }
}
