/**
 * Parses the configuration of an image: the JSON document with the defaults for its containers, its
 * layers and its history. Malformed fields count as absent.
 */
import {
  asCount,
  asList,
  asObject,
  asText,
  asTextMap,
  asTexts,
  parseJson,
  platformOf,
} from './manifest.ts';
import type { Platform } from './platform.ts';

/** The defaults for containers in an image's configuration. */
export interface ImageDefaults {
  /** Absent for Linux. */
  readonly platform?: Platform;
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
  readonly env: readonly string[];
  readonly workingDirectory: string;
  readonly user: string;
  readonly stopSignal: string;
}

/** The health check of a container. Zero means "not set" in every field. */
export interface Healthcheck {
  /** In Docker's form: `CMD` and arguments, `CMD-SHELL` and a command line, `NONE`, or empty. */
  readonly test: readonly string[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly startPeriodMs: number;
  readonly startIntervalMs: number;
  readonly retries: number;
}

/** A build step of the image. */
export interface ImageStep {
  readonly createdAt: string;
  readonly createdBy: string;
  readonly comment: string;
  /** Whether the step changed only the configuration, so that it has no layer. */
  readonly isEmpty: boolean;
}

/** Absent fields have their default values. */
export interface ImageConfig extends ImageDefaults {
  readonly platform: Platform;
  readonly createdAt: string;
  /** The id of the image that this one was made from; empty if the builder did not record it. */
  readonly parent: string;
  readonly author: string;
  readonly comment: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Digests of the uncompressed layers, base first. */
  readonly diffIds: readonly string[];
  readonly healthcheck: Healthcheck | undefined;
  readonly volumes: readonly string[];
  /** `80/tcp` */
  readonly exposedPorts: readonly string[];
  readonly onBuild: readonly string[];
  /** The shell for command lines in the image's Dockerfile; empty for `/bin/sh -c`. */
  readonly shell: readonly string[];
  /** Oldest first. Not every builder writes it. */
  readonly history: readonly ImageStep[];
}

const createdAtDefault = '1970-01-01T00:00:00Z';

/** Errors: data_loss if it is not JSON. `what` names the document in the message. */
export function parseImageConfig(bytes: Uint8Array, what: string): ImageConfig {
  const json = parseJson(bytes, what);
  const config = asObject(json.config);
  return {
    platform: platformOf(json),
    createdAt: asText(json.created) || createdAtDefault,
    parent: asText(json.parent),
    author: asText(json.author),
    comment: asText(json.comment),
    labels: asTextMap(config.Labels),
    diffIds: asTexts(asObject(json.rootfs).diff_ids),
    entrypoint: asTexts(config.Entrypoint),
    cmd: asTexts(config.Cmd),
    env: asTexts(config.Env),
    workingDirectory: asText(config.WorkingDir),
    user: asText(config.User),
    stopSignal: asText(config.StopSignal),
    healthcheck: config.Healthcheck ? parseHealthcheck(config.Healthcheck) : undefined,
    volumes: Object.keys(asObject(config.Volumes)).sort(),
    exposedPorts: Object.keys(asObject(config.ExposedPorts)).sort(),
    onBuild: asTexts(config.OnBuild),
    shell: asTexts(config.Shell),
    history: asList(json.history).map(parseStep),
  };
}

function parseStep(value: unknown): ImageStep {
  const json = asObject(value);
  return {
    createdAt: asText(json.created) || createdAtDefault,
    createdBy: asText(json.created_by),
    comment: asText(json.comment),
    isEmpty: json.empty_layer === true,
  };
}

function parseHealthcheck(value: unknown): Healthcheck {
  const json = asObject(value);
  // Go encodes durations in nanoseconds.
  const asMs = (duration: unknown): number => Math.ceil(asCount(duration) / 1e6);
  return {
    test: asTexts(json.Test),
    intervalMs: asMs(json.Interval),
    timeoutMs: asMs(json.Timeout),
    startPeriodMs: asMs(json.StartPeriod),
    startIntervalMs: asMs(json.StartInterval),
    retries: asCount(json.Retries),
  };
}
