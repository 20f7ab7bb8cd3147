/** The command that runs before a backup, and the task in which it may run. */

import { mountsWithBackups } from '#model/backups/labels';
import { observedState } from '#model/base/task-state';
import { isOneOff } from '#model/service/one-off';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { type Task, TaskState } from '#proto/gen/swarm';

/** The line breaks end a comment, and the subshell confines an `exit` or a `cd`. */
function enclosed(command: string): string {
  return `(\n${command}\n)`;
}

/** One script that runs each command once, and fails with the first that fails. */
export function joinCommands(commands: readonly string[]): string {
  const distinct = [...new Set(commands)].filter((command) => command !== '').sort();
  return distinct.length > 1 ? distinct.map(enclosed).join(' && ') : (distinct[0] ?? '');
}

/**
 * Chooses a running task whose own mounts ask for the script. A command has all that its task has,
 * so it must not run in another service that shares the volume, or in a task of an earlier spec.
 * A task that can write to the volume comes first, because the command may write a dump.
 * An empty `service` stands for any.
 */
export function taskForCommand(
  users: readonly Task[],
  script: string,
  service = '',
): Task | undefined {
  const fitting = users.flatMap((task) => {
    if (service !== '' && task.serviceAnnotations?.name !== service) return [];
    const isRunning = observedState(task) === TaskState.RUNNING;
    if (!isRunning || task.desiredState > TaskState.RUNNING || isOneOff(task)) return [];
    const own = mountsWithBackups(task.spec).flatMap(({ volumeOptions, readonly }) => {
      const command = readStored(volumeOptions?.labels, settings.backupBefore);
      const isPart = command !== undefined && script.includes(enclosed(command));
      return command === script || isPart ? [{ command, readonly }] : [];
    });
    const commands = own.map(({ command }) => command ?? '');
    if (!commands.includes(script) && joinCommands(commands) !== script) return [];
    return [{ task, canWrite: own.some(({ readonly }) => !readonly) }];
  });
  return (fitting.find(({ canWrite }) => canWrite) ?? fitting[0])?.task;
}
