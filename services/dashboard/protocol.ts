/** What the page and the proxy of `shoal dashboard` agree on. */

export const pagePath = '/dashboard/';
/** The token is in the fragment of a link, which browsers send to no server. */
export const tokenFragment = '#token=';
/** A POST with the token of a link as its bearer token returns `{"Session": …}`. */
export const sessionPath = '/dashboard/session';
/** A page cannot set headers of a WebSocket, so it offers its session as a second subprotocol. */
export const socketProtocol = 'shoal';
