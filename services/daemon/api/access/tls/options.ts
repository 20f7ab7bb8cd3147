/** The settings of the API on the network. */

export interface TcpAddress {
  readonly host: string;
  readonly port: number;
}

export interface NetworkOptions {
  readonly addresses: readonly TcpAddress[];
  /** Names and addresses for the daemon's certificate, besides those of the machine. */
  readonly names: readonly string[];
  /** Paths of PEM files as for dockerd; empty if they were not given. */
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** What a new user needs to reach this daemon. */
export interface Reachability {
  /** `tcp://host:port` */
  readonly hosts: readonly string[];
  /** Vouches for the certificate of `--tlscert`; empty without one. */
  readonly caPem: string;
  /** False if the certificate of `--tlscert` lacks the name. The daemon's own gets any name. */
  canServe(name: string): boolean;
}
