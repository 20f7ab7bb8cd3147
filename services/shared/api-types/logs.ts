/** What the API says about logs. */

export interface ErasedLogsJson {
  readonly Service: string;
  readonly Places: readonly {
    /** For example `node w1` or `NATS`. */
    readonly Name: string;
    /**
     * A node that is `pending` erases the logs as soon as it can. A `removed` one never does. An `empty`
     * one has no logs of that name, and the swarm has no such service.
     */
    readonly State: 'erased' | 'empty' | 'pending' | 'kept' | 'removed';
    readonly Reason: string;
  }[];
}
