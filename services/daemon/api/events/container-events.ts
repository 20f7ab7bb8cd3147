/**
 * Converts events of the container runtime to events of `docker events`. The start and the end of a
 * container are also events of its networks and volumes.
 */
import type { ContainerEvent, ContainerInfo } from '#machine/runtime/types';
import { imageTextOf } from '../convert/container.ts';
import { mountsJson } from '../convert/container-mounts.ts';
import type { EventDetails } from './event.ts';
import { type EventNetwork, networkEvent, volumeEvent } from './object-events.ts';

type Attributes = EventDetails['attributes'];

/** Each event of a container has its labels, image and name, unless it is gone already. */
export function containerEvent(
  action: string,
  id: string,
  info: ContainerInfo | undefined,
  more: Attributes = {},
): EventDetails {
  const known = info && { ...info.labels, image: imageTextOf(info), name: info.name };
  return { type: 'container', action, id, attributes: { ...known, ...more }, scope: 'local' };
}

function volumeEvents(action: 'mount' | 'unmount', info?: ContainerInfo): EventDetails[] {
  if (info === undefined) return [];
  return mountsJson(info.request).flatMap(({ Name, Driver, Destination, RW, Propagation }) => {
    if (Name === undefined) return [];
    const how = { destination: Destination, 'read/write': String(RW), propagation: Propagation };
    const who = { container: info.id, driver: Driver ?? 'local' };
    return volumeEvent(action, Name, { ...who, ...(action === 'mount' ? how : {}) });
  });
}

/** What is known about the container of an event. */
export interface EventSubject {
  /** Undefined if the container is already gone. */
  readonly info: ContainerInfo | undefined;
  /** Its networks at the time of the event, without those that report their own events. */
  readonly networks: readonly EventNetwork[];
}

/** Docker's events for one event of the runtime, in Docker's order. */
export function eventsOfContainer(
  event: ContainerEvent,
  { info, networks }: EventSubject,
): readonly EventDetails[] {
  const { id } = event;
  const own = (action: string, more?: Attributes): EventDetails =>
    containerEvent(action, id, info, more);
  const isBorrowed = info?.request.namespaces?.network !== undefined;
  const ofNetworks = (action: string): EventDetails[] =>
    isBorrowed ? [] : networks.map((network) => networkEvent(action, network, id));
  switch (event.kind) {
    case 'create':
    case 'oom':
    case 'stop':
    case 'unpause':
      return [own(event.kind)];
    case 'start':
      return [...ofNetworks('connect'), ...volumeEvents('mount', info), own('start')];
    case 'kill':
      return [own('kill', { signal: String(event.signal) })];
    case 'health':
      return [own(`health_status: ${event.status}`)];
    case 'remove':
      return [own('destroy')];
    case 'exit': {
      const { code, exitedAt } = event.exit;
      const ranMs = Date.parse(exitedAt) - Date.parse(info?.startedAt ?? exitedAt);
      const execDuration = String(Math.max(0, Math.floor(ranMs / 1000)));
      const die = own('die', { exitCode: String(code), execDuration });
      return [die, ...ofNetworks('disconnect'), ...volumeEvents('unmount', info)];
    }
  }
}
