/** Checks Docker's converted state, and cuts it into parts that fit into a call to the leader. */
import { messageOf, ShoalError } from '#lib/errors';
import { referencesOf, withDockerFacts } from '#model/takeover/records';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { StoreSnapshot, TakeoverPart } from '#proto/gen/swarm';

/** A call may have 4 MiB, and the last object of a part may add a log entry's 1.5 MiB. */
const partBytes = 512 * 1024;
/** Their ids travel in one call. */
const objectsMax = 100_000;
/** Docker's ids have 25 characters. */
const idPattern = /^[\w.-]{1,30}$/;

/** Each comes after those that it refers to. */
const tables = [
  'clusters',
  'nodes',
  'networks',
  'secrets',
  'configs',
  'services',
  'tasks',
  'resources',
] as const;

function notAState(reason: string): ShoalError {
  return new ShoalError('invalid_argument', `the body is not the state of a swarm: ${reason}`);
}

export function decodeState(bytes: Uint8Array): StoreSnapshot {
  let state: StoreSnapshot;
  try {
    state = StoreSnapshot.decode(bytes);
    const resources = state.resources.filter(({ kind }) => kind === replicaVolumes.kind);
    for (const resource of resources) replicaVolumes.of(resource);
    state = { ...state, resources };
  } catch (error) {
    throw notAState(messageOf(error));
  }
  if (state.clusters.length !== 1) throw notAState('it must have exactly one cluster');
  const ids = tables.flatMap((table) =>
    table === 'resources' ? [] : state[table].map(({ id }) => id),
  );
  if (!ids.every((id) => idPattern.test(id))) throw notAState('an object has no valid id');
  if (new Set(ids).size < ids.length) throw notAState('two objects have the same id');
  if (namedIds(state).length > objectsMax) {
    throw notAState(`it has more than ${objectsMax} objects beside its tasks`);
  }
  return state;
}

function namedIds({ nodes, services, networks, secrets, configs }: StoreSnapshot): string[] {
  return [...nodes, ...services, ...networks, ...secrets, ...configs].map(({ id }) => id);
}

/** The part with which a sync begins. It says what Docker still has. */
export function firstPart(state: StoreSnapshot): TakeoverPart {
  return TakeoverPart.create({
    clusterId: state.clusters[0]?.id ?? '',
    objects: StoreSnapshot.create({ version: state.version }),
    allIds: namedIds(state),
    isFirst: true,
  });
}

/** `moved` are the ids of the services whose groups have a record. */
export function* partsOf(
  whole: StoreSnapshot,
  moved: ReadonlySet<string>,
): Generator<TakeoverPart> {
  const state = { ...whole, services: withDockerFacts(whole) };
  const inDocker = state.services.filter(({ id }) => !moved.has(id));
  const needed = new Set(inDocker.flatMap(({ spec }) => referencesOf(spec)).map(({ id }) => id));
  for (const table of tables) {
    let batch: { readonly id: string }[] = [];
    let bytes = 0;
    for (const [index, object] of state[table].entries()) {
      batch.push(object);
      bytes += StoreSnapshot.encode(StoreSnapshot.create({ [table]: [object] })).length;
      if (bytes < partBytes && index < state[table].length - 1) continue;
      yield TakeoverPart.create({
        clusterId: state.clusters[0]?.id ?? '',
        objects: StoreSnapshot.create({ version: state.version, [table]: batch }),
        neededIds: batch.map(({ id }) => id).filter((id) => needed.has(id)),
      });
      [batch, bytes] = [[], 0];
    }
  }
}
