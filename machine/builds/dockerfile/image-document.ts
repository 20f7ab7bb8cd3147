/** The configuration of an image, as it is stored. Fields that are not named here are kept. */

export interface HistoryEntry {
  readonly created?: string | undefined;
  readonly created_by?: string;
  readonly comment?: string;
  readonly empty_layer?: boolean;
}

/** Durations are in nanoseconds. */
export interface HealthcheckDocument {
  readonly Test: readonly string[];
  readonly Interval?: number;
  readonly Timeout?: number;
  readonly StartPeriod?: number;
  readonly StartInterval?: number;
  readonly Retries?: number;
}

/** Other builders write `null` for what is not set. */
export interface ContainerDefaults {
  readonly User?: string | undefined;
  readonly ExposedPorts?: Readonly<Record<string, object>> | null | undefined;
  readonly Env?: readonly string[] | null | undefined;
  readonly Entrypoint?: readonly string[] | null | undefined;
  readonly Cmd?: readonly string[] | null | undefined;
  readonly Volumes?: Readonly<Record<string, object>> | null | undefined;
  readonly WorkingDir?: string | undefined;
  readonly Labels?: Readonly<Record<string, string>> | null | undefined;
  readonly StopSignal?: string | undefined;
  readonly ArgsEscaped?: boolean | undefined;
  readonly Healthcheck?: HealthcheckDocument | null | undefined;
  readonly OnBuild?: readonly string[] | null | undefined;
  readonly Shell?: readonly string[] | null | undefined;
}

export interface ImageDocument {
  readonly architecture: string;
  readonly os: string;
  readonly variant?: string | undefined;
  readonly created?: string | undefined;
  readonly author?: string | undefined;
  readonly config?: ContainerDefaults | null;
  readonly rootfs: { readonly type: string; readonly diff_ids?: readonly string[] | null };
  readonly history?: readonly HistoryEntry[] | null;
}

/** The history, with a bare entry for each layer that it does not describe. */
export function historyOf({ history, rootfs, created }: ImageDocument): readonly HistoryEntry[] {
  const entries = history ?? [];
  const missing =
    (rootfs.diff_ids?.length ?? 0) - entries.filter((each) => !each.empty_layer).length;
  return [...entries, ...Array.from({ length: Math.max(0, missing) }, () => ({ created }))];
}
