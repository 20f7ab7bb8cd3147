/** Rows of the overview for tests. */
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import type { NodeRow, ServiceRow, TaskRow } from '../overview.ts';

export function nodeRow(ID: string, changes: Partial<NodeRow> = {}): NodeRow {
  return {
    ID,
    Name: ID,
    Role: 'worker',
    State: 'ready',
    Availability: 'active',
    Message: '',
    Address: '10.0.0.1',
    Platform: 'linux/x86_64',
    Engine: '0.2.0',
    Cpus: 4,
    Memory: 2 ** 33,
    Labels: {},
    ...changes,
  };
}

export function serviceRow(ID: string, changes: Partial<ServiceRow> = {}): ServiceRow {
  return {
    ID,
    Name: ID,
    Stack: '',
    CreatedAt: 0,
    Version: 1,
    Image: 'web:1',
    Mode: 'replicated',
    Replicas: 2,
    Autoscale: null,
    Schedule: '',
    Ports: [],
    Uses: [],
    UpdateState: '',
    UpdateMessage: '',
    ...changes,
  };
}

export function taskRow(ID: string, changes: Partial<TaskRow> = {}): TaskRow {
  return {
    ID,
    ServiceID: 'web',
    NodeID: 'up',
    Slot: 1,
    Image: 'web:1',
    State: 'running',
    DesiredState: 'running',
    Since: 0,
    ...changes,
  };
}

/** `object` is `TYPE NAME`. */
export function problem(
  Kind: string,
  object: string,
  changes: Partial<SwarmProblemJson> = {},
): SwarmProblemJson {
  const [Type = '', Name = ''] = object.split(' ');
  const texts = { Cause: '', Remedy: '', Command: '' };
  return {
    ID: `${Kind}/${Name}`,
    Kind,
    Severity: 'warning',
    Object: { Type, Name },
    ...texts,
    ...changes,
  };
}

export function byId<T extends { readonly ID: string }>(rows: readonly T[]): Record<string, T> {
  return Object.fromEntries(rows.map((row) => [row.ID, row]));
}
