/** A project in a folder, and a swarm whose worker has the volumes that a test gives it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from 'node:test';
import { must } from '#lib/assert';
import { piecesOf } from '#model/files/carried';
import { ownLevel } from '#model/levels/table';
import type { CarriedVolumeState, InspectMountsRequest } from '#proto/gen/shoal';
import {
  type ContainerSpec,
  EngineDescription,
  NodeDescription,
  NodeVolume,
} from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { managerId, workerId } from '#services/daemon/api/testing/objects';
import { type Outcome, shoal } from '../../../testing/shoal.ts';

type States = readonly Partial<CarriedVolumeState>[];

let harness: Harness;
let folder = '';
/** The carried volumes of the worker. */
let volumes: CarriedVolumeState[] = [];

/** A path in the first checkout. */
const at = (path: string): string => join(folder, 'one', path);

function write(files: Readonly<Record<string, string | Buffer>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text);
  }
}

async function deploy(flags = '', checkout = 'one', stack = 's'): Promise<Outcome> {
  const file = join(folder, checkout, 'compose.yml');
  const line = `stack deploy --resolve-image=never -d -c ${file} ${stack} ${flags}`;
  const outcome = await shoal(line.trim().split(' '), { socket: harness.socketPath });
  return { ...outcome, err: outcome.err.replaceAll(`${folder}/${checkout}/`, '') };
}

function setUnreported(states: States): void {
  volumes = states.map((one) => ({ name: '', isWritten: true, taken: '', declined: '', ...one }));
}

async function setVolumes(states: States, engineVersion = ''): Promise<void> {
  setUnreported(states);
  await harness.backend.store.update((tx) => {
    for (const node of tx.node.all()) {
      const own = node.id === workerId ? volumes : [];
      const description = NodeDescription.create({
        ...{ ...node.description, level: ownLevel },
        engine: EngineDescription.create({ engineVersion }),
        volumes: own.map(({ name }) => NodeVolume.create({ name, nodeBound: true })),
      });
      tx.update('node', { ...node, description });
    }
  });
}

const containerOf = (name: string): ContainerSpec =>
  must(harness.backend.store.view.service.where('name', name)[0]?.spec?.task?.container, name);

function archiveOf(service: string, key: string): Buffer {
  const { secret } = harness.backend.store.view;
  const pieces = piecesOf(containerOf(service), key);
  return Buffer.concat(pieces.flatMap(({ secretId }) => secret.get(secretId)?.spec?.data ?? []));
}

/** Gives each test of the present suite a new swarm and an empty project. */
export function pathsBench() {
  beforeEach(async () => {
    harness = await Harness.start();
    folder = mkdtempSync(join(tmpdir(), 'shoal-paths-'));
    await setVolumes([]);
    for (const id of [managerId, workerId]) {
      const inspectMounts = async ({ bindSources, volumes: names }: InspectMountsRequest) => ({
        sharedSources: [],
        missingSources: bindSources.filter((path) => !path.startsWith(`/${id}`)),
        volumes: id === workerId ? volumes.filter(({ name }) => names.includes(name)) : [],
      });
      harness.backend.agents.set(id, { inspectMounts } as Loose);
    }
  });
  afterEach(async () => {
    await harness.stop();
    rmSync(folder, { recursive: true });
  });
  return {
    ...{ at, write, deploy, setVolumes, setUnreported, containerOf, archiveOf },
    backend: () => harness.backend,
    socket: () => harness.socketPath,
    version: () => harness.backend.store.version,
  };
}
