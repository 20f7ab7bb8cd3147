/** The state that ends the proxy and removes its files. */
import type { EdgeDesired } from './types.ts';

export const nothingToServe: EdgeDesired = {
  routes: [],
  certificates: new Map(),
  challenges: new Map(),
  trustedProxies: [],
  isLeaving: false,
  usersKey: '',
  ownConnections: [],
};
