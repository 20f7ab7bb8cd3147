import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { problemsOf } from '#services/daemon/options/load';
import { findingJson } from '../finding.ts';
import { readEngineOptions } from './engine-options.ts';
import { type OptionsInfo, type Translation, translateOptions } from './translate.ts';

const plainInfo: OptionsInfo = {
  Name: 'w1',
  DockerRootDir: '/var/lib/docker',
  LoggingDriver: 'json-file',
  RegistryConfig: {
    InsecureRegistryCIDRs: ['127.0.0.0/8'],
    IndexConfigs: { 'docker.io': { Secure: true } },
  },
};

async function machine(context: TestContext) {
  const proc = await mkdtemp(join(tmpdir(), 'shoal-dockerd-'));
  context.after(() => rm(proc, { recursive: true }));
  const configFile = join(proc, 'daemon.json');
  return {
    configFile,
    run: async (pid: number, line: string, environment = '', root = '/'): Promise<void> => {
      const folder = join(proc, String(pid));
      await mkdir(folder);
      await writeFile(join(folder, 'comm'), 'dockerd\n');
      await writeFile(join(folder, 'cmdline'), `dockerd ${line} `.replaceAll(' ', '\0'));
      await writeFile(join(folder, 'environ'), `${environment}\0`);
      await symlink(proc, join(folder, 'cwd'));
      await symlink(root, join(folder, 'root'));
    },
    translate: async (info: Partial<OptionsInfo> = {}): Promise<Translation> => {
      const engine = { get: async <T>() => ({ ...plainInfo, ...info }) as T };
      return translateOptions(await readEngineOptions(engine, { proc, configFile }), problemsOf);
    },
  };
}

const problems = ({ findings }: Translation): string => findings.map((f) => f.Text).join('\n');

test('Engine settings: as its package starts it → nothing to take, nothing to say', async (context) => {
  const { run, translate } = await machine(context);
  await run(7, '-H fd:// --containerd=/run/containerd/containerd.sock');
  assert.deepEqual(await translate(), { settings: {}, findings: [] });
});

test('Engine settings: a protection is not taken over → a move opens access', async (context) => {
  const { run, translate, configFile } = await machine(context);
  await writeFile(configFile, JSON.stringify({ 'selinux-enabled': true, bip: '10.9.0.1/24' }));
  await run(7, '-H fd://');
  const { findings } = await translate();
  assert.deepEqual(
    findings.map(({ Harm }) => Harm),
    ['none', 'access'],
  );
});

test("Engine settings: the operator's AppArmor profile, by key or flag → a move opens access", async (context) => {
  for (const isFlag of [false, true]) {
    const { run, translate, configFile } = await machine(context);
    if (!isFlag) await writeFile(configFile, JSON.stringify({ 'apparmor-profile': '/etc/own' }));
    await run(7, isFlag ? '--apparmor-profile /etc/own' : '-H fd://');
    const { findings } = await translate();
    assert.deepEqual(
      findings.map(({ Text, Harm }) => [Text.includes('apparmor-profile'), Harm]),
      [[true, 'access']],
    );
  }
});

test('Engine settings: Docker from the snap → a warning against its removal', async (context) => {
  const { translate } = await machine(context);
  const { findings } = await translate({ DockerRootDir: '/var/snap/docker/common/var-lib-docker' });
  assert.match(findings.map(({ Remedy }) => Remedy).join(), /Do not remove the snap/);
});

test('Engine settings: file, flags, environment and info → one daemon.json', async (context) => {
  const { run, translate, configFile } = await machine(context);
  const file = JSON.stringify({
    labels: ['not=loaded'],
    'log-opts': { 'max-size': '1m' },
    ...{ bip: '172.26.0.1/16', 'metrics-addr': ':9323', 'live-restore': false, iptables: false },
  });
  const flags = '--dns 10.0.0.1,10.0.0.2 --icc=false --init --default-ulimit nofile=1:2 --mtu=1400';
  await run(5, '--data-root /other --dns 10.9.9.9');
  await run(6, '--dns 10.8.8.8', '', tmpdir());
  await run(7, `--config-file daemon.json ${flags} -Htcp://:2375`, 'http_proxy=http://u:p@proxy:1');
  const marked = `\uFEFF${file}\r\n`;
  for (const bytes of [file, marked, Buffer.from(marked, 'utf16le')]) {
    await writeFile(configFile, bytes);
    const result = await translate({
      Labels: ['disk=ssd'],
      RegistryConfig: {
        InsecureRegistryCIDRs: ['127.0.0.0/8', '10.0.0.0/8'],
        IndexConfigs: { 'hub:5000': { Secure: false } },
      },
    });
    assert.deepEqual(result.settings, {
      labels: ['disk=ssd'],
      'insecure-registries': ['10.0.0.0/8', 'hub:5000'],
      'log-driver': 'json-file',
      'log-opts': { 'max-size': '1m' },
      'default-ulimits': { nofile: { Name: 'nofile', Soft: 1, Hard: 2 } },
      proxies: { 'http-proxy': 'http://u:p@proxy:1' },
      ...{ dns: ['10.0.0.1', '10.0.0.2'], icc: false, init: true, mtu: 1400 },
    });
    const listed = /"bip".*\n.*"metrics-addr".*\n.*tcp:.*\n.*"iptables".*$/;
    assert.match(problems(result), listed);
    assert.doesNotMatch(problems(result), /live-restore/);
  }
});

test('Engine settings: no process, or a damaged file → those of info, and a finding', async (context) => {
  const { run, translate, configFile } = await machine(context);
  assert.match(problems(await translate()), /no process dockerd/);
  await run(7, '--mtu 1400');
  await writeFile(configFile, '{"dns": [],}');
  const result = await translate({ Labels: ['a=b'] });
  assert.deepEqual(result.settings, { labels: ['a=b'], mtu: 1400 });
  assert.match(problems(result), /daemon\.json is not JSON/);
});

test('Engine settings: user namespaces → block; an unknown log driver → differs', async (context) => {
  const { run, translate } = await machine(context);
  await run(7, '--userns-remap default');
  const result = await translate({ SecurityOptions: ['name=userns'], LoggingDriver: 'awslogs' });
  assert.deepEqual(
    result.findings.map((finding) => findingJson(finding).severity),
    ['blocks', 'differs'],
  );
  assert.deepEqual(result.settings, {});
});

test('Engine settings: before Docker 29 → the lower limit of open files is named, unless one is set', async (context) => {
  const { run, translate, configFile } = await machine(context);
  await run(7, '-H fd://');
  const old = { ServerVersion: '20.10.24+dfsg1' };
  assert.match(problems(await translate(old)), /1,024 open files/);
  assert.equal(problems(await translate({ ServerVersion: '29.0.0' })), '');
  const nofile = { Name: 'nofile', Soft: 9000, Hard: 9000 };
  await writeFile(configFile, JSON.stringify({ 'default-ulimits': { nofile } }));
  assert.equal(problems(await translate(old)), '');
});
