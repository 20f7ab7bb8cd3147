/**
 * The data that we store in containerd's record of a container, so that it survives a crash of
 * either daemon: the request as an extension, start and exit as labels.
 */
import { ShoalError } from '#lib/errors';
import type { Container } from '#proto/gen/containerd/containers';
import { isoTime, jsonAny, textOf, typeUrls } from '../../containerd-client/values.ts';
import type { ContainerRequest, ExitStatus } from '../../runtime/types.ts';

/** An image that is mounted into a container. Part of the container's stored record. */
export interface ImageMount {
  /** The name of the view snapshot. */
  readonly key: string;
  /** The layers. */
  readonly chainId: string;
  /** Where the view is mounted on the node while the container is being created. */
  readonly point: string;
}

export const recordExtension = 'shoal.record';
/** The start time, set while the task is created. It prevents a second start unless restartable. */
export const startedLabel = 'shoal/started';
/** The current name. Without this label, it is that of the request. */
export const nameLabel = 'shoal/name';
/** The digest of the image's configuration. */
export const imageLabel = 'shoal/image';
/** The exit status as JSON. */
export const exitLabel = 'shoal/exit';

/** Written at creation. Only its limits change later. */
export interface StoredRecord {
  readonly request: ContainerRequest;
  readonly commandLine: readonly string[];
  /** From the request or else from the image. */
  readonly stopSignal: string;
  readonly cgroupsPath: string;
  /** Absent for runc. containerd's own record has the program. */
  readonly runtime?: string;
  readonly isWasm?: true;
  /** Absent if the container mounts no images. */
  readonly images?: readonly ImageMount[];
}

/** The record together with the state from its labels. */
export interface ContainerRecord extends StoredRecord {
  readonly imageId?: string | undefined;
  readonly createdAt: string;
  readonly startedAt: string | undefined;
  readonly exit: ExitStatus | undefined;
}

export function renderExtension(record: StoredRecord): Container['extensions'] {
  return { [recordExtension]: jsonAny(typeUrls.record, JSON.stringify(record)) };
}

/** Returns undefined for a container that another client created in our namespace. */
export function parseStored(container: Container): StoredRecord | undefined {
  const text = textOf(container.extensions[recordExtension]);
  return text === '' ? undefined : (JSON.parse(text) as StoredRecord);
}

/** Returns undefined for a container that another client created in our namespace. */
export function parseRecord(container: Container): ContainerRecord | undefined {
  const exit = container.labels[exitLabel];
  try {
    const record = parseStored(container);
    if (record === undefined) return undefined;
    const name = container.labels[nameLabel] || record.request.name;
    return {
      ...record,
      request: { ...record.request, name },
      imageId: container.labels[imageLabel],
      createdAt: isoTime(container.createdAt) ?? new Date(0).toISOString(),
      startedAt: container.labels[startedLabel] || undefined,
      exit: exit ? (JSON.parse(exit) as ExitStatus) : undefined,
    };
  } catch (cause) {
    throw new ShoalError('data_loss', `the record of container ${container.id} is damaged`, {
      cause,
    });
  }
}

const ownerLabels = [
  'com.docker.compose.project',
  'com.docker.compose.service',
  'com.docker.stack.namespace',
  'com.docker.swarm.node.id',
  'com.docker.swarm.service.name',
];
/** containerd refuses a label of more than 4,096 bytes. */
const labelLengthMax = 1000;

/**
 * The labels by which tools that read containerd, such as cAdvisor, tell whose container this is.
 * The others stay out, because containerd acts on some labels.
 */
export function nameLabels({ name, labels }: ContainerRequest): Record<string, string> {
  const owners = Object.entries(labels).filter(([key]) => ownerLabels.includes(key));
  const all = [...owners, [nameLabel, name] as const];
  return Object.fromEntries(all.filter(([, value]) => value.length <= labelLengthMax));
}
