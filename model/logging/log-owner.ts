/** The task that has written a log. A node needs it for long after the managers have forgotten it. */
import { isObject } from '#lib/objects';
import { stackLabel } from '../access/roles.ts';
import { taskIdLabel } from '../base/task-name.ts';
import { hasOwnSize, hasReadableLog, type LogSettings } from './log-driver.ts';

export interface LogOwner {
  readonly taskId: string;
  readonly slot: number;
  readonly serviceId: string;
  readonly serviceName: string;
  /** Empty outside a stack. */
  readonly stack: string;
  /** See `hasOwnSize`. */
  readonly hasOwnSize: boolean;
  /** Set if users cannot read the log, which is then only the buffer of a log driver. */
  readonly isHidden?: true;
}

interface Container {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly log?: LogSettings;
  /** Containers of version 0.6.0 have only the label. */
  readonly stack?: string;
}

/** Ids become the names of files. */
const idPattern = /^\w{1,64}$/;

/** Undefined for a container that belongs to no service. */
export function ownerOf({ name, labels, log, stack }: Container): LogOwner | undefined {
  const taskId = labels[taskIdLabel] ?? '';
  const serviceId = labels['com.docker.swarm.service.id'] ?? '';
  if (!idPattern.test(taskId) || !idPattern.test(serviceId)) return undefined;
  return {
    taskId,
    slot: Number(/\.(\d{1,15})\.\w+$/.exec(name)?.[1] ?? 0),
    serviceId,
    serviceName: labels['com.docker.swarm.service.name'] ?? '',
    stack: stack ?? labels[stackLabel] ?? '',
    hasOwnSize: hasOwnSize(log),
    ...(!hasReadableLog(log?.driver, log?.options) && { isHidden: true }),
  };
}

/** Reads the JSON of an owner. Undefined if it is empty or cut short. */
export function parseOwner(text: string): LogOwner | undefined {
  try {
    const owner: unknown = JSON.parse(text);
    const hasIds = isObject(owner) && [owner.taskId, owner.serviceId].every(isId);
    return hasIds ? (owner as unknown as LogOwner) : undefined;
  } catch {
    return undefined;
  }
}

export function isId(value: unknown): boolean {
  return typeof value === 'string' && idPattern.test(value);
}
