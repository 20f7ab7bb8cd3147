import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { createContainer } from '#proto/gen/containerd/containers';
import { nodePlatform } from '../../images/registry-client/platform.ts';
import { plainHost, plainImage } from '../../oci/testing/inputs.ts';
import { emptyUserDatabase } from '../../oci/user.ts';
import { requestOf, withCode } from '../../runtime/testing/runtime-suite.ts';
import { Creator } from './creator.ts';
import type { ContainersDeps, ContainersOptions } from './deps.ts';
import { nameLabel, nameLabels, renderExtension, startedLabel } from './record.ts';
import { RecordStore } from './record-store.ts';

const layerChecks = { ensure: async () => {}, ensureBelow: async () => {} };

/** A container that has a record with these labels but no snapshot. */
function recordWithoutSnapshot(labels: Record<string, string>): {
  creator: Creator;
  prepared: string[];
} {
  const request = requestOf('c', 'web', ['x']);
  const stored = { request, commandLine: ['x'], stopSignal: 'SIGTERM', cgroupsPath: '/none' };
  const container = createContainer({ id: 'c', labels, extensions: renderExtension(stored) });
  const prepared: string[] = [];
  const snapshots = {
    mounts: async () => {
      throw new ShoalError('not_found', 'no such snapshot');
    },
    prepare: async ({ key, parent }: { key: string; parent: string }) => {
      prepared.push(`${key} on ${parent}`);
      return { mounts: [] };
    },
  };
  const connection = { clients: { snapshots, containers: { get: async () => ({ container }) } } };
  const store = {
    find: async () => ({ targetDigest: 'sha256:t' }),
    details: async () => ({ chainId: 'sha256:chain' }),
  };
  const deps = { connection, store, layerChecks } as unknown as ContainersDeps;
  const options = { snapshotter: 'overlayfs' } as ContainersOptions;
  return { creator: new Creator(options, deps, new RecordStore(deps.connection)), prepared };
}

test('creation was interrupted after the record → the start creates the snapshot', async () => {
  const { creator, prepared } = recordWithoutSnapshot({});
  assert.deepEqual(await creator.mounts('c'), []);
  assert.deepEqual(prepared, ['c on sha256:chain']);
});

test('memory limit on a kernel without the controller → created, with a warning in the log', async () => {
  const warnings: string[] = [];
  const connection = {
    clients: {
      containers: { create: async () => ({}) },
      snapshots: { prepare: async () => ({ mounts: [] }) },
    },
  };
  const deps = {
    mappedMounts: { folderOf: (id: string) => id },
    connection,
    layerChecks,
    store: {
      find: async () => ({}),
      details: async () => ({ config: { ...plainImage, platform: nodePlatform('x64') } }),
    },
    runtimes: { choose: async () => ({ name: 'runc', binary: '' }) },
    users: { read: async () => emptyUserDatabase },
    info: { ...plainHost, controllers: new Set() },
    logger: { ...nullLogger, warn: (message: string) => warnings.push(message) },
    emit: () => {},
  } as unknown as ContainersDeps;
  const options = { snapshotter: 'overlayfs', cgroupParent: '/shoal' } as ContainersOptions;
  const creator = new Creator(options, deps, new RecordStore(deps.connection));
  const request = requestOf('c', 'web', ['x']);
  const resources = { ...request.resources, memoryBytes: 64 * 1024 * 1024 };
  await creator.create({ ...request, resources });
  assert.equal(warnings.length, 1);
  assert.match(warnings[0] ?? '', /^the memory limit is ignored/);
});

test('a user namespace, and a file in the image that it could not read → refused', async () => {
  const deps = {
    layerChecks,
    store: {
      find: async () => ({}),
      details: async () => ({ config: { ...plainImage, platform: nodePlatform('x64') } }),
    },
    runtimes: { choose: async () => ({ name: 'runc', binary: '' }) },
    owners: { obstacle: async () => 'a file is closed' },
  } as unknown as ContainersDeps;
  const creator = new Creator({} as ContainersOptions, deps, new RecordStore(deps.connection));
  await assert.rejects(
    creator.create(requestOf('c', 'web', ['x'], { firstId: 0x7000_0000 })),
    /cannot have its own user namespace, because a file is closed/,
  );
});

test("labels in containerd → the container's name and owners, and nothing that it would refuse", () => {
  const service = { 'com.docker.swarm.service.name': 'db' };
  const others = {
    'containerd.io/restart.status': 'running',
    'com.docker.stack.namespace': 'x'.repeat(5000),
  };
  const request = {
    ...requestOf('c', 'web', ['x']),
    name: 'db.1',
    labels: { ...service, ...others },
  };
  assert.deepEqual(nameLabels(request), { ...service, [nameLabel]: 'db.1' });
});

test('snapshot of a container that has run is missing → not_found, no new snapshot', async () => {
  const { creator, prepared } = recordWithoutSnapshot({
    [startedLabel]: '2026-01-01T00:00:00.000Z',
  });
  await assert.rejects(creator.mounts('c'), withCode('not_found'));
  assert.deepEqual(prepared, []);
});
