/** The JSON of `/shoal/v1/users` and `/shoal/v1/whoami`. */
import type { issuedJson, specJson } from '../api/routes/cluster/users.ts';

export type UserSpecJson = ReturnType<typeof specJson>;
export type IssuedJson = ReturnType<typeof issuedJson>;
export type UserJson = IssuedJson['User'];
