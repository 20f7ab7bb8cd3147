/** Reads the flags of `service create` and `service update` from the parsed command line. */
import type { Command } from 'commander';
import type { WaitFlags } from '#services/workflows/deploy/wait/wait';
import { camel } from '../setting-flags.ts';
import { type ListName, listFlagName, listNames } from './options.ts';

type RolloutSetting = 'Parallelism' | 'Delay' | 'Monitor' | 'FailureAction' | 'MaxFailureRatio';
type RolloutFlag = `${'update' | 'rollback'}${RolloutSetting | 'Order'}`;

/** Values as typed: undefined when the flag was not given. `flaggedLabels` reads those of settings. */
export interface ServiceFlags extends WaitFlags, Readonly<Partial<Record<RolloutFlag, string>>> {
  readonly name?: string;
  readonly mode?: string;
  readonly replicas?: string;
  readonly replicasMaxPerNode?: string;
  readonly maxConcurrent?: string;
  /** `--no-autoscale` makes it false. */
  readonly autoscale?: boolean;
  readonly image?: string;
  readonly args?: string;
  readonly force?: boolean;
  readonly rollback?: boolean;
  readonly yes?: boolean;
  readonly entrypoint?: string;
  readonly workdir?: string;
  readonly user?: string;
  readonly hostname?: string;
  readonly tty?: boolean;
  readonly readOnly?: boolean;
  readonly init?: boolean;
  readonly shmSize?: string;
  readonly stopSignal?: string;
  readonly stopGracePeriod?: string;
  readonly limitCpu?: string;
  readonly limitMemory?: string;
  readonly limitPids?: string;
  readonly memorySwap?: string;
  readonly memorySwappiness?: string;
  readonly reserveCpu?: string;
  readonly reserveMemory?: string;
  readonly oomScoreAdj?: string;
  readonly restartCondition?: string;
  readonly restartDelay?: string;
  readonly restartMaxAttempts?: string;
  readonly restartWindow?: string;
  readonly healthCmd?: string;
  readonly healthHttp?: string;
  readonly primaryHttp?: string;
  readonly primaryCmd?: string;
  readonly readyHttp?: string;
  readonly readyCmd?: string;
  readonly healthInterval?: string;
  readonly healthTimeout?: string;
  readonly healthRetries?: string;
  readonly healthStartPeriod?: string;
  readonly healthStartInterval?: string;
  /** `--no-healthcheck` makes it false. */
  readonly healthcheck?: boolean;
  readonly endpointMode?: string;
  readonly capAdd?: readonly string[];
  readonly capDrop?: readonly string[];
  readonly envFile?: readonly string[];
  /** `--no-resolve-image` makes it false. */
  readonly resolveImage?: boolean;
  readonly withRegistryAuth?: boolean;
  readonly logDriver?: string;
  readonly logOpt?: readonly string[];
  /** Values to add: `--env` of `create`, `--env-add` of `update`. */
  readonly lists: Readonly<Record<ListName, readonly string[]>>;
  /** Values of the `-rm` flags, which only `update` has. */
  readonly removed: Readonly<Record<ListName, readonly string[]>>;
}

/** The flags as typed, from commander's options. */
export function readServiceFlags(command: Command, isUpdate: boolean): ServiceFlags {
  const options = command.opts<Record<string, unknown>>();
  const list = (name: string): readonly string[] => (options[camel(name)] as string[]) ?? [];
  const entries = <T>(value: (name: ListName) => T) =>
    Object.fromEntries(listNames.map((name) => [name, value(name)])) as Record<ListName, T>;
  const healthcheck = command.getOptionValueSource('healthcheck') === 'cli';
  const { healthcheck: _default, ...rest } = options;
  return {
    ...(rest as Omit<ServiceFlags, 'lists' | 'removed'>),
    ...(healthcheck ? { healthcheck: false } : {}),
    lists: entries((name) => list(listFlagName(name, isUpdate))),
    removed: entries((name) => (isUpdate ? list(`${name}-rm`) : [])),
  };
}
