/** What the edge of a node should serve, and the proxy that serves it. */

import type { TrafficCounts } from '#model/edge/traffic-counts';
import type { OwnConnection, RouteOptions, TableHold } from '#proto/gen/shoal';

export interface EdgeBackend {
  readonly taskId: string;
  /** IPv4. */
  readonly address: string;
  readonly port: number;
  /** The local address to connect from; empty for any. */
  readonly source: string;
  /** From 0 to `backendWeightMax`. With 0, the backend finishes its requests and gets no others. */
  readonly weight: number;
  /** Whether it gets the requests that have the route's preview token, whatever its weight. */
  readonly isPreview: boolean;
}

export const backendWeightMax = 256;
/** With session affinity, clients are divided into this many groups. */
export const lotCount = 400;

export interface EdgeRoute {
  /** The id of the service. */
  readonly owner: string;
  /** In lower case. It may begin with `*.`, which stands for one label, or be of `fallbackHosts`. */
  readonly host: string;
  /** Empty for the whole host. The longest path of a host that matches whole segments wins. */
  readonly path: string;
  readonly isH2c: boolean;
  readonly allowsHttp: boolean;
  /** Whether GET, HEAD and OPTIONS without a body may run twice, and any request may share connections. */
  readonly mayRepeat: boolean;
  /** Empty unless a release is under way. */
  readonly previewToken: string;
  readonly backends: readonly EdgeBackend[];
  readonly options: RouteOptions | undefined;
  /** With session affinity, the backend for each group of clients; otherwise empty. */
  readonly lots: readonly EdgeBackend[];
  /** The same for requests with the preview token. */
  readonly previewLots: readonly EdgeBackend[];
  /** While it is set, new requests wait, for at most `waitMs` from when the proxy first gets it. */
  readonly hold: TableHold | undefined;
}

export interface EdgeDesired {
  readonly routes: readonly EdgeRoute[];
  /** PEM, by host. */
  readonly certificates: ReadonlyMap<string, { readonly chain: string; readonly key: string }>;
  /** The answers to ACME's HTTP challenges, by token. */
  readonly challenges: ReadonlyMap<string, string>;
  /** CIDR blocks whose forwarded headers are believed. */
  readonly trustedProxies: readonly string[];
  /** Whether balancers should take the node out: its health check fails, and its routes serve. */
  readonly isLeaving: boolean;
  /** See `usersKeyOf`. Routes with passwords are closed while it is empty. */
  readonly usersKey: string;
  /** Their requests pass the holds that wait for their service. */
  readonly ownConnections: readonly OwnConnection[];
}

/** The requests of one backend of a route. */
export interface BackendTraffic extends TrafficCounts {
  /** `HOST` or `HOST/PATH`. */
  readonly route: string;
  /** Empty for requests that found no backend. */
  readonly taskId: string;
}

export interface ProbeTarget
  extends Pick<EdgeBackend, 'address' | 'port' | 'source'>,
    Pick<EdgeRoute, 'host' | 'isH2c'> {
  /** Whether the route reaches the task by HTTPS. */
  readonly isTls: boolean;
  /** Whether the task is known to speak plain HTTP. It then gets no TLS handshake. */
  readonly isPlain: boolean;
}

/** `silent`: the task has accepted the connection. `answers` includes errors and a close. */
export type ProbeResult = 'answers' | 'silent' | 'tls' | 'unreachable';

/** Something that the proxy has left out or closed. */
export interface Omission {
  readonly message: string;
  /** The key of the route, or the host of the certificate, if it concerns one. */
  readonly route?: string;
  readonly host?: string;
}

/** The proxy outlives the daemon: a new daemon takes it over without disturbing a connection. */
export interface EdgeProxy {
  /** Empty if the program is not installed. */
  version(): Promise<string>;
  /**
   * Makes the proxy serve `desired`, and starts it if necessary; without routes and challenges, ends
   * it. Once this resolves, no new request goes to a backend that is absent or has no weight.
   * Idempotent, and cheap if little has changed. Rejects with a message that names the cause, such
   * as a taken port. Protected routes that it could not change are closed then. Resolves to the
   * problems of single routes or certificates, which it left out or closed.
   */
  apply(desired: EdgeDesired): Promise<readonly Omission[]>;
  /** Whether a process of the proxy may accept requests. */
  isRunning(): Promise<boolean>;
  /**
   * Those of the tasks that have a request in flight, also in a worker from before a reload. For the
   * tasks in `held`, WebSockets and event streams do not count: other requests wait for their stop.
   */
  busyTasks(taskIds: readonly string[], held?: readonly string[]): Promise<readonly string[]>;
  /** Ends the requests, streams and WebSockets that have reached other tasks, also in old workers. */
  endRequestsExcept(taskIds: ReadonlySet<string>): Promise<void>;
  /** The requests since the previous call, including those of backends that have gone since. */
  takeTraffic(): Promise<readonly BackendTraffic[]>;
  /** Sends the task a request without effect. It counts in no traffic. Never rejects. */
  probe(target: ProbeTarget): Promise<ProbeResult>;
  /** Calls `listener` when the proxy has crashed or hung. Returns a function that removes it. */
  onExit(listener: () => void): () => void;
  /** Lets go of the proxy, which keeps serving. */
  close(): Promise<void>;
}

export const schemes = ['http', 'https'] as const;
export type Scheme = (typeof schemes)[number];
