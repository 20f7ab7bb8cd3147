/** The units of a takeover. */
import type { PublishedPort } from '#services/daemon/takeover/steps';

export interface GroupContainer {
  readonly nodeId: string;
  /** Docker's id. */
  readonly id: string;
  readonly name: string;
}

/** Services and containers that share a network or a volume, and so move together. */
export interface Group {
  /** The name of its stack, Compose project, service or container; unique in the takeover. */
  readonly name: string;
  readonly services: readonly { readonly id: string; readonly name: string }[];
  readonly containers: readonly GroupContainer[];
  readonly networks: readonly string[];
  /** With templates expanded, on each node that has them. */
  readonly volumes: readonly { readonly nodeId: string; readonly name: string }[];
  readonly ports: readonly PublishedPort[];
  /** References as the services and containers name them. */
  readonly images: readonly string[];
}
