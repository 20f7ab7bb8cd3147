/** The reasons of tasks and updates, and their sentences. */
import type { UpdateReason } from '#proto/gen/swarm';
import { lostExitCode } from '../service/runtimes.ts';

/** `TaskReason` in types.proto describes the fields. */
interface Fields {
  readonly service?: string;
  readonly oldTask?: keyof typeof oldTaskNotes;
  readonly volume?: string;
  readonly nodeId?: string;
  readonly hostname?: string;
  readonly obstacle?: string;
  /** Goes only into the sentence: a figure, a remedy, or the message of an error. */
  readonly detail?: string;
}

export interface Reason extends Fields {
  readonly code: ReasonCode;
}

/** Codes are stored and are part of the API, so they never change. */
export type ReasonCode = keyof typeof sentences;

type Sentence = (fields: Fields) => string;

const oldTaskNotes = {
  '': '',
  'in-the-way': '; only the task that it replaces is in the way',
  stopping: '; the task that it replaces was told to stop',
};

const quoted: Sentence = ({ detail = '' }) => detail;
const exited: Sentence = ({ detail }) => `task: non-zero exit (${detail})`;
const atVolume: Sentence = (fields) => `no suitable node (${volumeText(fields)})`;

const sentences = {
  // The allocator
  'no-address': quoted,
  // The scheduler
  policy: quoted,
  'no-node': ({ detail }) => (detail ? `no suitable node (${detail})` : 'no suitable node'),
  'volume-away': (fields) => `${atVolume(fields)}: the task waits for its data; ${fields.detail}`,
  'volume-in-operation': atVolume,
  'volume-in-use': atVolume,
  'without-data': quoted,
  'node-awaited': ({ hostname, detail }) =>
    `waiting up to ${detail} for node ${hostname}, which has the anonymous volumes of the replica`,
  // The orchestrator
  'service-awaited': ({ service, detail }) => `waiting for service ${service} to ${detail}`,
  'service-missing': ({ service }) => `waiting for service ${service}, which does not exist`,
  'service-result-unknown': ({ service }) =>
    `waiting for service ${service}, whose success is unknown: ${lostExitCode}; remove the dependency`,
  'service-cycle': ({ detail }) => `waiting for itself: ${detail}`,
  'member-missing': ({ detail }) => `waiting for ${detail}`,
  'place-awaited': () => 'waiting for a replica to get a place',
  'old-task-hangs': quoted,
  evicted: ({ detail }) => `assigned node no longer meets constraints: ${detail}`,
  // The agent
  'node-unfit': ({ detail }) => `waiting for the node: ${detail}`,
  'no-image': quoted,
  'image-away': quoted,
  'port-taken': quoted,
  'bad-command': quoted,
  'not-started': quoted,
  'not-listening': ({ detail }) => `waiting for the task to listen on ${detail}`,
  'listens-elsewhere': ({ detail }) => `waiting for the task to listen on ${detail}`,
  'not-ready': ({ detail }) => `not ready: ${detail}`,
  unhealthy: ({ detail }) => `task: unhealthy container: ${detail}`,
  exited,
  'out-of-memory': (fields) =>
    `${exited(fields)}: killed by the kernel: it used more memory than its limit`,
  'shim-died': (fields) => `${exited(fields)}: killed because its containerd shim died`,
  // The node cannot tell these apart: a containerd that starts ends the containers of a hanging shim.
  'machine-stopped': () =>
    'task: exit code is not known: the container ended while its node was down or containerd restarted',
  'end-unknown': () => 'task: container is not running and how it ended is not known',
  'container-removed': () => 'task: container is gone: something other than Swarm removed it',
  killed: ({ detail }) =>
    `killed after its grace period of ${detail}: ` +
    'let the program exit on its stop signal, or raise --stop-grace-period',
  other: quoted,
} satisfies Record<string, Sentence>;

export function sentenceOf(reason: Reason): string {
  return sentences[reason.code](reason) + oldTaskNotes[reason.oldTask ?? ''];
}

export function volumeText({ volume, hostname, obstacle }: Fields): string {
  return `${volume?.startsWith('/') ? 'folder' : 'volume'} "${volume}" is on node ${hostname}, ${obstacle}`;
}

export const stoppedFirstNote =
  'old tasks were stopped first, because the new ones had no room beside them';

export function updateMessageOf({ summary, hasStoppedFirst, wait }: UpdateReason): string {
  return [summary, hasStoppedFirst ? stoppedFirstNote : '', wait].filter(Boolean).join('; ');
}
