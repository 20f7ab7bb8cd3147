import assert from 'node:assert/strict';
import { must } from '#lib/assert';
import type { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { story } from '#manager/tasks/scheduler/volumes/testing/stories';
import { stackLabel } from '#model/access/roles';
import { type ContainerSpec, MountVolumeOptions } from '#proto/gen/swarm';
import { adviceOf } from './advice.ts';

function edit(
  { store }: DataCluster,
  name: string,
  change: (container: ContainerSpec) => Partial<ContainerSpec>,
): Promise<unknown> {
  return store.update((tx) => {
    const service = must(tx.service.where('name', name)[0], 'it exists');
    const spec = must(service.spec, 'it has a spec');
    const task = must(spec.task, 'it has a template');
    const former = must(task.container, 'it runs containers');
    const container = { ...former, ...change(former) };
    tx.update('service', { ...service, spec: { ...spec, task: { ...task, container } } });
  });
}

story(
  'advice: a replicated database → no backup is missing if its dump has one',
  async (cluster) => {
    const labels = { [stackLabel]: 'shop' };
    await cluster.deploy({ labels, replicas: 2, sources: ['db-{{.Task.Slot}}'] });
    await cluster.deploy({ labels, sources: ['dump'] }, 'dump');
    await cluster.run();
    const unsaved = (): string[] =>
      adviceOf(cluster.store.view, 0, [])
        .filter(({ kind }) => kind === 'no-backup')
        .map(({ objectName }) => objectName)
        .sort();
    const checkReadiness = (is: boolean): Promise<unknown> =>
      edit(cluster, 'db', () => ({ labels: is ? { 'shoal.ready-http': ':80/' } : {} }));
    await checkReadiness(true);
    assert.deepEqual(unsaved(), ['db', 'dump']);
    const volumeOptions = MountVolumeOptions.create({
      labels: { 'shoal.backup.schedule': '@daily' },
    });
    await edit(cluster, 'dump', ({ mounts }) => ({
      mounts: mounts.map((mount) => ({ ...mount, volumeOptions })),
    }));
    assert.deepEqual(unsaved(), []);
    await checkReadiness(false);
    assert.deepEqual(unsaved(), ['db'], 'replicas without a ready check form no cluster');
    await checkReadiness(true);
    await edit(cluster, 'dump', () => ({ image: 'other' }));
    assert.deepEqual(unsaved(), ['db'], 'another program does not dump the database');
  },
);
