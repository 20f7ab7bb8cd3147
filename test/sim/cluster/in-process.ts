/** Lets a simulated process call a part of its host, such as the runtime or the kernel. */
import type { SimProcess } from '../world/process.ts';

export interface Boundary {
  readonly process: SimProcess;
  /** How long a call takes to arrive; undefined for a method that is not asynchronous. */
  latencyMs(method: string): number | undefined;
  /** Runs right before the call takes effect. What it throws fails the call. */
  before(method: string, args: readonly unknown[]): Promise<void> | void;
}

/** Resolves or rejects in the process: after a freeze, and never once it is dead. */
export function whenAwake<T>(process: SimProcess, result: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    result.then(
      (value) => process.whenAwake(() => resolve(value)),
      (error: unknown) => process.whenAwake(() => reject(error)),
    );
  });
}

/** A call that has arrived goes on when its caller dies, as it does in containerd or the kernel. */
export function inProcess<T extends object>(part: T, boundary: Boundary): T {
  const { process } = boundary;
  return new Proxy(part, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        const latencyMs = boundary.latencyMs(String(name));
        if (latencyMs === undefined) return member.apply(target, args);
        const call = async (): Promise<unknown> => {
          await process.sleep(latencyMs);
          await boundary.before(String(name), args);
          return member.apply(target, args);
        };
        return whenAwake(process, call());
      };
    },
  });
}
