import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Service } from '#lib/rpc/service';
import { settings } from '#model/settings/table';
import { ContainerSpec, ControlService, Driver, Task, TaskSpec } from '#proto/gen/swarm';
import { inwardCalls, outwardCalls } from './calls.ts';
import { closedIfIsolated } from './tasks.ts';

test('rehearsal: each write of the control API → calls.ts says whether it acts outside', () => {
  const { methods }: Service = ControlService;
  const writes = Object.keys(methods).filter((name) => methods[name]?.isReadOnly !== true);
  assert.deepEqual([...inwardCalls, ...Object.keys(outwardCalls)].sort(), writes.sort());
});

test('rehearsal: a task with any log driver, or with none → its log stays on its node', () => {
  const logOf = (name: string | undefined, isIsolated = true): string | undefined => {
    const logDriver = name === undefined ? undefined : Driver.create({ name });
    return closedIfIsolated(Task.create({ isIsolated, logDriver })).logDriver?.name;
  };
  assert.deepEqual(
    [undefined, '', 'syslog', 'gelf', 'none'].map((name) => logOf(name)),
    ['json-file', 'json-file', 'json-file', 'json-file', 'none'],
  );
  assert.equal(logOf('syslog', false), 'syslog');
});

test("rehearsal: a task asks for its node's namespaces → it keeps only its other labels", () => {
  const container = ContainerSpec.create({ labels: { [settings.namespaces.name]: 'pid', a: 'b' } });
  const task = Task.create({ isIsolated: true, spec: TaskSpec.create({ container }) });
  assert.deepEqual(closedIfIsolated(task).spec?.container?.labels, { a: 'b' });
});
