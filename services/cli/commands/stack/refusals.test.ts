import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { stringify } from 'yaml';
import { ownLevel } from '#model/levels/table';
import { EngineDescription, NodeDescription } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { inFileTerms } from '#services/workflows/deploy/stack/refusals';
import { type Outcome, shoal } from '../../testing/shoal.ts';

/** The options of the service `web`, the key that the refusal names, and further sections. */
type Case = readonly [options: object, key: string, sections?: object];

const web = 'services.web';
const onNetwork = (n: object, key: string): Case => [
  { networks: ['n'] },
  `networks.n${key}`,
  { networks: { n } },
];
const withVolume = (v: object, key: string): Case => [
  { volumes: ['/first', 'v:/v'] },
  `volumes.v${key}`,
  { volumes: { v } },
];
const withData = (kind: string, k: object, key: string): Case => [
  { [kind]: ['k'] },
  `${kind}.k${key}`,
  { [kind]: { k } },
];
const deploying = (deploy: object, key: string): Case => [{ deploy }, `${web}.deploy.${key}`];
const labelled = (labels: object, name: string): Case => deploying({ labels }, `labels.${name}`);
const subnet = (text: string): object => ({ config: [{ subnet: text }] });
const lan = { driver: 'macvlan', driver_opts: { parent: 'eth0' } };

const cases: readonly Case[] = [
  [{ image: 'Upper/Case' }, `${web}.image`],
  [{ hostname: 'x'.repeat(70) }, `${web}.hostname`],
  [{ stop_signal: 'SIGNOPE' }, `${web}.stop_signal`],
  [{ working_dir: `/${'x'.repeat(5_000)}` }, `${web}.working_dir`],
  [{ oom_score_adj: 2_000 }, `${web}.oom_score_adj`],
  [{ cap_add: ['NOPE'] }, `${web}.cap_add`],
  [{ cap_add: ['CHOWN'], cap_drop: ['NOPE'] }, `${web}.cap_drop`],
  [{ sysctls: { 'vm.swappiness': 1 } }, `${web}.sysctls`],
  [{ ulimits: { nofile: { soft: 2, hard: 1 } } }, `${web}.ulimits`],
  [{ dns: ['nope'] }, `${web}.dns`],
  [{ extra_hosts: ['a:10.0.0.1', 'b:nope'] }, `${web}.extra_hosts[1]`],
  [{ environment: { Z: '{{.Nope}}', A: '1' } }, `${web}.environment.Z`],
  [{ environment: ['Z={{.Nope}}', 'A=1'] }, `${web}.environment[0]`],
  [{ healthcheck: { test: 'true', start_period: '1us' } }, `${web}.healthcheck.start_period`],
  [{ logging: { driver: 'nope' } }, `${web}.logging.driver`],
  [{ logging: { options: { 'max-size': 'lots' } } }, `${web}.logging`],
  [{ mem_limit: '1k' }, `${web}.mem_limit`],
  [{ mem_swappiness: 200 }, `${web}.mem_swappiness`],
  [{ scale: 10_000_000 }, `${web}.scale`],
  [{ ports: ['9000:80', '7000:80', '9001:80'] }, `${web}.ports[1]`],
  [{ ports: ['9000:80', '4789:53/udp'] }, `${web}.ports[1]`],
  [{ ports: ['9000:80', { target: 70_000 }] }, `${web}.ports[1]`],
  [{ ports: ['9000:80'], deploy: { endpoint_mode: 'dnsrr' } }, `${web}.ports`],
  [{ volumes: ['/a', '/srv:relative'] }, `${web}.volumes[1]`],
  [{ volumes: [{ type: 'npipe', source: 'a', target: '/a' }] }, `${web}.volumes[0]`],
  [{ volumes: [{ type: 'cluster', source: 'a', target: '/a' }] }, `${web}.volumes[0]`],
  [{ networks: { default: { aliases: ['a b'] } } }, `${web}.networks.default.aliases`],
  [{ labels: { 'shoal.nope': 'x' } }, `${web}.labels.shoal.nope`],
  [{ labels: ['a=b', 'shoal.secret-env=A=nope'] }, `${web}.labels[1]`],
  [
    { environment: { A: '1' }, secrets: [{ source: 'k', env: 'A' }] },
    `${web}.secrets`,
    { secrets: { k: { content: 'x' } } },
  ],
  deploying({ resources: { limits: { memory: '1k' } } }, 'resources.limits.memory'),
  deploying({ resources: { reservations: { cpus: '0.0001' } } }, 'resources.reservations.cpus'),
  deploying({ placement: { constraints: ['node.role==worker', '?'] } }, 'placement.constraints[1]'),
  deploying(
    { mode: 'global', placement: { max_replicas_per_node: 1 } },
    'placement.max_replicas_per_node',
  ),
  deploying({ mode: 'replicated-job', update_config: { delay: '1s' } }, 'update_config'),
  deploying({ rollback_config: { failure_action: 'rollback' } }, 'rollback_config.failure_action'),
  deploying({ labels: { 'shoal.scale.cpu': '70%' } }, 'labels'),
  labelled({ 'shoal.scale.max': '3' }, 'shoal.scale.max'),
  labelled({ 'shoal.schedule': 'x' }, 'shoal.schedule'),
  labelled({ 'shoal.route': 'a b' }, 'shoal.route'),
  labelled({ 'shoal.route': 'a.test' }, 'shoal.route'),
  withVolume({ driver_opts: { type: 'nfs' } }, '.driver_opts'),
  withVolume({ labels: { 'shoal.backup.schedule': 'x' } }, '.labels.shoal.backup.schedule'),
  onNetwork({ name: 'a.b' }, '.name'),
  onNetwork({ external: true }, ''),
  onNetwork({ driver: 'ipvlan' }, '.driver'),
  onNetwork({ driver: 'host' }, '.driver'),
  onNetwork({ driver: 'weave' }, '.driver'),
  onNetwork({ labels: { 'shoal.nope': 'x' } }, '.labels.shoal.nope'),
  onNetwork(
    { driver_opts: { 'com.docker.network.driver.mtu': 'x' } },
    '.driver_opts.com.docker.network.driver.mtu',
  ),
  onNetwork({ ipam: { driver: 'nope' } }, '.ipam.driver'),
  onNetwork({ ipam: subnet('10.9.0.1/24') }, '.ipam.config[0].subnet'),
  onNetwork({ ipam: subnet('10.8.0.0/24') }, '.ipam.config'),
  onNetwork({ ipam: subnet('fd00::/64'), enable_ipv6: false }, '.ipam.config[0].subnet'),
  onNetwork({ driver: 'macvlan' }, ''),
  onNetwork(lan, ''),
  onNetwork({ ...lan, attachable: true }, '.attachable'),
  ...['secrets', 'configs'].flatMap((kind) => [
    withData(kind, { external: true }, ''),
    withData(kind, { content: '' }, '.content'),
    withData(kind, { content: 'x', name: 'a b' }, '.name'),
    withData(kind, { content: 'x', template_driver: 'nope' }, '.template_driver'),
    withData(kind, { content: 'other', name: 'taken' }, ''),
  ]),
  withData('secrets', { driver: 'vault' }, '.driver'),
  [
    {},
    'configs.b',
    { configs: { a: { name: 'c', content: '1' }, b: { name: 'c', content: '2' } } },
  ],
];

const other = {
  services: { old: { image: 'a', ports: ['7000:80'], networks: ['n'] } },
  networks: { n: { ipam: subnet('10.8.0.0/24') } },
  secrets: { taken: { name: 'taken', content: 'x' } },
  configs: { taken: { name: 'taken', content: 'x' } },
};

describe('refusals of stack deploy', () => {
  let harness: Harness;
  const deploy = (input: string, ...more: string[]): Promise<Outcome> =>
    shoal(['stack', 'deploy', '-d', '--resolve-image=never', '-c', '-', ...more], {
      socket: harness.socketPath,
      input,
    });
  before(async () => {
    harness = await Harness.start();
    const plugins = [{ type: 'Log', name: 'json-file' }];
    const engine = EngineDescription.create({ engineVersion: '0.5.0', plugins });
    await harness.backend.store.update((tx) => {
      for (const node of tx.node.all()) {
        const description = NodeDescription.create({
          ...node.description,
          engine,
          level: ownLevel,
        });
        tx.update('node', { ...node, description });
      }
    });
    assert.equal((await deploy(stringify(other), 'other')).code, 0);
  });
  after(() => harness.stop());

  for (const [options, key, sections] of cases) {
    const file = { services: { web: { image: 'a', ...options } }, ...sections };
    test(`${JSON.stringify([options, sections]).slice(0, 150)} → names ${key}`, async () => {
      const text = stringify(file);
      const { code, err } = await deploy(text, '--dry-run', 's');
      const [, line, found] = /^Error: .*STDIN, line (\d+): (\S+): /m.exec(err) ?? [];
      assert.deepEqual([code, found], [1, key], err);
      const written = text.split('\n')[Number(line) - 1]?.trim() ?? '';
      const isItsLine = key.endsWith(']')
        ? /^- /.test(written)
        : key.endsWith(`.${written.replace('- ', '').split(':')[0]}`);
      assert.ok(isItsLine, `line ${line} is ${written}`);
      assert.doesNotMatch(err.replace(/"shoal [^"]*"/g, ''), /[ (]--?[a-z]/);
    });
  }

  test('an update, also in a dry run → the same place', async () => {
    const file = 'services:\n  old:\n    image: a\n    deploy:\n      mode: global\n';
    for (const flags of [[], ['--dry-run']]) {
      const { err } = await deploy(file, ...flags, 'other');
      assert.match(err, /update service other_old: STDIN, line 5: services.old.deploy.mode: /);
    }
  });

  test('a name that the swarm does not allow → the line, and what to rename', async () => {
    const { err } = await deploy('services:\n  web_: {image: a}', 's');
    assert.match(err, /line 2: services.web_: name must be valid .*: rename it, or the stack\n/);
  });

  test('the daemon is unavailable → no place, because the files are not the cause', async () => {
    const answers = {
      ...Object.fromEntries(
        ['networks', 'services', 'secrets', 'configs'].map((list) => [
          `GET /${list}`,
          { body: [] },
        ]),
      ),
      'POST /networks/create': { status: 503, body: { message: 'no leader' } },
    };
    const input = 'services: {a: {image: a}}\nnetworks: {default: {}}';
    const { err } = await shoal(['stack', 'deploy', '-c', '-', 's'], { answers, input });
    assert.match(err, /failed to create network s_default: no leader\n/);
  });
});

test('inFileTerms: flags → keys and labels, except in commands and values', () => {
  assert.equal(inFileTerms('add shoal.scale.cpu (--scale-cpu)'), 'add shoal.scale.cpu');
  assert.equal(
    inFileTerms(
      'use --update-order start-first (--release none), or "shoal x --force" for \'--driver\'',
    ),
    'use deploy.update_config.order start-first (the label shoal.release none), or "shoal x --force" for \'--driver\'',
  );
});
