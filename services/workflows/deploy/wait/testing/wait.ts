/** Runs the wait of a command against services that change with the time. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { settings } from '#model/settings/table';
import type { Context } from '#services/cli/context';
import { type Api, ApiError } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { stalledMsMax, type Target, type WaitFlags, waitFor } from '../wait.ts';

export interface Task {
  readonly ID: string;
  readonly Slot?: number;
  readonly NodeID?: string;
  readonly DesiredState?: string;
  readonly State?: string;
  readonly Err?: string;
  readonly ExitCode?: number;
  readonly Message?: string;
  readonly UpdatedAt?: string;
  readonly HadNoPlace?: boolean;
  /** Made for an earlier spec. */
  readonly isOld?: boolean;
  /** Made before the last update. */
  readonly isPast?: boolean;
}

export interface Service {
  readonly tasks: readonly Task[];
  readonly Mode?: object;
  readonly RestartPolicy?: object;
  readonly Placement?: object;
  readonly EndpointSpec?: object;
  readonly message?: string;
  readonly Image?: string;
  readonly update?: string;
  readonly Reason?: object;
  readonly dependsOn?: string;
}

/** The services by name, at a number of seconds after the start. */
export type Cluster = (seconds: number) => Readonly<Record<string, Service>>;

const nodes = ['n1', 'n2'].map((ID) => ({
  ID,
  Description: { Hostname: ID },
  Status: { State: 'ready' },
  Spec: { Availability: 'active' },
}));

function serviceJson(Name: string, service: Service): object {
  const { Mode, RestartPolicy, Placement, EndpointSpec, Image = 'a', update, dependsOn } = service;
  const TaskTemplate = { ContainerSpec: { Image }, RestartPolicy, Placement };
  const Labels = dependsOn === undefined ? {} : { [settings.dependsOn.name]: dependsOn };
  return {
    ID: Name,
    Spec: { Name, Labels, Mode, EndpointSpec, TaskTemplate },
    UpdateStatus: update && {
      State: update,
      Message: service.message ?? 'why',
      Reason: service.Reason,
      StartedAt: '2026',
      CompletedAt: '2026',
    },
  };
}

function taskJson(
  { State = 'running', Err, ExitCode, Message, ...task }: Task,
  index: number,
): object {
  const Status = { State, Err, Message, ContainerStatus: { ExitCode } };
  const CreatedAt = new Date(Date.UTC(task.isPast ? 2025 : 2027) + index).toISOString();
  return { Slot: 1, NodeID: 'n1', DesiredState: 'running', CreatedAt, ...task, Status };
}

export interface Outcome {
  readonly errors: readonly string[];
  readonly seconds: number;
  readonly err: string;
  /** The second and the path of each request for logs, explanations and single tasks. */
  readonly opened: readonly string[];
}

export async function wait(
  cluster: Cluster,
  targets: readonly (Partial<Target> & { readonly name: string })[],
  flags: WaitFlags = {},
): Promise<Outcome> {
  let [nowMs, err] = [0, ''];
  const opened: string[] = [];
  const open: Api['open'] = async (_method, path, options) => {
    if (/^\/(nodes|tasks|services\/[^/]+)$/.test(path)) {
      const json = JSON.stringify(await get(path, options?.query));
      return Object.assign(Readable.from([Buffer.from(json)]), { headers: {} });
    }
    opened.push(`${nowMs / 1000} ${path}`);
    throw new ApiError(404, 'not found');
  };
  const get = async (path: string, { filters = '{}' } = {}): Promise<unknown> => {
    if (path === '/nodes') return nodes;
    const wanted = JSON.parse(filters);
    const [name = path.slice('/services/'.length)] = Object.keys(wanted.service ?? {});
    const service = cluster(nowMs / 1000)[name];
    if (service === undefined) throw new ApiError(404, 'not found');
    if (path !== '/tasks') return serviceJson(name, service);
    const shown = (index: number): boolean =>
      !(wanted['_up-to-date'] && service.tasks[index]?.isOld);
    return service.tasks.map(taskJson).filter((_, index) => shown(index));
  };
  const context: Partial<Context> = {
    client: () => ({ open }) as Client,
    note: (text) => {
      err += text;
    },
    nowMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms;
      assert.ok(nowMs < 10 * stalledMsMax, 'the wait ends');
    },
    onInterrupt: () => () => {},
  };
  const all = targets.map((target) => ({ id: target.name, ...target }));
  const errors = await waitFor(context as Context, all, flags).then(
    () => [],
    (error: unknown) => {
      if (!(error instanceof AggregateError)) throw error;
      return error.errors.map(({ message }: Error) => message);
    },
  );
  return { errors, seconds: nowMs / 1000, err, opened };
}
