/** Decides whether the installed containerd can take over the containers that run. */
import { ignoreExpected, ShoalError } from '#lib/errors';
import { runCommand } from '#lib/process/command';
import { programAt } from '#lib/process/programs';
import { isAtLeast } from '#lib/program-finder';
import { nodeCondition } from '#model/node/conditions';
import type { NodeCondition } from '#proto/gen/swarm';
import type { Shim } from '../shims/find-shims.ts';

/** Undefined if the program does not work, as while its package is being installed. */
export async function installedVersion(binary: string): Promise<string | undefined> {
  const program = programAt('containerd', binary);
  const result = await runCommand(program, ['--version'], '').catch(ignoreExpected);
  return result?.code === 0 ? /\sv?(\d+\.\d+\.\d+)/.exec(result.stdout)?.[1] : undefined;
}

/** containerd 1.x takes the shims of 2.x for dead, and kills their containers. Rejects in doubt. */
export async function wouldEndContainers(
  shims: readonly Pick<Shim, 'version'>[],
  binary: string,
): Promise<boolean> {
  if (shims.every(({ version }) => version < 3)) return false;
  const version = await installedVersion(binary);
  if (version !== undefined) return !isAtLeast(version, '2');
  const message = `"${binary} --version" fails: install containerd 2, which the containers need`;
  throw new ShoalError('failed_precondition', message);
}

/** `isRunning` says that the newer containerd still runs. */
export function downgradeCondition(isRunning: boolean): NodeCondition {
  const effect = isRunning ? 'the former one keeps running' : 'no container can start or stop';
  return nodeCondition({
    type: 'containerd-downgraded',
    summary: 'containerd downgraded',
    message:
      'The installed containerd 1.x is not started, because it would end the containers that ' +
      `containerd 2 has started; ${effect}. Install containerd 2 again, or reboot this node`,
    refusesTasks: !isRunning,
  });
}
