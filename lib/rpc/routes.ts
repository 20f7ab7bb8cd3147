/**
 * The methods that a server offers, and its open calls. It authorizes each call by the caller's
 * certificate and the method's roles before the handler runs, whatever carries the call.
 */

import { assert, must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { type RoleProof, type Rules, refusalOf } from './authorize.ts';
import type { Caller } from './caller.ts';
import {
  type AnyHandler,
  ServerCall,
  type ServerCallDeps,
  type ServerTransport,
} from './server-call.ts';
import type { Method, Service } from './service.ts';
import { statusOf } from './status.ts';
import type { Handlers } from './types.ts';

type AnyMethod = Method<unknown, unknown>;

interface Route {
  readonly method: AnyMethod;
  readonly handler: AnyHandler;
  readonly proof: RoleProof;
}

export class Routes {
  readonly #rules: Rules;
  readonly #deps: ServerCallDeps;
  readonly #routes = new Map<string, Route>();
  readonly #calls = new Set<ServerCall>();
  #isStopping = false;

  constructor(rules: Rules, deps: ServerCallDeps) {
    this.#rules = rules;
    this.#deps = deps;
  }

  get isStopping(): boolean {
    return this.#isStopping;
  }

  /** Adds a service. Methods without a handler answer `unimplemented`. */
  add<S extends Service>(service: S, handlers: Handlers<S>, proof: RoleProof = 'state'): void {
    const byName = handlers as Readonly<Record<string, unknown>>;
    for (const [name, method] of Object.entries(service.methods)) {
      const handler = byName[name] as AnyHandler | undefined;
      const bound = handler?.bind(handlers) ?? unimplemented(method.path);
      assert(!this.#routes.has(method.path), `${method.path} is handled once`);
      this.#routes.set(method.path, { method, handler: bound, proof });
    }
  }

  /** Refuses the call, or runs `prepare` and then the handler. */
  begin(
    path: string,
    call: ServerTransport,
    caller: Caller,
    prepare?: (method: AnyMethod) => void,
  ): void {
    const { method, handler, proof } = must(this.#routes.get(path), `${path} has a route`);
    const policy = { path, roles: method.roles, proof };
    const refusal = this.#isStopping
      ? stopping()
      : refusalOf(caller, policy, this.#rules, this.#deps.clock.now());
    if (refusal !== undefined || caller.kind === 'refused') {
      call.sendStatus(statusOf(refusal ?? stopping()));
      return;
    }
    prepare?.(method);
    const serverCall = new ServerCall(method, call, this.#deps, (end) => this.#calls.delete(end));
    this.#calls.add(serverCall);
    serverCall.start(caller.peer, handler);
  }

  /** Refuses new calls, and ends streams at once and unary calls when `grace` has resolved. */
  async stop(grace: () => Promise<unknown>): Promise<void> {
    this.#isStopping = true;
    for (const call of this.#calls) if (call.isStream) call.end(stopping());
    await grace();
    for (const call of this.#calls) call.end(stopping());
  }
}

function stopping(): ShoalError {
  return new ShoalError('unavailable', 'the server is stopping; try another manager');
}

function unimplemented(path: string): AnyHandler {
  return () => {
    throw new ShoalError('unimplemented', `${path} is not served here`);
  };
}
