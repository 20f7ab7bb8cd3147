/** Collects the parts of a bug report side by side. A part that fails or hangs says why. */
import { type Clock, within } from '#lib/clock';
import { messageOf } from '#lib/errors';
import { isObject } from '#lib/objects';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { RoutesJson } from '#services/shared/api-types/edge';
import type { InfoJson } from '#services/shared/api-types/node';
import { ApiError } from '#services/shared/client/api';
import { type Client, staleHeader } from '#services/shared/client/client';
import type { MachineReader } from '../doctor/read/machine.ts';
import type { FindingJson } from '../doctor/types.ts';
import * as fields from './fields.ts';
import type { AnyShape } from './shape.ts';

/** On an overloaded machine, a daemon that still works can need more than 10 s. */
const answerMsMax = 30_000;
/** Doctor waits for the daemon, and then for programs, which are killed after 20 s. */
const partMsMax = 90_000;

export type Reader = Pick<Client, 'get'>;

/** `value` still has its secrets. Of a list, the most useful items come first. */
export type Part = { readonly name: string } & (
  | { readonly shape: AnyShape; readonly value: unknown }
  | { readonly failure: string }
);

export interface CollectOptions {
  readonly logFile: string | undefined;
  /** Runs the checks of `shoal doctor` with this client. */
  examine(client: Reader): Promise<readonly FindingJson[]>;
}

export interface CollectDeps {
  readonly client: Pick<Client, 'get' | 'host'>;
  readonly clock: Clock;
  machine(): Promise<MachineReader>;
}

async function inTime<T>(clock: Clock, limitMs: number, work: Promise<T>): Promise<T> {
  const done = await within(clock, limitMs, Promise.all([work]));
  if (done === undefined) throw new Error(`no answer within ${limitMs / 1000} s`);
  return done[0];
}

/**
 * Asks for each path once. Without a leader, a manager answers from its own copy. Once `/info` has
 * come, each failure is an `ApiError`, after which doctor goes on with its other checks.
 */
function readerOf({ client, clock }: CollectDeps): Reader {
  const answers = new Map<string, Promise<unknown>>();
  const ask = (path: string): Promise<unknown> => {
    const query = { status: path === '/services', all: path === '/containers/json' };
    const answer = client.get(path, query, { [staleHeader]: 'true' });
    return inTime(clock, answerMsMax, answer).catch((error: unknown) => {
      if (error instanceof ApiError || path === '/info') throw error;
      throw new ApiError(503, messageOf(error));
    });
  };
  return {
    get: <T>(path: string): Promise<T> => {
      if (!answers.has(path)) answers.set(path, ask(path));
      return answers.get(path) as Promise<T>;
    },
  };
}

/** Rejects if the daemon runs elsewhere, because this machine then says nothing about it. */
async function daemonMachine(deps: CollectDeps, reader: Reader): Promise<MachineReader> {
  if (deps.client.host.startsWith('unix://')) {
    const machine = await deps.machine();
    const info = await reader.get<InfoJson>('/info').catch(() => undefined);
    if (info === undefined || info.Name === machine.hostname()) return machine;
  }
  throw new Error('the daemon is on another machine: run the command there, too');
}

function troubledFirst(services: readonly ServiceJson[]): readonly ServiceJson[] {
  return services.toSorted((a, b) => Number('Problem' in b) - Number('Problem' in a));
}

/** The tasks that have an error, or have not started yet. The newest come first. */
function troubledTasks(tasks: readonly TaskJson[]): readonly TaskJson[] {
  const settled = ['running', 'complete', 'shutdown'];
  return tasks
    .filter(({ Status }) => Status.Err !== undefined || !settled.includes(Status.State))
    .sort((a, b) => Date.parse(b.Status.Timestamp) - Date.parse(a.Status.Timestamp));
}

/** Lines of systemd, and those of a crash, are not JSON. */
function parseLogLine(line: string): object {
  const framesOf = (text: unknown): readonly string[] =>
    String(text).match(/(?<=^ +at .*\/)[\w-]+\.[jt]s:\d+:\d+(?=\)?$)/gm) ?? [];
  try {
    const entry = JSON.parse(line);
    const time = new Date(entry.time).toISOString();
    const err = entry.err?.message ?? entry.err;
    return { ...entry, time, err, frames: framesOf(entry.stack ?? entry.err?.stack) };
  } catch {
    return { msg: line, frames: framesOf(line) };
  }
}

export async function collect(options: CollectOptions, deps: CollectDeps): Promise<Part[]> {
  const reader = readerOf(deps);
  const { get } = reader;
  const machine = (): Promise<MachineReader> => daemonMachine(deps, reader);
  const part = (name: string, shape: AnyShape, work: Promise<unknown>): Promise<Part> =>
    inTime(deps.clock, partMsMax, work).then(
      (value) => ({ name, shape, value }),
      (error: unknown) => ({ name, failure: messageOf(error) }),
    );
  const readPrograms = async (): Promise<readonly string[]> =>
    Object.entries(await (await machine()).traces.versions()).map((entry) => entry.join(' '));
  const readSettings = async (): Promise<object> => {
    const { file, flags } = await (await machine()).traces.settings();
    const keys = Object.keys(isObject(file) ? file : {}).filter((key) => /^[a-z6-]+$/.test(key));
    return { file, flags, keys };
  };
  const readLog = async (): Promise<readonly object[]> => {
    const { traces } = await (options.logFile === undefined ? machine() : deps.machine());
    return (await traces.log(options.logFile)).map(parseLogLine).reverse();
  };
  return Promise.all([
    part('versions', fields.version, get('/version')),
    part('programs', 'keep', readPrograms()),
    part('daemon', fields.info, get('/info')),
    part('settings', fields.settings, readSettings()),
    part(
      'doctor',
      fields.finding,
      machine().then(() => options.examine(reader)),
    ),
    part('status', fields.status, get('/shoal/v1/status')),
    part('nodes', fields.node, get('/nodes')),
    part('services', fields.service, get<ServiceJson[]>('/services').then(troubledFirst)),
    part('tasks', fields.task, get<TaskJson[]>('/tasks').then(troubledTasks)),
    part('containers', fields.container, get('/containers/json')),
    part('networks', fields.network, get('/networks')),
    part(
      'volumes',
      fields.volume,
      get('/shoal/v1/volumes').then(({ Volumes }) => Volumes),
    ),
    part('backups', fields.backups, get('/shoal/v1/backups/status')),
    part(
      'routes',
      fields.route,
      get<RoutesJson>('/shoal/v1/routes').then(({ Routes }) => Routes),
    ),
    part('log', fields.logLine, readLog()),
  ]);
}
