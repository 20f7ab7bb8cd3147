/** The JSON of `/shoal/v1/users`, `/shoal/v1/login` and `/shoal/v1/whoami`. */
import type { loginJson, offerJson, pageJson } from '#services/daemon/api/access/tls/login-routes';
import type { updatedJson } from '#services/daemon/api/convert/trust';
import type { issuedJson, specJson } from '#services/daemon/api/routes/cluster/users';

export type UserSpecJson = ReturnType<typeof specJson>;
export type IssuedJson = ReturnType<typeof issuedJson>;
export type UserJson = IssuedJson['User'];
export type CreatedRuleJson = Pick<IssuedJson, 'User' | 'Hosts' | 'NodeAddr'>;
export type UpdatedUserJson = ReturnType<typeof updatedJson>;
export type LoginOfferJson = ReturnType<typeof offerJson>;
export type LoginPageJson = ReturnType<typeof pageJson>;
export type LoginJson = ReturnType<typeof loginJson>;
