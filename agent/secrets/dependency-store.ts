/**
 * Secrets and configs that managers sent for this node's tasks. They are held in memory, and on
 * disk only encrypted.
 */

import { posix } from 'node:path';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Mask } from '#lib/text/mask';
import type { SecretFile } from '#machine/containers/secret-files';
import { msOfTimestamp } from '#model/base/time';
import { templateDriver } from '#model/checks/data';
import { archivesOf, carriedOf, piecesOf } from '#model/files/carried';
import { hasVariables } from '#model/secrets/decrypted';
import { secretEntries } from '#model/secrets/entries';
import { secretVariablesOf } from '#model/secrets/env';
import { maskOf } from '#model/secrets/mask';
import { type DataSources, expandData, type TemplateContext } from '#model/templates/expand';
import type {
  Assignment,
  AssignmentsMessage,
  Config,
  ContainerSpec,
  Driver,
  FileTarget,
  Secret,
  Task,
} from '#proto/gen/swarm';
import {
  createAssignment,
  createAssignmentChange,
  createAssignmentsMessage,
} from '#proto/gen/swarm';
import { AwaitedError } from '../task/temporary.ts';
import type { SavedDependencies } from './saved-dependencies.ts';

export const secretsDirectory = '/run/secrets';
/** The next number means "unchanged" in chown(2). */
const ownerMax = 2 ** 32 - 2;

/** The part that the specs of secrets and configs have in common. */
interface DataSpec {
  readonly data: Uint8Array;
  readonly templating: Driver | undefined;
}

export class DependencyStore {
  readonly #saved: SavedDependencies | undefined;
  readonly #secrets = new Map<string, Secret>();
  readonly #configs = new Map<string, Config>();
  /** Each health check needs one. */
  #masks = new WeakMap<Task, Mask>();
  #isChanged = false;
  #saving: Promise<void> = Promise.resolve();

  /** Without `saved`, everything is in memory only. */
  constructor(saved?: SavedDependencies) {
    this.#saved = saved;
  }

  /** Loads what an earlier run of the agent saved. */
  async load(): Promise<void> {
    const found = await this.#saved?.read();
    for (const { assignment } of found?.changes ?? []) {
      if (assignment?.secret !== undefined) this.putSecret(assignment.secret);
      if (assignment?.config !== undefined) this.putConfig(assignment.config);
    }
    // The next `save` replaces an unreadable file.
    this.#isChanged = found === undefined;
  }

  /** Resolves when all changes are on disk, or writing them has failed and was logged. */
  save(): Promise<void> {
    this.#saving = this.#saving.then(async () => {
      if (!this.#isChanged || this.#saved === undefined) return;
      this.#isChanged = false;
      const isWritten = await this.#saved.write(this.#content());
      if (!isWritten) this.#isChanged = true;
    });
    return this.#saving;
  }

  /** Whether there are changes that `save` has not written. */
  get isOutdated(): boolean {
    return this.#isChanged && this.#saved !== undefined;
  }

  /** Call when the node has a new key: what is on disk is encrypted with the old one. */
  saveAgain(): Promise<void> {
    this.#isChanged = true;
    return this.save();
  }

  putSecret(secret: Secret): void {
    this.#secrets.set(secret.id, secret);
    this.#masks = new WeakMap();
    this.#isChanged = true;
  }

  putConfig(config: Config): void {
    this.#configs.set(config.id, config);
    this.#isChanged = true;
  }

  removeSecret(id: string): void {
    if (this.#secrets.delete(id)) this.#isChanged = true;
  }

  removeConfig(id: string): void {
    if (this.#configs.delete(id)) this.#isChanged = true;
  }

  /** Drops everything that is not listed. */
  retain(secretIds: ReadonlySet<string>, configIds: ReadonlySet<string>): void {
    for (const id of this.#secrets.keys()) if (!secretIds.has(id)) this.removeSecret(id);
    for (const id of this.#configs.keys()) if (!configIds.has(id)) this.removeConfig(id);
  }

  /**
   * Returns the files that a task's container needs. Throws an `AwaitedError` if one has not
   * arrived yet, and `invalid_argument` for a template that cannot be expanded.
   */
  filesOf(spec: ContainerSpec, taskId: string, context: TemplateContext): SecretFile[] {
    const sources = this.#sourcesOf(spec, taskId);
    const pieces = archivesOf(carriedOf(spec.labels)).flatMap((name) => piecesOf(spec, name));
    const secrets = spec.secrets.flatMap((reference) => {
      const { secretId, secretName, file } = reference;
      if (file === undefined || pieces.includes(reference)) return [];
      const found = this.#secretOf(secretId, secretName, taskId);
      const data = expanded(`secret ${secretName}`, found, context, sources);
      return [containerFile(secretsDirectory, file, data)];
    });
    // A config without a file is a credential spec, which only Windows uses. Docker ignores it, too.
    const configs = spec.configs.flatMap(({ configId, configName, file }) => {
      if (file === undefined) return [];
      const found = this.#configOf(configId, configName);
      const data = expanded(`config ${configName}`, found, context, sources);
      return [containerFile('/', file, data)];
    });
    return [...secrets, ...configs];
  }

  /** For what the task prints. A node does not know the other services of the stack. */
  maskOf(task: Task): Mask {
    return this.#masks.getOrInsertComputed(task, ({ id, spec, serviceAnnotations }) => {
      const specs = spec?.container ? [spec.container] : [];
      return maskOf(specs, [serviceAnnotations?.name ?? ''], (secret) => this.#find(secret, id));
    });
  }

  /** Joins the pieces of an archive of carried files. Throws like `filesOf`. */
  archiveOf(spec: ContainerSpec, taskId: string, name: string): Uint8Array {
    const pieces = piecesOf(spec, name).flatMap(
      ({ secretId, secretName }) => this.#secretOf(secretId, secretName, taskId)?.data ?? [],
    );
    return Buffer.concat(pieces);
  }

  /** When the archive got its present files. An edit replaces the secrets that it changes. */
  archiveTimeOf(spec: ContainerSpec, taskId: string, name: string): Date | undefined {
    const times = piecesOf(spec, name)
      .flatMap(({ secretId }) => this.#find(secretId, taskId)?.meta?.createdAt ?? [])
      .map(msOfTimestamp);
    return times.length === 0 ? undefined : new Date(Math.max(...times));
  }

  /**
   * A template reads the data that its own task references, by target. As in Swarm, it gets other
   * templates and variables as they were written, not expanded.
   */
  #sourcesOf(spec: ContainerSpec, taskId: string): DataSources {
    const { secrets, configs, env } = spec;
    return {
      secret: (target) => {
        const found = secrets.find(({ file }) => file?.name === target);
        return found && this.#secretOf(found.secretId, found.secretName, taskId)?.data;
      },
      config: (target) => {
        const found = configs.find(({ file }) => file?.name === target);
        return found && this.#configOf(found.configId, found.configName)?.data;
      },
      env: (name) => {
        const isWanted = (entry: string): boolean => entry.startsWith(`${name}=`);
        const found = env.find(isWanted) ?? this.#decryptedOf(spec, taskId).find(isWanted);
        return found?.slice(name.length + 1) ?? '';
      },
    };
  }

  /** The variables that a deployment has moved from the spec into secrets. */
  #decryptedOf(spec: ContainerSpec, taskId: string): string[] {
    return secretVariablesOf(spec).flatMap(({ name, target }) => {
      const { secretId = '', secretName: secret = '' } =
        spec.secrets.find(({ file }) => file?.name === target) ?? {};
      const found = this.#find(secretId, taskId)?.spec;
      if (found === undefined || !hasVariables(found.annotations?.labels)) return [];
      return secretEntries({ name, secret }, found.data, []).entries;
    });
  }

  /** A driver's secret that tasks must not share has a separate id for each task. */
  #find(id: string, taskId: string): Secret | undefined {
    return this.#secrets.get(id) ?? this.#secrets.get(`${id}.${taskId}`);
  }

  #secretOf(id: string, name: string, taskId: string): DataSpec | undefined {
    const secret = this.#find(id, taskId);
    if (secret === undefined) throw notArrived('secret', name);
    return secret.spec;
  }

  #configOf(id: string, name: string): DataSpec | undefined {
    const config = this.#configs.get(id);
    if (config === undefined) throw notArrived('config', name);
    return config.spec;
  }

  #content(): AssignmentsMessage {
    const assignments: Assignment[] = [
      ...[...this.#secrets.values()].map((secret) => createAssignment({ secret })),
      ...[...this.#configs.values()].map((config) => createAssignment({ config })),
    ];
    const changes = assignments.map((assignment) => createAssignmentChange({ assignment }));
    return createAssignmentsMessage({ changes });
  }
}

function notArrived(kind: string, name: string): AwaitedError {
  return new AwaitedError(
    'unavailable',
    `${kind} ${name} has not arrived at this node yet: a manager has to send it`,
  );
}

/** Errors say which secret or config it is, and never quote it. */
function expanded(
  what: string,
  spec: DataSpec | undefined,
  context: TemplateContext,
  sources: DataSources,
): Uint8Array {
  const { data = new Uint8Array(), templating } = spec ?? {};
  if (templating === undefined || templating.name === '') return data;
  if (templating.name !== templateDriver) {
    const reason = `unrecognized template type: only "${templateDriver}" exists`;
    throw new ShoalError('invalid_argument', `${what}: ${reason}`);
  }
  try {
    return expandData(data, context, sources);
  } catch (error) {
    if (!isShoalError(error, 'invalid_argument')) throw error;
    throw new ShoalError('invalid_argument', `${what}: ${error.message}`);
  }
}

function containerFile(directory: string, file: FileTarget, data: Uint8Array): SecretFile {
  return {
    target: posix.resolve(directory, file.name),
    data,
    uid: ownerId(file.uid, file.name),
    gid: ownerId(file.gid, file.name),
    mode: file.mode & 0o777,
  };
}

function ownerId(text: string, name: string): number {
  if (text === '') return 0;
  if (/^\d{1,10}$/.test(text) && Number(text) <= ownerMax) return Number(text);
  throw new ShoalError(
    'invalid_argument',
    `file ${name}: owner ${JSON.stringify(text)} is not a number from 0 to ${ownerMax}`,
  );
}
