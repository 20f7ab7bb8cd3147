/** The examples on one guest with AppArmor, whose containers have user namespaces by default. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { examples } from '../e2e/apps/examples.ts';
import { domain, exampleFile, password } from '../e2e/apps/lab.ts';
import { eventually, type VmLab } from './lab.ts';

/** By example: the services that want a node for each replica. */
const spread: Readonly<Record<string, readonly string[]>> = {
  galera: ['db'],
  'redis-ha': ['redis', 'sentinel'],
  'postgres-ha': ['db', 'etcd'],
};

function fileWith(lab: VmLab, name: string, text: string): string {
  const file = join(lab.directory, name);
  writeFileSync(file, text);
  return file;
}

/** A task runs only once it is healthy, and a service starts only after the migration that it needs. */
function awaitServices(lab: VmLab): Promise<boolean> {
  return eventually('all services run', async () => {
    const services = await lab.get<ServiceJson[]>('m1', '/services?status=true');
    const waiting = services.filter(
      ({ Spec, ServiceStatus: status }) =>
        Spec.Mode?.Replicated && status?.RunningTasks !== status?.DesiredTasks,
    );
    assert.deepEqual(
      waiting.map(({ Spec }) => Spec.Name),
      [],
    );
    return true;
  });
}

async function assertProtected(lab: VmLab): Promise<void> {
  const script = `for pid in $(shoal inspect -f '{{.State.Pid}}' $(shoal ps -q)); do
    echo $(cat /proc/$pid/attr/current /proc/$pid/uid_map)
  done`;
  for (const line of (await lab.sh('m1', script)).split('\n')) {
    assert.match(line, /^docker-default \(enforce\) 0 \d{10} 65536$/);
  }
}

export function userns(lab: VmLab): void {
  const loaded = new Set<string>();
  const createSecret = (name: string) =>
    lab.cli(`secret create ${name}`, fileWith(lab, 'password', password));
  before(async () => {
    lab.environment.DOMAIN = domain;
    await eventually('the default is set', () => lab.cli('swarm update --default-userns private'));
    await createSecret('backups');
    await lab.cli('backup target create local --password-secret backups --url /var/backups/shoal');
  });
  for (const [name, { stack, images, secrets, flags = [], hasHostAccess }] of Object.entries(
    examples,
  )) {
    if (hasHostAccess) continue;
    test(`${name} → its services run, confined and without the node's root`, async (t) => {
      for (const image of new Set(images).difference(loaded)) await lab.loadApp('m1', image);
      for (const image of images) loaded.add(image);
      for (const secret of secrets) await createSecret(`${stack}_${secret}`);
      const together = { deploy: { placement: { max_replicas_per_node: 3 } } };
      const services = Object.fromEntries((spread[name] ?? []).map((one) => [one, together]));
      const override = fileWith(lab, 'together.yml', JSON.stringify({ services }));
      t.after(() => lab.cli(`stack rm ${stack}`));
      await lab.cli(
        `stack deploy --detach -c ${exampleFile(name)} -c ${override} ${stack}`,
        ...flags,
      );
      await awaitServices(lab);
      await assertProtected(lab);
    });
  }
}
