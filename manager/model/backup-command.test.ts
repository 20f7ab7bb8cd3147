import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Annotations,
  ContainerSpec,
  Mount,
  MountType,
  MountVolumeOptions,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { joinCommands, taskForCommand } from './backup-command.ts';

function mount(command?: string): Mount {
  const labels = command === undefined ? {} : { 'shoal.backup.before': command };
  const volumeOptions = MountVolumeOptions.create({ labels });
  return Mount.create({ type: MountType.VOLUME, source: 'db', target: '/data', volumeOptions });
}

test('command before a backup: tasks share the volume → only one that has the command', () => {
  const task = (id: string, ...mounts: Mount[]): Task => {
    const status = TaskStatus.create({ state: TaskState.RUNNING });
    return Task.create({
      id,
      spec: TaskSpec.create({ container: ContainerSpec.create({ mounts }) }),
      status,
      desiredState: TaskState.RUNNING,
    });
  };
  const dump = mount('dump');
  const tasks = [
    task('other', mount()),
    task('similar', mount('du')),
    { ...task('stopping', dump), desiredState: TaskState.SHUTDOWN },
    task('reader', { ...dump, readonly: true }),
    task('writer', dump),
    task('both', dump, mount('flush # all'), mount('unrelated')),
  ];
  assert.equal(taskForCommand(tasks.slice(0, 3), 'dump'), undefined);
  assert.equal(taskForCommand(tasks, joinCommands(['dump', '', 'dump']))?.id, 'writer');
  assert.equal(taskForCommand(tasks, joinCommands(['flush # all', 'dump']))?.id, 'both');
  const named = { ...task('named', dump), serviceAnnotations: Annotations.create({ name: 'app' }) };
  assert.equal(taskForCommand([...tasks, named], 'dump', 'app')?.id, 'named');
  assert.equal(taskForCommand(tasks, 'dump', 'app'), undefined);
});
