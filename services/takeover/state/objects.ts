/**
 * The objects of Docker's store, while its log is replayed. They stay encoded until the end, because
 * the log replaces most of them many times. Pure.
 */
import { printable } from '#lib/text/printable';
import type { Reader } from '#proto/codec/runtime';
import {
  type Annotations,
  readCluster,
  readConfig,
  readExtension,
  readNetwork,
  readNode,
  readResource,
  readSecret,
  readService,
  readVolume,
  StoreActionKind,
  type StoreSnapshot,
} from '#proto/gen/swarm';
import { objectsMax, sizeText, stateBytesMax } from './limits.ts';
import { decoded, tooLarge, unknownFeature } from './problems.ts';
import { taskReader } from './task-reader.ts';
import { decodeStrictly, fieldOf, fieldsOf, noBytes } from './wire.ts';

/** The kinds of objects, each with its field in a snapshot and in an action of the log. */
export const kinds = {
  node: { inSnapshot: 1, inAction: 2 },
  service: { inSnapshot: 2, inAction: 3 },
  network: { inSnapshot: 3, inAction: 5 },
  task: { inSnapshot: 4, inAction: 4 },
  cluster: { inSnapshot: 5, inAction: 6 },
  secret: { inSnapshot: 6, inAction: 7 },
  resource: { inSnapshot: 7, inAction: 8 },
  extension: { inSnapshot: 8, inAction: 9 },
  config: { inSnapshot: 9, inAction: 10 },
  volume: { inSnapshot: 10, inAction: 11 },
} as const;

type Kind = keyof typeof kinds;

const kindNames = Object.keys(kinds) as Kind[];
const kindsInSnapshot = new Map<number, Kind>(kindNames.map((k) => [kinds[k].inSnapshot, k]));
const kindsInAction = new Map<number, Kind>(kindNames.map((k) => [kinds[k].inAction, k]));

/**
 * Fields whose unknown parts do no harm: a node's description and status, which Shoal's agent
 * reports again, and a service's previous spec, which would keep a setting after its removal.
 */
const ignoredFields: Partial<Record<Kind, readonly number[]>> = { node: [4, 5], service: [6] };
const namedObjectsMax = 5;
const shrink = 'remove what you do not need, and lower `docker swarm update --task-history-limit`';

interface Action {
  readonly verb: number;
  readonly kind: Kind;
  readonly id: string;
  readonly bytes: Uint8Array;
}

interface Named {
  readonly id: string;
  readonly spec?: { readonly annotations: Annotations | undefined } | undefined;
  readonly description?: { readonly hostname: string } | string | undefined;
}

function idOf(object: Uint8Array): string {
  const [first] = fieldsOf(object);
  if (first?.number !== 1) throw new RangeError('an object has no id');
  return Buffer.from(first.bytes).toString();
}

function nameOf({ id, spec, description }: Named): string {
  const hostname = typeof description === 'object' ? description.hostname : '';
  return printable(spec?.annotations?.name || hostname || id, 100);
}

function actionOf(action: Uint8Array, place: string): Action {
  const verb = fieldOf(action, 1)?.value ?? StoreActionKind.UNKNOWN;
  if (verb < StoreActionKind.STORE_ACTION_CREATE || verb > StoreActionKind.STORE_ACTION_REMOVE) {
    throw unknownFeature(`${place} has an action of type ${verb}`);
  }
  let found: Action | undefined;
  for (const { number, bytes } of fieldsOf(action)) {
    if (number === 1) continue;
    const kind = kindsInAction.get(number);
    if (kind === undefined) throw unknownFeature(`${place} has an object of type ${number}`);
    found = { verb, kind, id: idOf(bytes), bytes };
  }
  if (found === undefined) throw new RangeError('an action has no object');
  return found;
}

export class Objects {
  readonly #tables = new Map(kindNames.map((kind) => [kind, new Map<string, Uint8Array>()]));
  #count = 0;
  #bytes = 0;

  /** Adds the objects of a snapshot, which has a version (1), the members (2) and the store (3). */
  load(snapshot: Uint8Array, place: string): void {
    decoded(place, () => {
      for (const { number, value } of fieldsOf(snapshot)) {
        if (number > 3) throw unknownFeature(`${place} has the field ${number}`);
        if (number === 1 && value !== 0) throw unknownFeature(`${place} has version ${value}`);
      }
      for (const { number, bytes } of fieldsOf(fieldOf(snapshot, 3)?.bytes ?? noBytes)) {
        const kind = kindsInSnapshot.get(number);
        if (kind === undefined) throw unknownFeature(`${place} has an object of type ${number}`);
        this.#put(kind, idOf(bytes), bytes);
      }
    });
  }

  /**
   * Applies the actions (2) of a request. Like Docker, it skips the whole request if that creates
   * an object that exists, or changes one that does not.
   */
  apply(request: Uint8Array, place: string): void {
    const replaced: [Action, Uint8Array | undefined][] = [];
    decoded(place, () => {
      for (const { number, bytes } of fieldsOf(request)) {
        if (number > 2) throw unknownFeature(`${place} has the field ${number}`);
        if (number !== 2) continue;
        const action = actionOf(bytes, place);
        const before = this.#table(action.kind).get(action.id);
        if ((before === undefined) !== (action.verb === StoreActionKind.STORE_ACTION_CREATE)) {
          for (const [{ kind, id }, former] of replaced.reverse()) this.#put(kind, id, former);
          return;
        }
        replaced.push([action, before]);
        const isRemoval = action.verb === StoreActionKind.STORE_ACTION_REMOVE;
        // The copy lets go of the rest of the request.
        this.#put(action.kind, action.id, isRemoval ? undefined : new Uint8Array(action.bytes));
      }
    });
  }

  /**
   * Returns all objects, sorted by id. Throws if one has a field that Shoal does not know, because
   * it would lose that setting without notice. Tasks only repeat the settings of their services.
   */
  decode(version: number, place: string): StoreSnapshot {
    const unknown: string[] = [];
    const each = <T>(kind: Kind, decode: (bytes: Uint8Array) => T): T[] =>
      [...this.#table(kind)]
        .sort(([left], [right]) => (left < right ? -1 : 1))
        .map(([id, bytes]) => {
          // protobufjs reads the strings of a Buffer faster.
          const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
          return decoded(`${kind} ${printable(id, 100)} in ${place}`, () => decode(view));
        });
    const all = <T extends Named>(kind: Kind, read: (reader: Reader, end: number) => T): T[] =>
      each(kind, (bytes) => {
        const { value, unknownPath } = decodeStrictly(bytes, read, ignoredFields[kind] ?? []);
        const field = unknownPath?.join('.');
        if (field !== undefined) unknown.push(`${kind} ${nameOf(value)} has the field ${field}`);
        return value;
      });
    const store: StoreSnapshot = {
      clusters: all('cluster', readCluster),
      nodes: all('node', readNode),
      services: all('service', readService),
      networks: all('network', readNetwork),
      tasks: each('task', taskReader()),
      secrets: all('secret', readSecret),
      configs: all('config', readConfig),
      resources: all('resource', readResource),
      extensions: all('extension', readExtension),
      volumes: all('volume', readVolume),
      version,
      events: [],
      eventFloors: [],
    };
    if (unknown.length === 0) return store;
    const more = unknown.length - namedObjectsMax;
    const named = [...unknown.slice(0, namedObjectsMax), ...(more > 0 ? [`and ${more} more`] : [])];
    const remedy = 'use a newer Shoal, or remove the settings that came after Engine 29';
    throw unknownFeature(named.join(', '), remedy);
  }

  #table(kind: Kind): Map<string, Uint8Array> {
    return this.#tables.get(kind) as Map<string, Uint8Array>;
  }

  #put(kind: Kind, id: string, bytes: Uint8Array | undefined): void {
    const table = this.#table(kind);
    const before = table.get(id);
    this.#count += Number(bytes !== undefined) - Number(before !== undefined);
    this.#bytes += (bytes?.length ?? 0) - (before?.length ?? 0);
    if (this.#count > objectsMax) {
      throw tooLarge('the swarm has too many objects and tasks', String(objectsMax), shrink);
    }
    if (this.#bytes > stateBytesMax) {
      throw tooLarge('the objects of the swarm are too large', sizeText(stateBytesMax), shrink);
    }
    if (bytes === undefined) table.delete(id);
    else table.set(id, bytes);
  }
}
