/** What the page agrees on with `shoal dashboard`, and with the managers' "Sign in". */

export const pagePath = '/dashboard/';
/** The token is in the fragment of a link, which browsers send to no server. */
export const tokenFragment = '#token=';
/** A POST with the token of a link as its bearer token returns `{"Session": …}`. */
export const sessionPath = '/dashboard/session';
/** A page cannot set headers of a WebSocket, so it offers its session as a second subprotocol. */
export const socketProtocol = 'shoal';

/**
 * With "Sign in", a GET lists the providers, and a POST begins a login. A POST to `sessionPath`
 * finishes it, and a DELETE there signs out.
 */
export const loginPath = '/dashboard/login';

export interface ProviderJson {
  readonly ID: string;
  readonly Issuer: string;
  readonly ClientID: string;
}

export interface BegunLoginJson {
  readonly URL: string;
  readonly Verifier: string;
}

export interface SessionJson {
  readonly Session: string;
  /** Further rules that admit the person. */
  readonly OtherRules: readonly string[];
}
