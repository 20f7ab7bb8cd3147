/** Converts the body of `POST /containers/create` to a request to the agent. */

import { ShoalError } from '#lib/errors';
import { msPerSecond } from '#lib/time-units';
import {
  builtInDefaults,
  defaultSeccompProfile,
  type NodeDefaults,
} from '#machine/containers/defaults';
import type { RestartPolicy, StandaloneRequest } from '#machine/containers/standalone/types';
import type { ImageInfo } from '#machine/images/types';
import {
  isFileLogDriver,
  type LogSettings,
  logSettingsOf,
  noLogDriver,
  requireLogDriver,
} from '#model/logging/log-driver';
import { refuseUnknownLabels } from '#model/settings/validate';
import { Driver } from '#proto/gen/swarm';
import { stopContainerDefaultMs } from '../../limits.ts';
import { type Codec, invalidJson } from '../codec.ts';
import { Reader } from '../reader.ts';
import { healthcheck, ulimit } from '../spec/container-spec.ts';
import { flag, int32, list, text, textMap, uint32, uint64 } from '../values.ts';
import { accessOf, usernsOf } from './access.ts';
import { inspectConfigOf, resetsEntrypoint } from './inspect-config.ts';
import { mountsOf } from './mounts.ts';
import { networkSettingsOf } from './network-settings.ts';
import { hostConfigWithDefaults } from './node-defaults.ts';
import { borrowedMountsOf, joinedPeer, type Peers, refuseNetworkSettings } from './peers.ts';
import { resourcesOf } from './resources.ts';
import { securityOf } from './security.ts';
import { refuseUnsupported } from './unsupported.ts';

const texts = list(text);

/** A command: a list of words, or a single word. */
const command: Codec<readonly string[]> = {
  ...texts,
  decode: (value, path) =>
    typeof value === 'string' ? (value === '' ? [] : [value]) : texts.decode(value, path),
};

/** What the request depends on besides the body. */
export interface CreateContext {
  /** Undefined if the image is not on this node. The container is then refused. */
  readonly image: ImageInfo | undefined;
  readonly cgroupVersion: string;
  /** The containers of `peerNamesOf` that exist. */
  readonly peers?: Peers;
  readonly defaults?: NodeDefaults | undefined;
}

export function restartOf(host: Reader): RestartPolicy {
  const policy = host.object('RestartPolicy');
  const name = policy.text('Name') || 'no';
  const retriesMax = policy.number('MaximumRetryCount');
  switch (name) {
    case 'no':
    case 'always':
    case 'unless-stopped':
      if (retriesMax === 0) return { name, retriesMax };
      throw invalidJson(
        policy.path('MaximumRetryCount'),
        `restart policy ${name} does not take a retry count`,
      );
    case 'on-failure':
      return { name, retriesMax };
    default: {
      const wants = 'no, always, unless-stopped or on-failure';
      throw invalidJson(policy.path('Name'), `invalid restart policy "${name}": want ${wants}`);
    }
  }
}

/**
 * An entrypoint that is empty, or one empty word, removes the image's entrypoint. Only the first
 * keeps the image's command.
 */
function commandOf(
  config: Reader,
  image: ImageInfo | undefined,
): Pick<StandaloneRequest, 'command' | 'args'> {
  const entrypoint = config.get('Entrypoint', command, []);
  const args = config.get('Cmd', command, []);
  if (!resetsEntrypoint(config)) return { command: entrypoint, args };
  const line = args.length + entrypoint.length === 0 ? (image?.config.cmd ?? []) : args;
  // Without the image, the creation fails in a way that makes the client pull it.
  if (line.length > 0 || (image === undefined && entrypoint.length === 0))
    return { command: line, args: [] };
  throw new ShoalError(
    'invalid_argument',
    'no command specified: give one, or leave out --entrypoint',
  );
}

/** The longest time that a timer takes, nearly 25 days. It stands for "no limit". */
const stopGraceMsMax = 2 ** 31 - 1;

function stopGraceMsOf(config: Reader, { stopTimeoutSeconds }: NodeDefaults): number {
  const usual = stopTimeoutSeconds ?? stopContainerDefaultMs / msPerSecond;
  const seconds = config.get('StopTimeout', int32, usual);
  if (seconds === -1) return stopGraceMsMax;
  if (seconds >= 0) return Math.min(seconds * msPerSecond, stopGraceMsMax);
  throw invalidJson(config.path('StopTimeout'), `want seconds, got ${seconds}`);
}

/** `[height, width]`; zeros stand for the default size. */
function terminalSizeOf(host: Reader): Pick<StandaloneRequest, 'terminalSize'> {
  const [rows = 0, columns = 0] = host.get('ConsoleSize', list(uint32), []);
  return rows > 0 && columns > 0 ? { terminalSize: { rows, columns } } : {};
}

/**
 * With log driver `none` the output is still kept for clients that attach; only `docker logs` does
 * not show it.
 */
function logOf(host: Reader): { readonly log?: LogSettings } {
  const config = host.object('LogConfig');
  const name = config.text('Type');
  const options = config.get('Config', textMap, {});
  requireLogDriver(name);
  const isPlain = isFileLogDriver(name) && Object.keys(options).length === 0;
  if (name === noLogDriver || isPlain) return {};
  return { log: logSettingsOf(Driver.create({ name, options })) };
}

function confinementOf(
  host: Reader,
  peers: Peers,
  defaults: NodeDefaults,
): Pick<StandaloneRequest, 'noNewPrivileges' | 'seccompProfile' | 'appArmorProfile' | 'access'> {
  const access = accessOf(host, peers);
  const { noNewPrivileges, seccompProfile, appArmorProfile, ...paths } = securityOf(host, {
    noNewPrivileges: defaults.noNewPrivileges,
    seccompProfile: defaultSeccompProfile(access, defaults),
  });
  return {
    noNewPrivileges,
    seccompProfile,
    ...(appArmorProfile === undefined ? {} : { appArmorProfile }),
    access: { ...access, ...paths },
  };
}

/** A container that uses the network of another one is on no network itself. */
function placeOf(
  config: Reader,
  host: Reader,
  { image, peers = new Map(), defaults }: CreateContext,
): StandaloneRequest['place'] {
  const owner = joinedPeer(host, 'NetworkMode', peers);
  const exposed = image?.config.exposedPorts ?? [];
  if (owner === undefined) return networkSettingsOf(config, host, exposed, defaults);
  refuseNetworkSettings(config, host, owner);
  const isolated = new Reader({ NetworkMode: 'none' }, 'HostConfig');
  return networkSettingsOf(new Reader({ Hostname: owner.hostname }, ''), isolated, []);
}

/** The image named in the body. Throws `invalid_argument` if there is none. */
export function imageNameOf(body: unknown): string {
  const image = new Reader(body, '').text('Image');
  if (image !== '') return image;
  throw new ShoalError('invalid_argument', 'Image: name the image to run');
}

export function createRequestOf(
  body: unknown,
  name: string,
  context: CreateContext,
): StandaloneRequest {
  const config = new Reader(body, '');
  const { defaults = builtInDefaults } = context;
  const host = hostConfigWithDefaults(config.object('HostConfig'), defaults);
  refuseUnsupported(config);
  refuseUnsupported(host);
  const image = imageNameOf(body);
  const restart = restartOf(host);
  const autoRemove = host.flag('AutoRemove');
  if (autoRemove && restart.name !== 'no') {
    throw new ShoalError(
      'invalid_argument',
      "can't create 'AutoRemove' container with restart policy: choose one of the two",
    );
  }
  const { peers = new Map() } = context;
  const check = config.raw('Healthcheck');
  const annotations = host.get('Annotations', textMap, {});
  const labels = config.get('Labels', textMap, {});
  // The settings of a service's containers are accepted, because one Compose file may serve both.
  refuseUnknownLabels('container', labels, [context.image?.labels], 'Labels');
  const request = {
    name,
    image,
    labels: { ...context.image?.labels, ...labels },
    ...usernsOf(host, labels),
    ...commandOf(config, context.image),
    env: config.texts('Env'),
    workingDirectory: config.text('WorkingDir'),
    user: config.text('User'),
    groups: host.texts('GroupAdd'),
    hasTerminal: config.flag('Tty'),
    ...terminalSizeOf(host),
    hasInput: config.flag('OpenStdin'),
    readOnlyRoot: host.flag('ReadonlyRootfs'),
    init: host.get('Init', flag, defaults.init),
    stopSignal: config.text('StopSignal'),
    stopGraceMs: stopGraceMsOf(config, defaults),
    healthcheck: check === undefined ? undefined : healthcheck.decode(check, 'Healthcheck'),
    ...mountsOf(config, host, borrowedMountsOf(host, peers)),
    resources: resourcesOf(host),
    ulimits: host.get('Ulimits', list(ulimit), []).map(({ name: of, soft, hard }) => {
      return { name: of, soft, hard };
    }),
    sysctls: host.get('Sysctls', textMap, {}),
    capabilityAdd: host.texts('CapAdd'),
    capabilityDrop: host.texts('CapDrop'),
    ...confinementOf(host, peers, defaults),
    oomScoreAdj: host.get('OomScoreAdj', int32, 0),
    shmBytes: host.get('ShmSize', uint64, 0),
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    ...logOf(host),
    place: placeOf(config, host, context),
    restart,
    autoRemove,
  };
  return { ...request, shown: inspectConfigOf(config, host, request, context) };
}
