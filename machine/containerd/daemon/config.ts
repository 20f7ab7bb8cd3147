/**
 * Paths and configuration of the private containerd. Only the plugins that we use are enabled, so
 * that it starts in 0.1 s and needs little memory.
 */
import { join } from 'node:path';
import { ShoalError } from '#lib/errors';
import { downloadType, followDownload } from '../../images/early-unpack.ts';

export interface DaemonPaths {
  readonly configFile: string;
  readonly root: string;
  readonly state: string;
  /** Has a directory for each namespace. */
  readonly bundles: string;
  readonly socket: string;
  readonly pidFile: string;
  /** Links to programs, first in containerd's PATH. */
  readonly programs: string;
  readonly logFile: string;
  /** In memory, for a start while `logFile` cannot be written. */
  readonly spareLogFile: string;
}

/** `sun_path` has 108 bytes including the final zero; containerd appends `.ttrpc` for the shims. */
const socketPathBytesMax = 107 - '.ttrpc'.length;

export function daemonPaths(dataRoot: string, execRoot: string): DaemonPaths {
  const data = join(dataRoot, 'containerd');
  const exec = join(execRoot, 'containerd');
  const socket = join(exec, 'containerd.sock');
  if (Buffer.byteLength(socket) > socketPathBytesMax) {
    throw new ShoalError(
      'invalid_argument',
      `${socket} is longer than ${socketPathBytesMax} bytes: choose a shorter exec root`,
    );
  }
  return {
    configFile: join(exec, 'config.toml'),
    root: join(data, 'root'),
    state: join(exec, 'state'),
    bundles: join(exec, 'state', 'io.containerd.runtime.v2.task'),
    socket,
    pidFile: join(exec, 'containerd.pid'),
    programs: join(exec, 'bin'),
    logFile: join(data, 'containerd.log'),
    spareLogFile: join(exec, 'containerd.log'),
  };
}

/**
 * The Kubernetes CRI and the plugins that need it since 2.0, helpers that we do not use, and snapshotters
 * that need set-up. containerd ignores names that it does not know.
 */
const disabledPlugins = [
  'io.containerd.grpc.v1.cri',
  'io.containerd.cri.v1.images',
  'io.containerd.cri.v1.runtime',
  'io.containerd.podsandbox.controller.v1.podsandbox',
  'io.containerd.grpc.v1.sandbox-controllers',
  'io.containerd.internal.v1.opt',
  'io.containerd.internal.v1.restart',
  'io.containerd.internal.v1.tracing',
  'io.containerd.tracing.processor.v1.otlp',
  'io.containerd.snapshotter.v1.aufs',
  'io.containerd.snapshotter.v1.btrfs',
  'io.containerd.snapshotter.v1.devmapper',
  'io.containerd.snapshotter.v1.zfs',
];

/** The OOM killer must choose containers before containerd. -1000 would exempt it altogether. */
const oomScore = -999;

/**
 * The share of time for containerd's garbage collector. Its timer keeps that rate even without
 * garbage: with the default of 0.02, it wakes an idle containerd many times a second.
 */
const collectorShare = 0.002;

/** For every character in a path, TOML's basic strings have the same escapes as JSON. */
const quote = (text: string): string => JSON.stringify(text);

/** Renders configuration version 2, which containerd reads from 1.3 to 2.x. */
export function renderDaemonConfig(paths: DaemonPaths): string {
  const ingest = join(paths.root, 'io.containerd.content.v1.content', 'ingest');
  return `version = 2
root = ${quote(paths.root)}
state = ${quote(paths.state)}
oom_score = ${oomScore}
disabled_plugins = [
${disabledPlugins.map((plugin) => `  ${quote(plugin)},`).join('\n')}
]

[grpc]
  address = ${quote(paths.socket)}

[debug]
  level = "warn"

[plugins."io.containerd.gc.v1.scheduler"]
  pause_threshold = ${collectorShare}

# For this result, containerd detects the compression by itself.
[stream_processors.download]
  accepts = [${quote(downloadType)}]
  returns = "application/vnd.docker.image.rootfs.diff.tar"
  path = "sh"
  args = ["-c", ${quote(followDownload)}, ${quote(ingest)}]
`;
}
