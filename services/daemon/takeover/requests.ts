/** Checks the request of a step. Its values end up in paths of files and of Docker's API. Pure. */
import { ShoalError } from '#lib/errors';
import { own, tryParseJson } from '#lib/objects';
import { printable } from '#lib/text/printable';
import { namePattern } from '#machine/volumes/records';
import { portMax } from '#model/base/limits';
import { invalidJson } from '#services/daemon/api/convert/codec';
import { type Reader, readerOf } from '#services/daemon/api/convert/reader';
import type {
  Containers,
  Members,
  NodeSteps,
  PublishedPort,
  Replica,
  SavedContainer,
} from './steps.ts';

export type StepName = keyof NodeSteps;
export type RequestOf<Step extends StepName> = Parameters<NodeSteps[Step]>[0];

interface Form {
  readonly pattern: RegExp;
  readonly what: string;
}

const serviceId: Form = { pattern: /^[a-z0-9]{1,64}$/, what: 'the id of a service' };
const containerId: Form = { pattern: /^[0-9a-f]{64}$/, what: 'the full id of a container' };
const containerName: Form = { pattern: /^\/?\w[\w.-]*$/, what: 'the name of a container' };
const volumeName: Form = { pattern: namePattern, what: 'the name of a volume' };
/** A reference may be a template, which finds no image. */
const image: Form = { pattern: /^.{1,1024}$/, what: 'the name or id of an image' };
const imageId: Form = { pattern: /^sha256:[0-9a-f]{64}$/, what: 'the id of an image' };
const anonymousName: Form = { pattern: /^[0-9a-f]{64}$/, what: 'the name of an anonymous volume' };
const volumeSource: Form = { pattern: /^.{1,4096}$/s, what: 'the name of a volume, or a template' };
const mountTarget: Form = { pattern: /^\/.{0,4096}$/s, what: 'an absolute path' };
const restartPolicy: Form = {
  pattern: /^(|no|always|unless-stopped|on-failure)$/,
  what: 'a restart policy',
};
const protocol: Form = { pattern: /^(tcp|udp|sctp)$/, what: 'tcp, udp or sctp' };
const mode: Form = { pattern: /^(ingress|host)$/, what: 'ingress or host' };

function checked(value: string, { pattern, what }: Form, path: string): string {
  if (pattern.test(value)) return value;
  throw invalidJson(path, `"${printable(value, 100)}": want ${what}`);
}

function textOf(reader: Reader, name: string, form: Form): string {
  return checked(reader.text(name), form, reader.path(name));
}

/** A list that was left out must not pass for an empty one. */
function withList(reader: Reader, name: string): Reader {
  if (!reader.has(name)) throw invalidJson(reader.path(name), 'want a list');
  return reader;
}

function textsOf(reader: Reader, name: string, form: Form): readonly string[] {
  const values = withList(reader, name).texts(name);
  return values.map((value, index) => checked(value, form, `${reader.path(name)}[${index}]`));
}

function portOf(reader: Reader, min: number): number {
  const port = reader.number('port');
  if (port >= min && port <= portMax) return port;
  throw invalidJson(reader.path('port'), `${port}: want a port from ${min} to ${portMax}`);
}

function publishedPortOf(reader: Reader): PublishedPort {
  return {
    // 0 stands for a port that the node chooses.
    port: portOf(reader, 0),
    protocol: textOf(reader, 'protocol', protocol),
    mode: textOf(reader, 'mode', mode) === 'host' ? 'host' : 'ingress',
  };
}

function savedContainerOf(reader: Reader): SavedContainer {
  const policy = reader.object('restartPolicy');
  return {
    id: textOf(reader, 'id', containerId),
    name: textOf(reader, 'name', containerName),
    isRunning: reader.flag('isRunning'),
    restartPolicy: {
      Name: textOf(policy, 'Name', restartPolicy),
      MaximumRetryCount: policy.number('MaximumRetryCount'),
    },
  };
}

function containersOf(reader: Reader): Containers {
  return { containers: withList(reader, 'containers').objects('containers').map(savedContainerOf) };
}

function replicaOf(reader: Reader): Replica {
  return {
    serviceId: textOf(reader, 'serviceId', serviceId),
    slot: reader.number('slot'),
    image: textOf(reader, 'image', image),
    imageId: textOf(reader, 'imageId', imageId),
    ...keptVolumesOf(reader),
  };
}

function keptVolumesOf(reader: Reader): Pick<Replica, 'volumes'> {
  const volumes = withList(reader, 'volumes')
    .objects('volumes')
    .map((volume) => ({
      source: textOf(volume, 'source', anonymousName),
      name: textOf(volume, 'name', volumeName),
      target: textOf(volume, 'target', mountTarget),
    }));
  return { volumes };
}

function servicesOf(reader: Reader): Pick<Members, 'serviceIds'> {
  return { serviceIds: textsOf(reader, 'serviceIds', serviceId) };
}

function membersOf(reader: Reader): Members {
  return { ...servicesOf(reader), containerIds: textsOf(reader, 'containerIds', containerId) };
}

const readers: { readonly [Step in StepName]: (reader: Reader) => RequestOf<Step> } = {
  inventory: () => undefined,
  prepare: (reader) => ({ images: textsOf(reader, 'images', image) }),
  running: membersOf,
  dockerTasks: () => undefined,
  keepReplicas: (reader) => ({
    ...servicesOf(reader),
    replicas: withList(reader, 'replicas').objects('replicas').map(replicaOf),
  }),
  unkeepVolumes: keptVolumesOf,
  shoalTasks: servicesOf,
  ownVolumes: (reader) => ({
    ...membersOf(reader),
    sources: textsOf(reader, 'sources', volumeSource),
  }),
  keepOwnVolumes: servicesOf,
  describeContainers: (reader) => ({ containerIds: textsOf(reader, 'containerIds', containerId) }),
  parkContainers: containersOf,
  startContainers: containersOf,
  removeContainers: containersOf,
  resumeContainers: containersOf,
  examine: (reader) => ({
    ...containersOf(reader),
    volumes: textsOf(reader, 'volumes', volumeName),
    ports: withList(reader, 'ports').objects('ports').map(publishedPortOf),
  }),
  retire: () => ({}),
  takePort: (reader) => ({ port: portOf(reader, 1) }),
};

/** Throws `unimplemented` for a step that this version does not have. */
export function stepNameOf(text: string): StepName {
  if (own<unknown>(readers, text) !== undefined) return text as StepName;
  const message = `this node has no takeover step "${printable(text, 100)}": install the same version of Shoal on all nodes`;
  throw new ShoalError('unimplemented', message);
}

/** Throws `invalid_argument` with the path of the field. */
export function requestOf<Step extends StepName>(step: Step, json: Uint8Array): RequestOf<Step> {
  const sent = tryParseJson(Buffer.from(json).toString());
  if (sent !== undefined) return readers[step](readerOf(sent, ''));
  throw new ShoalError('invalid_argument', `the request of the step ${step} is not JSON`);
}
