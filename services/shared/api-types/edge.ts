/** Routes and releases in the API. Docker's API has neither. */
import type { releaseWithTokenJson } from '#services/daemon/api/convert/release';
import type { routesJson } from '#services/daemon/api/convert/routes';
import type { Item } from './derive.ts';

/** The answer to `GET /shoal/v1/routes`. */
export type RoutesJson = ReturnType<typeof routesJson>;
export type RouteJson = Item<RoutesJson['Routes']>;
export type RouteTrafficJson = Item<RouteJson['Traffic']>;
export type EdgeNodeJson = Item<RoutesJson['Nodes']>;

/** The answer to `GET /shoal/v1/routes/ca`. */
export interface RouteAuthorityJson {
  /** PEM. */
  readonly Certificate: string;
}

/** The answer to `POST /shoal/v1/routes/move`. */
export interface RouteMoveJson {
  readonly ServiceName: string;
  readonly Port: number;
  /** `From` is the name of the service that had the route. */
  readonly Moved: readonly { readonly Route: string; readonly From: string }[];
  /** The names of the labels that the service has got with its first route. */
  readonly CopiedLabels: readonly string[];
  readonly Warnings: readonly string[];
}

/** A service's `ReleaseStatus`, and the answer to `promote` and `abort`. */
export type ReleaseJson = NonNullable<ReturnType<typeof releaseWithTokenJson>>;
export type ReleaseStepJson = Item<ReleaseJson['Steps']>;
export type ReleaseFiguresJson = NonNullable<NonNullable<ReleaseJson['Verdict']>['Canary']>;

/** A request in the access log. Texts that are unknown are empty. */
export interface RequestJson {
  /** When the request ended, in RFC 3339. */
  readonly Time: string;
  readonly Node: string;
  readonly NodeID: string;
  readonly Client: string;
  readonly User: string;
  readonly Method: string;
  readonly Host: string;
  readonly Path: string;
  readonly Protocol: string;
  readonly Status: number;
  readonly Bytes: number;
  readonly DurationMs: number;
  readonly Service: string;
  readonly ServiceID: string;
  /** The name of the task, or its ID if the managers have forgotten it. */
  readonly Task: string;
  readonly TaskID: string;
}

/** A line of `GET /shoal/v1/routes/logs`. `Stopped` comes last if the daemon stops first. */
export type RouteLogJson = RequestJson | { readonly Warning: string } | { readonly Stopped: true };
