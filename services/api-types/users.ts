/** The JSON of `/shoal/v1/users` and `/shoal/v1/whoami`. */

export interface UserSpecJson {
  readonly Name: string;
  readonly Role: string;
  /** Empty for the whole swarm. */
  readonly Stacks: readonly string[];
  /** Such as `network:proxy`. */
  readonly Shared: readonly string[];
}

export interface UserJson extends UserSpecJson {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly CreatedAt: string;
  readonly Certificates: readonly { readonly Fingerprint: string; readonly ExpiresAt: string }[];
}

export interface IssuedJson {
  readonly User: UserJson;
  /** PEM. */
  readonly Certificate: string;
  /** What the client must trust, as PEM. */
  readonly CA: string;
  readonly ClusterID: string;
  /** The `tcp://` addresses of the manager that answers; empty if it has none. */
  readonly Hosts: readonly string[];
  readonly NodeAddr: string;
}
