/** Keys of Compose files that `docker stack deploy` ignores, deployed by `shoal stack deploy`. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { CommandResult } from '../support/command.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';

const deploySettings = { update_config: { monitor: '100ms' } };

/** Deploys services that each run a script once. `services` has their options by name. */
async function deploy(services: Readonly<Record<string, object>>): Promise<CommandResult> {
  const once = {
    image: 'busybox',
    restart: 'no',
    entrypoint: ['sh', '-ec'],
    deploy: deploySettings,
  };
  const entries = Object.entries(services).map(([name, own]) => [name, { ...once, ...own }]);
  const secrets = { key: { content: 'secret' } };
  const file = join(lab.directory, 'keys.yml');
  await writeFile(file, JSON.stringify({ services: Object.fromEntries(entries), secrets }));
  return lab.shoal('m1', 'stack', 'deploy', '--resolve-image', 'never', '-c', file, 'keys');
}

export function composeKeys(): void {
  after(() => lab.docker('m1', 'stack', 'rm', 'keys'));

  test('tmpfs, security_opt and network_mode → the containers have them, run once, and deploy exits with 0', async () => {
    const hostNamespace = (await lab.exec('m1', 'readlink', '/proc/self/ns/net')).stdout.trim();
    const { code, stderr } = await deploy({
      files: {
        read_only: true,
        tmpfs: ['/tmp', '/run', '/work:exec,size=1m,mode=750,uid=7'],
        secrets: ['key'],
        security_opt: ['no-new-privileges:true'],
        command: [
          'touch /tmp/a; test -s /run/secrets/key; test "$(stat -c %a.%u /work)" = 750.7; ' +
            'grep "NoNewPrivs:.1" /proc/1/status; ' +
            'grep " /work tmpfs" /proc/mounts | grep size=1024k | grep -v noexec',
        ],
      },
      host: {
        network_mode: 'host',
        deploy: { ...deploySettings, placement: { constraints: ['node.hostname==m1'] } },
        command: [`test "$(readlink /proc/self/ns/net)" = '${hostNamespace}'`],
      },
      none: { network_mode: 'none', ports: ['8091:80'], command: ['! grep eth /proc/net/dev'] },
    });
    assert.equal(code, 0, stderr);
    for (const name of ['files', 'host', 'none']) {
      const states = (await lab.tasks('m1', `keys_${name}`)).map(({ Status }) => Status.State);
      assert.deepEqual(states, ['complete'], name);
    }
  });

  test('a health check dials its service; a client uses container_name and a link → all resolve', async () => {
    const pages = ['shop-store', 'files', 'my.store'].map((host) => `http://${host}:5000/hostname`);
    const { code, stderr } = await deploy({
      'my.store': {
        init: true,
        container_name: 'shop-store',
        command: ['exec httpd -f -p 5000 -h /etc'],
        healthcheck: {
          test: 'wget -qO- http://my.store:5000/hostname',
          interval: '200ms',
          start_period: '1m',
        },
      },
      client: {
        links: ['my.store:files'],
        depends_on: { 'my.store': { condition: 'service_healthy' } },
        // The node may learn of the healthy task a moment after it has got the client.
        command: [`until wget -qO- ${pages.join(' ')}; do sleep 0.1; done`],
      },
      last: {
        depends_on: { client: { condition: 'service_completed_successfully' } },
        command: ['true'],
      },
    });
    assert.equal(code, 0, stderr);
  });

  test('restart: "no" and the command fails → deploy exits with 1 and says why', long, async () => {
    const { code, stderr } = await deploy({ seed: { command: ['exit 3'] } });
    assert.equal(code, 1);
    assert.match(stderr, /failed to deploy service keys_seed: .*non-zero exit \(3\)/s);
    assert.equal((await lab.tasks('m1', 'keys_seed')).length, 1);
  });
}
