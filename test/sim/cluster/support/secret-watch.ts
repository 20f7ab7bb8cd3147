/**
 * Follows the values of secrets and configs through messages, disks, logs and containers. Each value
 * is a unique text, so it is recognized wherever it appears.
 */
import { explain } from '#lib/errors';
import type { ContainerRequest } from '#machine/runtime/types';
import type { Change, ReadTx } from '#manager/state/store/types';
import { DispatcherService, NodeRole, type Task, type TaskSpec, TaskState } from '#proto/gen/swarm';
import { nodeSealing } from '#services/daemon/node/identity/node-sealing';
import type { SentMessage } from '../../world/transport/stacks.ts';
import type { SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import type { SimHost } from '../host.ts';
import { nameOf, taskIdOf } from './services.ts';

export type DataKind = 'secret' | 'config';

/** Twelve bytes, so that a value in base64 begins with a fixed text, too. */
const stem = 'confidential';
const stemInBase64 = Buffer.from(stem).toString('base64');
const valuePattern = /confidential-(secret|config)-\d+\./g;
/** A config with this text is a template. */
export const template = ' for {{.Service.Name}} with {{secret "key"}}';
/** How long after its task has ended a value may still be on its way to the node. */
const lateMsMax = 5_000;
const savedPath = `${paths.dataRoot}/worker/dependencies`;

/** The values in a text, or in the bytes of a file or message. */
function valuesIn(content: Uint8Array | string): string[] {
  const bytes =
    typeof content === 'string'
      ? Buffer.from(content)
      : Buffer.from(content.buffer, content.byteOffset, content.length);
  if (bytes.includes(stemInBase64)) return ['a value in base64'];
  return bytes.includes(stem) ? (bytes.toString('latin1').match(valuePattern) ?? []) : [];
}

/** JSON in which bytes and errors can be read. */
function textOf(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, key, plain: unknown) {
    const original = this[key];
    if (original instanceof Uint8Array) return Buffer.from(original).toString('latin1');
    return original instanceof Error ? explain(original) : plain;
  });
}

export function referencesOf(spec: TaskSpec | undefined) {
  const { secrets = [], configs = [] } = spec?.container ?? {};
  return [
    ...secrets.map(({ secretId, file }) => ({ kind: 'secret' as const, id: secretId, file })),
    ...configs.map(({ configId, file }) => ({ kind: 'config' as const, id: configId, file })),
  ];
}

interface Need {
  task: Task;
  host: SimHost | undefined;
  /** Infinite until the store knows that the task has ended. */
  untilMs: number;
}

export class SecretWatch {
  readonly #cluster: SimCluster;
  /** By object id: the data that its user sent. */
  readonly #data = new Map<string, string>();
  /** By task id. */
  readonly #needs = new Map<string, Need>();
  /** Hosts that were made managers, which get the whole state. */
  readonly #managers = new Set<SimHost | undefined>();
  #count = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.stacks.taps.push((sent) => this.#count > 0 && this.#onMessage(sent));
    cluster.on('commit', ({ changes }, view) => {
      for (const change of changes) this.#follow(change, view);
    });
    cluster.on('log', (host, _level, message, fields) => {
      if (this.#count > 0) this.refuseIn(`the log of ${host.name}`, [message, fields]);
    });
    cluster.on('container', (host, { kind }, request) => {
      if (kind === 'start') this.#checkFiles(host, request);
    });
    cluster.on('write', (host, path, bytes) => {
      if (this.#count === 0 || path.startsWith(paths.execRoot)) return;
      const [value] = valuesIn(bytes);
      if (value === undefined) return;
      cluster.fail(
        'no secret is on a disk in the clear',
        `${host.name} writes ${value} to ${path}`,
      );
    });
  }

  newValue(kind: DataKind): string {
    return `${stem}-${kind}-${++this.#count}.`;
  }

  /** Reports the value of a secret in something that people can read. */
  refuseIn(place: string, content: unknown): void {
    const [value] = valuesIn(textOf(content ?? '')).filter((each) => !each.includes('config'));
    if (value !== undefined) this.#cluster.fail('a secret is never shown', `${place} has ${value}`);
  }

  /** Says which host keeps a value that no task needs there, or has not saved one that it needs. */
  misplaced(): string | undefined {
    if (this.#count === 0) return undefined;
    for (const host of this.#cluster.hosts) {
      const { memory } = host.disk;
      const live = host.runtime.containerFacts.filter(({ state }) => state !== 'exited');
      const mounted = live.flatMap(({ request }) => request.mounts.map(({ source }) => source));
      const files = memory.paths();
      const stale = files
        .filter((path) => path.startsWith(paths.execRoot) && !mounted.includes(path))
        .flatMap((path) => valuesIn(memory.contentOf(path)).map((value) => `${value} in ${path}`));
      if (stale.length > 0) return `${host.name} keeps ${stale[0]}, which no container uses`;
      const saved = files.includes(savedPath) ? this.#savedOn(host) : [];
      if (saved === undefined) return `${host.name} cannot read its saved secrets`;
      const needed = this.#neededOn(host, Infinity);
      const surplus = saved.find((value) => !needed.includes(value));
      if (surplus !== undefined) return `${host.name} keeps ${surplus}, which no task there needs`;
    }
    return undefined;
  }

  /** What the agent has saved for a start without managers; undefined if its key does not fit. */
  #savedOn(host: SimHost): string[] | undefined {
    const keyPem = host.daemon?.swarm?.node?.material.keyPem ?? '';
    const content = host.disk.memory.contentOf(savedPath);
    const sealed = content.subarray(content.indexOf('\n'.charCodeAt(0)) + 1);
    try {
      return valuesIn(nodeSealing(() => keyPem, host.random).open(sealed));
    } catch {
      return undefined;
    }
  }

  #neededOn(host: SimHost | undefined, sinceMs: number): string[] {
    return [...this.#needs.values()]
      .filter((need) => need.host === host && need.untilMs >= sinceMs)
      .flatMap(({ task }) => referencesOf(task.spec))
      .flatMap(({ id }) => valuesIn(this.#data.get(id) ?? ''));
  }

  #follow({ table, kind, object }: Change, view: ReadTx): void {
    const cluster = this.#cluster;
    if (table === 'node' && object.spec?.desiredRole === NodeRole.MANAGER) {
      this.#managers.add(cluster.hostOf(object.id));
    } else if ((table === 'secret' || table === 'config') && kind === 'create') {
      this.#data.set(object.id, Buffer.from(object.spec?.data ?? []).toString());
    } else if (table === 'task' && referencesOf(object.spec).length > 0) {
      const need = this.#needs.get(object.id) ?? {
        task: object,
        host: undefined,
        untilMs: Infinity,
      };
      this.#needs.set(object.id, need);
      need.host ??= object.nodeId === '' ? undefined : cluster.hostOf(object.nodeId);
      const hasEnded = kind === 'remove' || (object.status?.state ?? 0) > TaskState.RUNNING;
      if (hasEnded) need.untilMs = Math.min(need.untilMs, cluster.nowMs);
      this.refuseIn(`task ${object.id}`, object.status?.err);
    }
    if (table !== 'service' && table !== 'secret' && table !== 'config') return;
    for (const service of view.service.all()) {
      const gone = referencesOf(service.spec?.task).find((each) => !view[each.kind].get(each.id));
      if (gone === undefined) continue;
      const facts = `${nameOf(service)} uses the ${gone.kind} ${gone.id}, which does not exist`;
      cluster.fail('a secret or config in use is not removed', facts);
    }
  }

  #onMessage({ to, path, bytes }: SentMessage): void {
    const values = valuesIn(bytes);
    if (values.length === 0) return;
    const cluster = this.#cluster;
    const host = cluster.hosts.find(({ address }) => address === to);
    const isAssignment = path === DispatcherService.methods.assignments.path;
    if (!isAssignment && (this.#managers.has(host) || host?.daemon?.manager !== undefined)) return;
    // A leader that was cut off or paused may still act on an old state.
    const sinceMs = Math.min(
      cluster.nowMs,
      ...cluster.faultsSince(cluster.nowMs - lateMsMax).map(({ fromMs }) => fromMs),
    );
    const needed = isAssignment ? this.#neededOn(host, sinceMs - lateMsMax) : [];
    const surplus = values.find((value) => !needed.includes(value));
    cluster.count('secrets and configs sent to nodes');
    if (surplus === undefined) return;
    cluster.fail(
      'a secret is only where a task needs it',
      `${path} takes ${surplus} to ${host?.name}`,
    );
  }

  #checkFiles(host: SimHost, request: ContainerRequest): void {
    const task = this.#needs.get(taskIdOf(request))?.task;
    if (task === undefined) return;
    const { memory } = host.disk;
    const references = referencesOf(task.spec);
    const key = this.#data.get(references.find(({ file }) => file?.name === 'key')?.id ?? '');
    const expansion = ` for ${task.serviceAnnotations?.name} with ${key}`;
    const wanted = references.map(({ kind, id, file }) => {
      const target = `${kind === 'secret' ? '/run/secrets' : ''}/${file?.name}`;
      return `${target} ${file?.mode.toString(8)} ${this.#data.get(id)?.replace(template, expansion)}`;
    });
    const found = request.mounts.flatMap(({ source, target }) => {
      const content = memory.has(source) ? Buffer.from(memory.contentOf(source)) : '';
      if (valuesIn(content).length === 0) return [];
      return [`${target} ${memory.permissionsOf(source).toString(8)} ${content}`];
    });
    this.#cluster.count('containers started with secrets');
    if (found.sort().join() === wanted.sort().join()) return;
    const facts = `${request.name} on ${host.name} has [${found}], not [${wanted}]`;
    this.#cluster.fail('a container has the secrets and configs of its spec', facts);
  }
}
