/** The dependencies that all routes receive with each request, and how a route is declared. */

import type { Duplex } from 'node:stream';
import type { Clock } from '#lib/clock';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { CallOptions } from '#lib/rpc/types';
import type { BuildKit } from '#machine/builds/buildkit/buildkit';
import type { Callbacks } from '#machine/builds/callbacks';
import type { Caller } from '#model/access/callers';
import type { Task } from '#proto/gen/swarm';
import type { Reachability } from '../access/tls/options.ts';
import type { Backend } from '../backend.ts';
import type { EventHub } from '../events/hub.ts';
import { json } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import type { BoundMatch, Handler, Route, RouteTraits, Verb } from '../http/router.ts';
import type { OpenDryRuns } from './dry-run/open-runs.ts';
import type { PinWarnings } from './node/pin-warnings.ts';

export interface Upload {
  readonly chunks: AsyncIterable<Uint8Array>;
  done(): void;
}

export interface BuildCallbacks {
  readonly contexts: Callbacks<Upload>;
  readonly agents: Callbacks<Duplex>;
}

export interface RouteDeps {
  readonly backend: Backend;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly events: EventHub;
  readonly pinWarnings: PinWarnings;
  readonly dryRuns: OpenDryRuns;
  /** One for all sockets and users. It is loaded at the first call. */
  readonly buildKit: () => Promise<BuildKit>;
  /** What running builds have asked `shoal build` for. */
  readonly callbacks: BuildCallbacks;
  /** For a further request of the same caller, whose rights are checked again. */
  readonly findRoute: (method: string, path: string) => BoundMatch;
  /** Aborts when the server stops. For work that outlasts its request. */
  readonly stopping: AbortSignal;
  /** Who uses these routes over the network. Undefined on the unix sockets. */
  readonly user?: Caller;
  /** For viewers and operators: the backend without their limits, and how to limit another one. */
  readonly confinement?: {
    readonly whole: Backend;
    readonly confine: (backend: Backend) => Backend;
    /** Throws `permission_denied` unless the user may run commands in the task. */
    readonly requireEntry: (task: Task, options: CallOptions) => Promise<void>;
  };
  /** Returns undefined if the daemon does not listen on the network. */
  readonly reachability?: () => Reachability | undefined;
}

export type Routes = readonly Route<RouteDeps>[];

export function route(
  verb: Verb,
  pattern: string,
  handle: Handler<RouteDeps>,
  traits: RouteTraits,
): Route<RouteDeps> {
  return { verb, pattern, handle, ...traits };
}

/** A handler that answers with the result of `read`. */
export function asJson(
  read: (deps: RouteDeps, request: ApiRequest) => Promise<object>,
): Handler<RouteDeps> {
  return async (deps, request) => json(await read(deps, request));
}
