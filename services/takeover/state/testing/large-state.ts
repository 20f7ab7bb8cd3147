/** Makes the state folder of a large swarm, from copies of a service of a real Engine. */
import { join } from 'node:path';
import { assert } from '#lib/assert';
import { newId } from '#lib/ids';
import { seededRandom } from '#lib/random';
import { type Service, type StoreSnapshot, type Task, TaskState } from '#proto/gen/swarm';
import { readDockerState } from '../read-state.ts';
import { withSample } from './samples.ts';
import { action, LogWriter, memberFiles, writeFolder } from './writer.ts';

const replicas = 3;
/** Docker's default limit of the history of each replica. */
const tasksPerReplica = 5;
/** Docker's default distance between snapshots, and so the longest log. */
const entries = 10_000;
const servicesPerNetwork = 10;

const random = seededRandom(1);

/** Replaces these texts in all strings of an object. */
function copyOf<T>(value: T, texts: readonly (readonly [string, string])[]): T {
  if (typeof value === 'string') {
    return texts.reduce<string>((text, [from, to]) => text.replaceAll(from, to), value) as T;
  }
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((each) => copyOf(each, texts)) as T;
  const fields = Object.entries(value).map(([name, each]) => [name, copyOf(each, texts)]);
  return Object.fromEntries(fields);
}

function historyOf(task: Task): Task[] {
  return Array.from({ length: replicas * tasksPerReplica }, (_, at) => {
    const state = at < replicas ? TaskState.RUNNING : TaskState.SHUTDOWN;
    const status = task.status && { ...task.status, state };
    return { ...task, id: newId(random), slot: (at % replicas) + 1, desiredState: state, status };
  });
}

function named({ spec, ...service }: Service, name: string): Service {
  assert(spec?.annotations !== undefined, 'a service has a name');
  const annotations = { ...spec.annotations, name };
  return { ...service, spec: { ...spec, annotations, replicated: { replicas } } };
}

/** Each copy of `db` has a volume, a secret and a network that it shares with a few others. */
function grown(store: StoreSnapshot, count: number): StoreSnapshot {
  const db = store.services.find(({ spec }) => spec?.annotations?.name === 'db');
  const task = store.tasks.find(({ serviceId }) => serviceId === db?.id);
  const back = store.networks.find(({ spec }) => spec?.annotations?.name === 'back');
  assert(db !== undefined && task !== undefined && back !== undefined, 'the sample has them');
  const networks = store.networks.filter((network) => network !== back);
  const services: Service[] = [];
  const tasks: Task[] = [];
  let ofNetwork: [string, string][] = [];
  for (let at = 0; at < count; at++) {
    if (at % servicesPerNetwork === 0) {
      const number = at / servicesPerNetwork;
      const subnet = `10.${50 + (number >> 8)}.${number & 0xff}.`;
      ofNetwork = [
        [back.id, newId(random)],
        ['10.50.0.', subnet],
      ];
      const vxlanId = back.driverState?.options['com.docker.network.driver.overlay.vxlanid_list'];
      const own: [string, string][] = [
        ['back', `back${number}`],
        [`${vxlanId}`, `${Number(vxlanId) + number}`],
      ];
      networks.push(copyOf(back, [...own, ...ofNetwork]));
    }
    const texts: [string, string][] = [
      [db.id, newId(random)],
      ['db_data', `data${at}`],
      ...ofNetwork,
    ];
    services.push(named(copyOf(db, texts), `db${at}`));
    tasks.push(...historyOf(copyOf(task, texts)));
  }
  return { ...store, networks, services, tasks };
}

/**
 * Writes `dockerRoot/swarm`: a snapshot with `services` services and 15 tasks for each, and a log of
 * 10,000 entries that update tasks. No Engine can run on it.
 */
export async function writeLargeState(dockerRoot: string, services: number): Promise<void> {
  const sample = await withSample('plain', ({ swarmDir }) => readDockerState(swarmDir, undefined));
  const store = grown(sample.store, services);
  const log = new LogWriter();
  log.index = store.version;
  log.snapshot(store);
  for (let at = 0; at < entries; at++) {
    log.entry(action('update', { task: store.tasks[at % store.tasks.length] })).commit();
  }
  const files = new Map([...memberFiles(sample.member), ...log.files()]);
  await writeFolder(join(dockerRoot, 'swarm'), files);
}
