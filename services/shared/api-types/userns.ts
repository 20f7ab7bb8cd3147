/** The JSON of `/shoal/v1/userns`. */

export interface UsernsJson {
  readonly Services: readonly {
    readonly Name: string;
    /** The value of `shoal.userns`; empty without one. */
    readonly Label: string;
    /** Whether its new containers get their own user namespace. */
    readonly IsPrivate: boolean;
    /** Whether one of its containers runs as the root of its node now. */
    readonly RunsAsRoot: boolean;
    /** Why it could not have one; empty if no reason is known. */
    readonly Obstacle: string;
  }[];
  /** One sentence for each node that cannot make them, or did not answer. */
  readonly NodeProblems: readonly string[];
}
