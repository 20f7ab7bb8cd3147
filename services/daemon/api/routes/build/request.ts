/** Reads the parameters, headers and body of `POST /build`. */

import { invalid, ShoalError } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { isObject, tryParseJson } from '#lib/objects';
import { fixedClient } from '#machine/builds/fixed-client';
import type { BuildRequest, StepLimits } from '#machine/builds/types';
import type { NetworkSettings } from '#machine/containers/standalone/types';
import { credentialsOf, type RegistryAuth } from '#machine/images/registry-client/credentials';
import { type Platform, parsePlatform } from '#machine/images/registry-client/platform';
import { isWasm } from '#model/base/platform';
import type { Codec } from '../../convert/codec.ts';
import { fullImageName } from '../../convert/image.ts';
import { Reader } from '../../convert/reader.ts';
import { networkSettingsOf } from '../../convert/run/network-settings.ts';
import { ulimit } from '../../convert/spec/container-spec.ts';
import { bytes, list, optional, text, textMap } from '../../convert/values.ts';
import type { ApiRequest } from '../../http/request.ts';
import { jsonBodyBytesMax } from '../../limits.ts';
import { type Asking, agentsOf, namedContextOf } from './callbacks.ts';

/** The error does not quote the text, which may be secret. */
function parseJson(json: string, what: string): unknown {
  const value = tryParseJson(json || 'null');
  if (value !== undefined) return value;
  throw invalid(`invalid ${what}: want JSON`);
}

/** Leaves out keys whose value is null: `--build-arg NAME` without such a variable. */
function mapOf(json: string, what: string): ReadonlyMap<string, string> {
  const value = parseJson(json, what) ?? {};
  if (!isObject(value)) throw invalid(`invalid ${what}: want a JSON object`);
  const given = Object.fromEntries(Object.entries(value).filter(([, each]) => each !== null));
  const entries = Object.entries(textMap.decode(given, what));
  if (entries.some(([key, each]) => key === '' || `${key}${each}`.includes('\0'))) {
    throw invalid(`invalid ${what}: empty names and zero bytes are not allowed`);
  }
  return new Map(entries);
}

function listOf<T>(request: ApiRequest, name: string, item: Codec<T>): readonly T[] {
  return list(item).decode(parseJson(request.text(name), name) ?? [], name);
}

function credentialsByDomain(request: ApiRequest): ReadonlyMap<string, RegistryAuth> {
  const json = Buffer.from(request.header('x-registry-config'), 'base64url').toString();
  const logins = parseJson(json, 'X-Registry-Config header');
  const result = new Map<string, RegistryAuth>();
  for (const [server, login] of Object.entries(isObject(logins) ? logins : {})) {
    const [host = ''] = server.replace(/^https?:\/\//, '').split('/');
    const auth = isObject(login) ? credentialsOf(login) : undefined;
    // Docker Desktop keeps tokens for other purposes below the address of Docker Hub.
    if (auth === undefined || /\/(access|refresh)-token$/.test(server)) continue;
    result.set(host === 'index.docker.io' ? 'docker.io' : host, auth);
  }
  return result;
}

function limitsOf(request: ApiRequest): StepLimits {
  const number = (name: string, lowest = 0): number => {
    const value = request.integer(name) ?? 0;
    if (value < lowest) throw invalid(`invalid ${name} ${value}: want at least ${lowest}`);
    return value;
  };
  return {
    memoryBytes: number('memory'),
    memorySwapBytes: number('memswap', -1),
    cpuShares: number('cpushares'),
    cpuPeriodUs: number('cpuperiod'),
    cpuQuotaUs: number('cpuquota', -1),
    cpusetCpus: request.text('cpusetcpus'),
    cpusetMems: request.text('cpusetmems'),
    shmBytes: number('shmsize'),
    ulimits: listOf(request, 'ulimits', ulimit),
  };
}

export function platformOf(name: string): Platform | undefined {
  if (name === '' || name === 'linux') return undefined;
  const platform = parsePlatform(name);
  const isKnown = /^(386|amd64|arm|loong64|mips|ppc64|riscv64|s390x)/.test(platform.architecture);
  if ((platform.os === 'linux' && isKnown) || isWasm(platform)) return platform;
  throw invalid(
    `invalid platform "${name}": want one of Linux, such as linux/arm64, or wasip1/wasm`,
  );
}

/** `hosts` are `NAME:ADDRESS`. */
export function networkOf(mode: string, hosts: readonly string[]): NetworkSettings {
  const host = { NetworkMode: mode, ExtraHosts: hosts };
  return networkSettingsOf(new Reader({}, ''), new Reader(host, ''), []);
}

export function tagOf(name: string): string {
  if (name.includes('@')) throw invalid(`invalid tag "${name}": it must not have a digest`);
  return fullImageName(name, '');
}

function refuseUnsupported(request: ApiRequest): void {
  const outputs = parseJson(request.text('outputs'), 'outputs');
  const hasOutputs = Array.isArray(outputs) && outputs.length > 0;
  if (hasOutputs || ['client-session', 'upload-request'].includes(request.text('remote'))) {
    const message =
      'POST /build takes only a context in the request, and no outputs: install the buildx ' +
      'plugin, set DOCKER_BUILDKIT=0, or use "shoal build"';
    throw new ShoalError('unimplemented', message);
  }
  if (!['', 'default'].includes(request.text('isolation')) || request.text('securityopt') !== '') {
    throw invalid('builds on Linux have no --isolation and no --security-opt: leave them out');
  }
  if (request.text('networkmode').startsWith('container:')) {
    const message = "a build cannot share a container's network: name a network of that container";
    throw new ShoalError('unimplemented', message);
  }
}

interface Body {
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  readonly preamble: Reader;
  readonly archive: AsyncIterable<Uint8Array>;
}

/**
 * Docker's API has no field for secrets. `shoal build` sends a JSON object before the archive, and
 * its length in the parameter `preamble`: `Secrets` in base64 by id, and the text of `Dockerfile`.
 * `Contexts`, `Agents` and `UncachedStages` are for `--build-context`, `--ssh` and `--no-cache-filter`.
 */
async function splitBody(upload: AsyncIterable<Uint8Array>, length: number): Promise<Body> {
  if (length < 0 || length > jsonBodyBytesMax) {
    throw invalid(`the secrets of a build may have ${jsonBodyBytesMax} bytes in base64`);
  }
  const chunks: Uint8Array[] = [];
  let received = 0;
  for await (const chunk of length === 0 ? [] : upload) {
    chunks.push(chunk);
    received += chunk.length;
    if (received >= length) break;
  }
  const start = Buffer.concat(chunks);
  const secrets = new Map<string, Uint8Array>();
  const preamble = new Reader(parseJson(start.toString('utf8', 0, length), 'preamble') ?? {}, '');
  for (const [id, value] of Object.entries(preamble.get('Secrets', textMap, {}))) {
    if (/[,=\s]/.test(id)) throw invalid(`invalid secret id "${id}": no commas, spaces or "="`);
    secrets.set(id, bytes.decode(value, `secret ${id}`));
  }
  async function* archive(): AsyncGenerator<Uint8Array> {
    if (start.length > length) yield start.subarray(length);
    for await (const chunk of upload) {
      countSpentBuffer(chunk);
      yield chunk;
    }
  }
  return { secrets, preamble, archive: archive() };
}

/** A new iteration of `upload` must go on where the last one stopped, as with `withUpload`. */
export async function buildRequestOf(
  request: ApiRequest,
  upload: AsyncIterable<Uint8Array>,
  asking: Asking,
): Promise<BuildRequest> {
  refuseUnsupported(request);
  const logins = credentialsByDomain(request);
  const settings = {
    tags: [...new Set(request.texts('t').filter(Boolean).map(tagOf))],
    isForDeployment: request.flag('deployment'),
    target: request.text('target'),
    args: mapOf(request.text('buildargs'), 'buildargs'),
    labels: mapOf(request.text('labels'), 'labels'),
    platform: platformOf(request.text('platform')),
    pulls: request.flag('pull'),
    usesCache: !request.flag('nocache'),
    cacheFrom: listOf(request, 'cachefrom', text),
    squashes: request.flag('squash'),
    network: networkOf(request.text('networkmode'), request.texts('extrahosts')),
    limits: limitsOf(request),
    cgroupParent: request.text('cgroupparent'),
  };
  const body = await splitBody(upload, request.integer('preamble') ?? 0);
  const url = request.text('remote');
  const { preamble } = body;
  const instructions = preamble.get('Dockerfile', optional(text), undefined);
  const contexts = Object.entries(preamble.get('Contexts', textMap, {}));
  return {
    ...settings,
    context: url === '' ? { kind: 'archive', archive: body.archive } : { kind: 'remote', url },
    dockerfile: {
      name: request.text('dockerfile'),
      from: instructions === undefined ? undefined : { kind: 'text', text: instructions },
    },
    namedContexts: new Map(
      contexts.map(([name, each]) => [name, namedContextOf(name, each, asking)]),
    ),
    uncachedStages: preamble.texts('UncachedStages'),
    client: {
      ...fixedClient(body.secrets, logins),
      agent: agentsOf(preamble.texts('Agents'), asking),
    },
  };
}
