/** Routes and releases in the API. Docker's API has neither. */
import type { releaseWithTokenJson } from '../api/convert/release.ts';
import type { routesJson } from '../api/convert/routes.ts';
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

/** A service's `ReleaseStatus`, and the answer to `promote` and `abort`. */
export type ReleaseJson = NonNullable<ReturnType<typeof releaseWithTokenJson>>;
export type ReleaseStepJson = Item<ReleaseJson['Steps']>;
export type ReleaseFiguresJson = NonNullable<NonNullable<ReleaseJson['Verdict']>['Canary']>;
