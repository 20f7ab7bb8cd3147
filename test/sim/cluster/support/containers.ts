/** The health of simulated containers. */
import type { FakeProgram } from '#machine/runtime/testing/fake-container';
import type { SimHost } from '../host.ts';

type Check = NonNullable<FakeProgram['exec']>;

export const failingCheck: Check = () => ({ code: 1, output: 'not well' });
export const hangingCheck: Check = () => ({ code: 0, output: '', afterMs: Infinity });

/** Whether the container has a health check that will never succeed again. */
export function isSick({ runtime }: SimHost, containerId: string): boolean {
  const { request, program } = runtime.container(containerId);
  const fails = program.exec === failingCheck || program.exec === hangingCheck;
  return fails && request.healthcheck !== undefined;
}
