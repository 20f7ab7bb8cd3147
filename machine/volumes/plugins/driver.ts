/** Speaks Docker's volume plugin protocol with one plugin. Each call has a deadline. */
import { posix } from 'node:path';
import type { Clock } from '#lib/clock';
import { orError, ShoalError } from '#lib/errors';
import { type Fields, isObject } from '#lib/objects';
import { type JsonLimits, parseNestedJson } from '#lib/text/nested-json';
import { printable } from '#lib/text/printable';
import { fieldOf } from './discovery.ts';
import type { PluginAddress, PluginHost, PluginReply } from './host.ts';

/** For calls that a healthy plugin answers from memory, and for those that a listing waits for. */
export const quickMs = 5_000;
/** Docker's limit for calls that may ask a server. */
const callMs = 60_000;
/** Docker's limit for creating and mounting, which may attach and format a disk. */
const slowMs = 120_000;
/** Enough for a list of 20,000 volumes. */
const replyLimits: JsonLimits = { valuesMax: 500_000, entriesMax: 50_000 };
const reasonLengthMax = 500;
const pathLengthMax = 4_096;
/** Shorter values would hide parts of ordinary words. */
const secretLengthMin = 4;

type Texts = Readonly<Record<string, string>>;
export type VolumeScope = 'local' | 'global';

/** The plugin has answered with an error. */
export class RefusedError extends ShoalError {}
/** The plugin has not seen the call. */
export class UnsentError extends ShoalError {}

/** The plugin has got the call but has not answered. It may still carry it out. */
export class UnansweredError extends ShoalError {}

/** A volume as its plugin describes it. */
export interface DriverVolume {
  readonly name: string;
  /** As the daemon sees it; empty if the plugin names none. */
  readonly mountpoint: string;
  readonly createdAt: string;
  readonly status?: Fields;
}

/** What calls about a volume need. The options are only sent at its creation. */
export interface VolumeSubject {
  readonly name: string;
  readonly options: Texts;
}

export interface DriverEndpoint {
  readonly name: string;
  readonly address: PluginAddress;
  /** Where all its volumes must be; absent if they may be anywhere. */
  readonly directory?: string;
  hostPath(path: string): string;
}

export interface DriverDeps {
  readonly clock: Clock;
  readonly host: Pick<PluginHost, 'send'>;
  /** Called when a call has got no answer. */
  onSilence(): void;
}

export class VolumeDriver {
  /** `global` if all nodes see the same volumes. Known after the first `greet`. */
  scope: VolumeScope = 'local';
  readonly #endpoint: DriverEndpoint;
  readonly #deps: DriverDeps;

  constructor(endpoint: DriverEndpoint, deps: DriverDeps) {
    this.#endpoint = endpoint;
    this.#deps = deps;
  }

  get name(): string {
    return this.#endpoint.name;
  }

  get directory(): string | undefined {
    return this.#endpoint.directory;
  }

  /** The handshake. Returns whether the plugin is a volume driver. */
  async activate(): Promise<boolean> {
    const kinds = fieldOf(await this.#call('Plugin.Activate', {}, quickMs), 'Implements');
    return Array.isArray(kinds) && kinds.includes('VolumeDriver');
  }

  /** Reads the scope, and throws if the plugin does not answer. Plugins need not have this call. */
  async greet(): Promise<void> {
    try {
      const reply = await this.#call('VolumeDriver.Capabilities', {}, quickMs);
      const scope = textOf(fieldOf(reply, 'Capabilities'), 'Scope').toLowerCase();
      this.scope = scope === 'global' ? 'global' : 'local';
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
    }
  }

  async create(volume: VolumeSubject): Promise<void> {
    await this.#about(volume, 'Create', { Opts: volume.options }, slowMs);
  }

  /** Throws `RefusedError` if there is no such volume: the protocol has no other way to say so. */
  async get(volume: VolumeSubject, limitMs = callMs): Promise<DriverVolume> {
    const found = fieldOf(await this.#about(volume, 'Get', {}, limitMs), 'Volume');
    if (!isObject(found)) throw this.#refusal(`get volume ${volume.name}`, 'no such volume');
    return { ...this.#volumeOf(found), name: volume.name };
  }

  async list(): Promise<readonly DriverVolume[]> {
    const all = fieldOf(await this.#call('VolumeDriver.List', {}, quickMs), 'Volumes') ?? [];
    if (!Array.isArray(all)) throw this.#refusal('list its volumes', 'its answer has no list');
    return all.filter(isObject).map((fields) => this.#volumeOf(fields));
  }

  /** Where the volume is or would be mounted; empty if the plugin does not say. */
  async path(volume: VolumeSubject): Promise<string> {
    return this.#shownPath(await this.#about(volume, 'Path', {}, quickMs));
  }

  /** Returns the path as the daemon sees it. Unless it throws `RefusedError`, it may be mounted. */
  async mount(volume: VolumeSubject, id: string): Promise<string> {
    const path = textOf(await this.#about(volume, 'Mount', { ID: id }, slowMs), 'Mountpoint');
    if (isUsablePath(path)) return this.#endpoint.hostPath(posix.resolve(path));
    throw new ShoalError(
      'failed_precondition',
      `volume plugin ${this.name} has mounted volume ${volume.name} at ` +
        `"${printable(path, reasonLengthMax)}", which is no absolute path below /`,
    );
  }

  async unmount(volume: VolumeSubject, id: string): Promise<void> {
    await this.#about(volume, 'Unmount', { ID: id }, callMs);
  }

  async remove(volume: VolumeSubject): Promise<void> {
    await this.#about(volume, 'Remove', {}, callMs);
  }

  #volumeOf(fields: Fields): DriverVolume {
    const status = fieldOf(fields, 'Status');
    const createdMs = Date.parse(textOf(fields, 'CreatedAt'));
    return {
      name: textOf(fields, 'Name'),
      mountpoint: this.#shownPath(fields),
      createdAt: createdMs > 0 ? new Date(createdMs).toISOString() : '',
      ...(isObject(status) && Object.keys(status).length > 0 && { status }),
    };
  }

  #shownPath(fields: Fields): string {
    const path = textOf(fields, 'Mountpoint');
    if (!isUsablePath(path)) return '';
    const shown = orError(() => this.#endpoint.hostPath(posix.resolve(path)));
    return shown instanceof ShoalError ? '' : shown;
  }

  #about(volume: VolumeSubject, verb: string, more: Fields, limitMs: number): Promise<Fields> {
    return this.#call(`VolumeDriver.${verb}`, { Name: volume.name, ...more }, limitMs, volume);
  }

  async #call(
    method: string,
    request: Fields,
    limitMs: number,
    volume?: VolumeSubject,
  ): Promise<Fields> {
    const verb = method.slice(method.indexOf('.') + 1);
    const what = volume ? `${verb.toLowerCase()} volume ${volume.name}` : `answer ${verb}`;
    const reply = await this.#send(method, JSON.stringify(request), limitMs);
    if ('failure' in reply) {
      this.#deps.onSilence();
      const Failure = reply.isUnsent ? UnsentError : UnansweredError;
      const message = `volume plugin ${this.name} did not ${what}: ${reply.failure}`;
      throw new Failure('unavailable', message);
    }
    const fields = parseReply(reply.body);
    const isOk = reply.status === 200;
    const reason = textOf(fields, 'Err') || (isOk ? '' : reply.body.trim() || `${reply.status}`);
    if (reason !== '') throw this.#refusal(what, withoutSecrets(reason, volume?.options ?? {}));
    if (fields !== undefined) return fields;
    const message = `volume plugin ${this.name} did not ${what}: its answer is no JSON object`;
    throw new ShoalError('failed_precondition', message);
  }

  async #send(method: string, body: string, limitMs: number): Promise<PluginReply> {
    const { clock, host } = this.#deps;
    const late = new AbortController();
    const timer = clock.schedule(limitMs, () => late.abort());
    const reply = await host.send(this.#endpoint.address, method, body, late.signal);
    timer.cancel();
    if (!('failure' in reply) || !late.signal.aborted) return reply;
    return { ...reply, failure: `no answer within ${limitMs / 1000} s` };
  }

  #refusal(what: string, reason: string): RefusedError {
    const text = printable(reason.trim(), reasonLengthMax);
    const message = `volume plugin ${this.name} cannot ${what}: ${text}`;
    return new RefusedError('failed_precondition', message);
  }
}

/** Some plugins answer a call without a result with nothing, or with `null`. */
function parseReply(body: string): Fields | undefined {
  if (body.trim() === '') return {};
  try {
    const value = parseNestedJson(body, replyLimits) ?? {};
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function textOf(fields: unknown, key: string): string {
  const value = isObject(fields) ? fieldOf(fields, key) : undefined;
  return typeof value === 'string' ? value : '';
}

function isUsablePath(path: string): boolean {
  const isPlain = path.length <= pathLengthMax && !/[\0\n]/.test(path);
  return isPlain && path.startsWith('/') && posix.resolve(path) !== '/';
}

/** Plugins quote options in their errors, which every viewer of a task can read. */
function withoutSecrets(text: string, options: Texts): string {
  const isSecret = (key: string): boolean => /pass|secret|key|token|credential/i.test(key);
  const secrets = Object.entries(options).flatMap(([key, value]) => {
    const inner = [...value.matchAll(/([\w-]{1,64})=['"]?([^,'"\s]+)/g)];
    const inUrls = [...value.matchAll(/\/\/[^/:@\s]*:([^/\s]+)@/g)];
    return [
      ...inUrls.map(([, password = '']) => password),
      ...(isSecret(key) ? [value] : []),
      ...inner.flatMap(([, name = '', part = '']) => (isSecret(name) ? part : [])),
    ];
  });
  return secrets
    .filter((secret) => secret.length >= secretLengthMin)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text);
}
