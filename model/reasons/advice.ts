/** Says what to do about a task that has failed, for waiting commands and for `service explain`. */
import type { ReasonCode } from './sentences.ts';

/** A command that exits with code 0 sooner has not done any work. */
export const realRunMsMin = 10_000;

/** For a program that should go on, and exits with code 0. */
export const cleanExitAdvice =
  'keep the program in the foreground or, if it should end, use the restart condition on-failure ' +
  '("restart: on-failure" in a stack file)';

const failureAdvice: Readonly<Partial<Record<ReasonCode, string>>> = {
  unhealthy:
    'check the command or address of the health check; a slow start needs a longer start period ' +
    '("start_period: 10m" under healthcheck in a stack file)',
  'not-ready': 'test the ready check; a task that needs more time needs a longer --ready-timeout',
  'out-of-memory': 'raise the memory limit of the service',
  'image-away':
    'if the image was built in the swarm, deploy again when its node is back; ' +
    'otherwise check its registry',
  'no-image':
    'check the name of the image, and whether the registry needs --with-registry-auth; ' +
    'if the service has a build, add --build',
  'port-taken': 'publish another port, or end the program that uses this one',
  'bad-command': 'check the command and the entrypoint: the image cannot run them',
};

/** Undefined if the error says it all, or if only the program's output can tell. */
export function adviceFor(code: ReasonCode = 'other'): string | undefined {
  // A node may report any code, also the name of a method.
  return Object.hasOwn(failureAdvice, code) ? failureAdvice[code] : undefined;
}
