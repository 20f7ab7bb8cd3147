/** What the API says about logs. */

export interface ErasedLogsJson {
  readonly Service: string;
  readonly Places: readonly {
    /** For example `node w1` or `NATS`. */
    readonly Name: string;
    /** A node that is `pending` erases the logs as soon as it can. */
    readonly State: 'erased' | 'pending' | 'kept';
    readonly Reason: string;
  }[];
}
