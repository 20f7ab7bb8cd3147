/** Connects to the Docker Engine beside Shoal. */
import type { IncomingMessage } from 'node:http';
import { type Clock, systemClock, within } from '#lib/clock';
import { hasCode, ShoalError } from '#lib/errors';
import type { CallOptions } from '#services/shared/client/api';
import { Client, type Talk } from '#services/shared/client/client';

/** That of Engine 20.10. */
const apiMinorMin = 41;
/** An Engine answers `/version` at once, but systemd may have to start it first. */
const answerMs = 30_000;

interface VersionJson {
  readonly Version?: string;
  readonly ApiVersion?: string;
  readonly Platform?: { readonly Name?: string };
}

/** `Client` takes every daemon for a shoald. */
function engineError(host: string, error: unknown): unknown {
  const cause = error instanceof Error ? error.cause : undefined;
  const isAbsent = hasCode(cause, 'ENOENT', 'ECONNREFUSED');
  if (!isAbsent && !hasCode(cause, 'EACCES')) return error;
  const why = isAbsent ? 'is it running?' : 'permission denied (are you root?)';
  const message = `cannot connect to the Docker Engine at ${host}: ${why}`;
  return new ShoalError(isAbsent ? 'unavailable' : 'permission_denied', message, { cause });
}

/** Puts the Engine's version of the API before each path. */
class EngineClient extends Client {
  prefix = '';

  override async open(
    method: string,
    path: string,
    options?: CallOptions,
  ): Promise<IncomingMessage> {
    try {
      return await super.open(method, this.prefix + path, options);
    } catch (error) {
      throw engineError(this.host, error);
    }
  }

  override talk(path: string, options?: CallOptions): Promise<Talk> {
    return super.talk(this.prefix + path, options);
  }
}

/** Returns the result of `calls`. If the Engine hangs, closes the connections to it and throws. */
export async function answerOf<T>(
  engine: Client,
  calls: Promise<T>,
  clock: Clock = systemClock,
): Promise<T> {
  const answer = await within(
    clock,
    answerMs,
    calls.then((value) => ({ value })),
  );
  if (answer !== undefined) return answer.value;
  engine.close();
  const what = `the Docker Engine at ${engine.host} did not answer within ${answerMs / 1000} s`;
  throw new ShoalError('deadline_exceeded', `${what}: look at its log`);
}

/**
 * Returns a client that uses the Engine's newest version of the API. Throws `unavailable` if nothing
 * listens at `host`, and `failed_precondition` if a shoald or an Engine older than 20.10 does.
 */
export async function connectEngine(host: string, clock: Clock = systemClock): Promise<Client> {
  const engine = new EngineClient(host);
  const answer = await answerOf(engine, engine.get<VersionJson | undefined>('/version'), clock);
  const { Version, ApiVersion = '', Platform } = answer ?? {};
  const refuse = (why: string): ShoalError => {
    engine.close();
    return new ShoalError('failed_precondition', `${host} ${why}`);
  };
  const remedy = "give Docker's socket with --docker-host";
  if (Platform?.Name === 'Shoal') throw refuse(`is Shoal, not a Docker Engine: ${remedy}`);
  const minor = /^1\.(\d+)$/.exec(ApiVersion)?.[1];
  if (minor === undefined) throw refuse(`does not answer like a Docker Engine: ${remedy}`);
  if (Number(minor) < apiMinorMin) {
    throw refuse(`is Docker Engine ${Version}: upgrade it to 20.10 or newer before a takeover`);
  }
  engine.prefix = `/v${ApiVersion}`;
  return engine;
}
