import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { ShoalError } from '#lib/errors';
import { ensureAppArmor } from './apparmor.ts';
import { parseHardLimits, probeNode, ulimitCeilings } from './probe.ts';

const limits = [
  'Limit                     Soft Limit           Hard Limit           Units     ',
  'Max cpu time              unlimited            unlimited            seconds   ',
  'Max open files            1024                 20000                files     ',
  'Max nice priority         0                    0                    ',
].join('\n');

it('hard limits: /proc/self/limits → values by Docker’s names', () => {
  assert.deepEqual(parseHardLimits(limits), {
    cpu: Number.POSITIVE_INFINITY,
    nofile: 20_000,
    nice: 0,
  });
});

it('ulimits: with CAP_SYS_RESOURCE → the kernel’s maximum; without → own hard limits', () => {
  const all = 'CapPrm:\t000001ffffffffff\nCapEff:\t000001ffffffffff\n';
  assert.deepEqual(ulimitCeilings(limits, all, 1_048_576), { nofile: 1_048_576 });
  const few = 'CapPrm:\t000001ffffffffff\nCapEff:\t000001fffeffffff\n';
  assert.equal(ulimitCeilings(limits, few, 1_048_576).nofile, 20_000);
});

/** Calls `use` with a directory that has these files. */
async function withFiles<T>(
  files: Readonly<Record<string, string>>,
  use: (root: string) => Promise<T>,
): Promise<T> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-node-'));
  try {
    for (const [path, content] of Object.entries(files)) {
      await mkdir(dirname(join(root, path)), { recursive: true });
      await writeFile(join(root, path), content);
    }
    return await use(root);
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

it('probe: cgroup v2 without memory controller, throttling counters → detected', async () => {
  const files = {
    'proc/self/mountinfo': '30 25 0:26 / /sys/fs/cgroup rw shared:9 - cgroup2 cgroup2 rw',
    'proc/self/cgroup': '0::/system.slice/shoald.service\n',
    'proc/self/limits': limits,
    'proc/self/status': 'CapEff:\t000001ffffffffff\nCapBnd:\t000001fffeffffff\n',
    'proc/sys/fs/nr_open': '1048576\n',
    'proc/sys/kernel/cap_last_cap': '40\n',
    'proc/sys/kernel/seccomp/actions_avail': 'kill_process allow\n',
    'sys/fs/cgroup/cgroup.controllers': 'cpuset cpu io pids\n',
    'sys/devices/system/cpu/cpu0/thermal_throttle/core_throttle_count': '0\n',
    'sys/devices/system/cpu/cpu1/online': '1\n',
    'sys/devices/system/cpu/cpufreq/boost': '1\n',
  };
  const { info, warnings } = await withFiles(files, (root) =>
    probeNode('arm64', root, async () => assert.fail('no AppArmor, no profile')),
  );
  assert.deepEqual(info, {
    architecture: 'arm64',
    cgroupVersion: 2,
    controllers: new Set(['cpuset', 'cpu', 'io', 'pids']),
    hasSwapLimit: false,
    hasIoWeight: true,
    hasRealtimeLimit: false,
    ulimitCeilings: { nofile: 1_048_576 },
    capabilityLast: 40,
    withheldCapabilities: ['CAP_SYS_RESOURCE'],
    initPath: undefined,
    hasSeccomp: true,
    appArmorProfile: undefined,
    thermalPaths: ['/sys/devices/system/cpu/cpu0/thermal_throttle'],
  });
  assert.deepEqual(warnings, []);
});

describe('AppArmor profile of containers', () => {
  /**
   * Runs `ensureAppArmor` on a node with these files. Returns the state and the loaded profiles.
   */
  const ensure = async (files: Readonly<Record<string, string>>, refusal?: string) => {
    const loaded: string[] = [];
    const state = await withFiles(files, (root) =>
      ensureAppArmor(root, async (profile) => {
        if (refusal !== undefined) throw new Error(refusal);
        loaded.push(profile);
      }),
    );
    return { ...state, loaded };
  };
  const enabled = { 'sys/module/apparmor/parameters/enabled': 'Y\n' };
  const profiles = 'sys/kernel/security/apparmor/profiles';

  it('kernel without AppArmor → no profile, no warning', async () => {
    const none = { profile: undefined, warning: undefined, loaded: [] };
    assert.deepEqual(await ensure({}), none);
    assert.deepEqual(await ensure({ 'sys/module/apparmor/parameters/enabled': 'N\n' }), none);
  });
  it('loading times out twice → repeated, and containers get the profile', async () => {
    let attempts = 0;
    const load = async (): Promise<void> => {
      if (++attempts <= 2) throw new ShoalError('deadline_exceeded', 'it took too long');
    };
    const state = await withFiles(enabled, (root) => ensureAppArmor(root, load));
    assert.deepEqual(state, { profile: 'docker-default', warning: undefined });
  });
  const present = { ...enabled, [profiles]: 'docker-default (enforce)\n' };
  const engine = (pids: string) => ({ 'proc/7/status': `Name:\tdockerd\nNSpid:\t${pids}\n` });
  it('a profile of an earlier daemon → replaced, also beside an Engine in a container', async () => {
    const others = { 'etc/apparmor.d/abi/3.0': '', 'etc/apparmor.d/x': 'peer=docker-default ,' };
    const { profile, loaded } = await ensure({ ...present, ...others, ...engine('7\t1') });
    assert.deepEqual([profile, loaded.length], ['docker-default', 1]);
  });
  it('the profile of a running Engine, or of the operator → used unchanged', async () => {
    const own = { 'etc/apparmor.d/docker': '# Ours.\nprofile "docker-default" flags=(x) {\n}\n' };
    for (const files of [engine('7'), own]) {
      const { profile, loaded } = await ensure({ ...present, ...files });
      assert.deepEqual([profile, loaded], ['docker-default', []]);
    }
  });
  it('replacing fails → containers keep the loaded profile, with a warning', async () => {
    const { profile, warning } = await ensure(present, 'no memory');
    assert.equal(profile, 'docker-default');
    assert.match(warning ?? '', /cannot be replaced \(no memory\)/);
  });
  it('signals and tracing → allowed for its own label, alone or stacked on "unconfined"', async () => {
    const [text = ''] = (await ensure(enabled)).loaded;
    for (const rule of [/signal \(send, receive\) peer=(.*),/g, /ptrace \(.*\) peer=(.*),/g]) {
      assert.deepEqual(
        [...text.matchAll(rule)].map(([, peer]) => peer),
        ['"docker-default"', '"docker-default//&unconfined"'],
      );
    }
  });
  it('profile not loaded → rendered for the node’s AppArmor library and loaded', async () => {
    const files = { ...enabled, [profiles]: 'docker-default-x (enforce)\n' };
    const bare = await ensure(files);
    assert.equal(bare.profile, 'docker-default');
    assert.match(bare.loaded[0] ?? '', /^@\{PROC\}=\/proc\/\nprofile docker-default /);
    assert.match(bare.loaded[0] ?? '', /deny mount,/);
    const rich = await ensure({
      ...files,
      'etc/apparmor.d/abi/3.0': '',
      'etc/apparmor.d/tunables/global': '',
      'etc/apparmor.d/abstractions/base': '',
      'proc/self/attr/current': 'shoald (enforce)\n',
    });
    assert.match(rich.loaded[0] ?? '', /^abi <abi\/3.0>,\ninclude <tunables\/global>\n/);
    assert.match(rich.loaded[0] ?? '', /signal \(receive\) peer="shoald",/);
  });
  it('loading fails → containers run without a profile, and a warning says what to do', async () => {
    const { profile, warning } = await ensure(enabled, 'spawn apparmor_parser ENOENT');
    assert.equal(profile, undefined);
    assert.match(warning ?? '', /without AppArmor: .*ENOENT.*install the package apparmor/);
  });
});
