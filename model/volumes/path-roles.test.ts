import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepsData } from './folders.ts';
import { type PathRole, roleOfBind } from './path-roles.ts';

const examples: Readonly<Record<PathRole, readonly string[]>> = {
  data: [
    '/srv/db:/var/lib/postgresql/data',
    '/opt/data:/var/lib/mysql',
    '/srv/a:/b',
    '/srv/site:/var/www/html',
    '/srv/config/postgres:/var/lib/postgresql',
    '/srv/app-config:/data/app',
    '/etc/app:/data',
    '/srv/db:/etc/todos',
    '/srv/links:/etc/linkding/data/',
    '/srv/pihole:/etc/pihole',
    '/srv/traefik/acme.json:/etc/traefik/acme.json',
    '/srv/app/main.sqlite3:/app/config/main.sqlite3',
    '/srv/broker:/opt/kafka/logs',
    '/srv/zk:/datalog',
    '/srv/blog:/app/blog',
    '/run/media/disk/pg:/pg',
    '/var/lib/docker/volumes/pg/_data:/pg',
    '/usr/share/elasticsearch/data:/es',
    '/srv/{{.Task.Slot}}:/var/lib/mysql',
  ],
  settings: ['/srv/sonarr:/config', '/srv/sonarr/config:/config/'],
  configuration: [
    '/srv/nginx/nginx.conf:/etc/nginx/nginx.conf',
    '/data/nginx:/etc/nginx',
    '/srv/vhosts:/etc/nginx/conf.d',
    '/srv/resty:/usr/local/openresty/nginx/conf',
    '/srv/proxy:/usr/local/etc/haproxy',
    '/etc/letsencrypt:/etc/letsencrypt',
    '/etc/app:/settings',
    '/srv/Caddyfile:/srv/Caddyfile',
    '/srv/mailer:/opt/streamer/config/mailer.json',
    '/srv/es.yml:/usr/share/elasticsearch/config/elasticsearch.yml',
    '/srv/mq.conf:/var/lib/rabbitmq/rabbitmq.conf',
    '/srv/init.sql:/docker-entrypoint-initdb.d/init.sql',
    '/home/ops/.aws:/root/.aws',
  ],
  logs: [
    '/data/nginx/logs:/var/log/nginx',
    '/srv/out:/opt/streamer/log',
    '/var/log/app:/app/out',
    '/srv/access.log:/access.log',
    '/srv/minecraft/logs:/server/logs',
  ],
  system: [
    '/var/run/docker.sock:/var/run/docker.sock',
    '/var/snap/lxd/unix.socket:/lxd',
    '/srv/php:/run/php',
    '/etc/localtime:/etc/localtime',
    '/usr/bin/docker:/usr/bin/docker',
    '/lib/modules:/lib/modules',
    '/var/lib/docker/volumes/:/var/lib/docker/volumes',
    '/var/lib/sss/pipes:/var/lib/sss/pipes',
    '/srv/{{.Task.ID}}:/data',
  ],
};

for (const [role, binds] of Object.entries(examples)) {
  test(`roleOfBind: the paths of real stacks → ${role}`, () => {
    for (const bind of binds) {
      const [source = '', target = ''] = bind.split(':');
      assert.equal(roleOfBind({ source, target }), role, bind);
    }
  });
}

test('keepsData: the node has looked → that counts, and a kind of a later version keeps the data', () => {
  const [db, etc] = [
    { source: '/srv/a/', target: '/data' },
    { source: '/srv/a', target: '/etc/app' },
  ];
  assert.deepEqual([keepsData(db), keepsData(etc)], [true, false]);
  assert.equal(keepsData(db, { '/srv/a': 'shared' }), false);
  assert.equal(keepsData(etc, { '/srv/a': 'data' }), true);
  assert.equal(keepsData(etc, { '/srv/a': 'later' }), true);
  assert.equal(keepsData({ source: '/srv/a', target: '/config' }), true);
});
