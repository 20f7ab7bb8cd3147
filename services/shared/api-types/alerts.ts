/** The JSON of `/shoal/v1/alerts`. */
import type { SwarmProblemJson } from './status.ts';

export interface AlertDestinationJson {
  /** The name of the secret that has the URL. */
  readonly Secret: string;
  /** Of the receiver: `json`, `slack`, `discord`, `ntfy` or `mail`. */
  readonly Format?: string;
  readonly Error?: string;
  readonly FailingSince?: string;
}

/** Each is null unless it is set. */
export interface AlertDestinationsJson {
  readonly Receiver: AlertDestinationJson | null;
  readonly Heartbeat: AlertDestinationJson | null;
}

export interface AlertMuteJson {
  readonly Scope: string;
  readonly Until: string;
}

export interface AlertJson extends SwarmProblemJson {
  /** `sent`, `sending`, `waiting`, `grouped`, `muted` or `unsent`. */
  readonly State: string;
}

export interface AlertsJson extends AlertDestinationsJson {
  /** When the receiver last accepted a message that was no test. */
  readonly DeliveredAt?: string;
  readonly Alerts: readonly AlertJson[];
  readonly Mutes: readonly AlertMuteJson[];
}
