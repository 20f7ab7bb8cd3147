import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { withCode } from '../runtime/testing/runtime-suite.ts';
import type { ContainerRequest, MountRequest } from '../runtime/types.ts';
import { ignoredLimits } from './limits.ts';
import { renderSpec, type SpecInput, specJson } from './spec.ts';
import { plainHost, plainImage, plainRequest } from './testing/inputs.ts';
import { emptyUserDatabase } from './user.ts';

const input: SpecInput = {
  request: plainRequest(),
  image: plainImage,
  users: emptyUserDatabase,
  info: plainHost,
  cgroupParent: '/shoal',
};

/** Compares the spec with the file in testdata, without the long seccomp filter. */
async function assertGolden(name: string, changes: Partial<SpecInput>): Promise<void> {
  const parsed = JSON.parse(specJson(renderSpec({ ...input, ...changes })));
  delete parsed.linux.seccomp;
  const path = join(import.meta.dirname, 'testdata', `${name}.json`);
  assert.equal(`${JSON.stringify(parsed, null, 2)}\n`, await readFile(path, 'utf8'));
}

it('spec: minimal request → the defaults', () => assertGolden('plain', {}));

it('spec: a limit on the run → a hook gets it in seconds', () => {
  const { hooks } = renderSpec({ ...input, request: plainRequest({ runMsMax: 185_000 }) });
  assert.deepEqual(hooks?.createRuntime?.[0]?.args?.slice(-2), ['shoal-deadline', '185']);
});

it('spec: all options → all in the spec', () =>
  assertGolden('full', {
    request: plainRequest({
      args: ['serve', '--port=80'],
      env: ['A=mine', 'B=b'],
      workingDirectory: '/srv',
      user: 'web',
      groups: ['7'],
      hostname: 'web1',
      tty: true,
      readOnlyRoot: true,
      init: true,
      mounts: [
        { type: 'bind', source: '/data/v', target: '/srv/data', options: ['ro'] },
        { type: 'tmpfs', source: '', target: '/tmp', options: ['size=64m'] },
        {
          type: 'bind',
          source: '/run/x/hosts',
          target: '/etc/hosts',
          options: ['rbind', 'rslave'],
        },
      ],
      resources: { nanoCpus: 1.5e9, memoryBytes: 1 << 28, memorySwapBytes: -1, pids: 99 },
      ulimits: [
        { name: 'nofile', soft: 1024, hard: 1_000_000 },
        { name: 'core', soft: 0, hard: -1 },
      ],
      sysctls: { 'net.core.somaxconn': '1024' },
      capabilityAdd: ['NET_ADMIN'],
      capabilityDrop: ['ALL'],
      noNewPrivileges: true,
      oomScoreAdj: 500,
      netnsPath: '/var/run/netns/c1',
    }),
    image: { ...plainImage, entrypoint: ['/entry'], cmd: ['unused'] },
    users: { passwd: 'web:x:1000:1001::/:/bin/sh\n', group: 'extra:x:1002:web\n' },
    info: {
      ...plainHost,
      cgroupVersion: 1,
      initPath: '/usr/bin/tini-static',
      appArmorProfile: 'docker-default',
      thermalPaths: ['/sys/devices/system/cpu/cpu0/thermal_throttle'],
    },
  }));

it('spec: unlimited rlimit → all 64 bits in the text', () => {
  const ulimits = [{ name: 'core', soft: -1, hard: -1 }];
  const text = specJson(renderSpec({ ...input, request: plainRequest({ ulimits }) }));
  const rlimit = '{"type":"RLIMIT_CORE","hard":18446744073709551615,"soft":18446744073709551615}';
  assert.ok(text.includes(`"rlimits":[${rlimit},`));
});

it('spec: init requested but missing on the node → failed_precondition with advice', () => {
  const request = plainRequest({ init: true });
  assert.throws(() => renderSpec({ ...input, request }), withCode('failed_precondition'));
});

it('spec: propagation of bind mounts → the root passes on what the widest of them needs', () => {
  const rootOf = (...propagations: readonly string[]) => {
    const mounts = propagations.map((option, index): MountRequest => {
      return { type: 'bind', source: '/mnt', target: `/mnt${index}`, options: ['rbind', option] };
    });
    const request = plainRequest({ mounts });
    return renderSpec({ ...input, request }).linux.rootfsPropagation;
  };
  assert.equal(rootOf('rprivate', 'private'), undefined);
  assert.equal(rootOf('rslave', 'rprivate'), 'rslave');
  assert.equal(rootOf('slave', 'rshared'), 'shared');
});

it('spec: same input → same text', () => {
  assert.equal(specJson(renderSpec(input)), specJson(renderSpec(input)));
});

it('spec: AppArmor profile requested → set only if the kernel has AppArmor', () => {
  const profileOf = (appArmorProfile: string, onNode: string | undefined) => {
    const request = plainRequest({ appArmorProfile });
    const info = { ...plainHost, appArmorProfile: onNode };
    return renderSpec({ ...input, request, info }).process.apparmorProfile;
  };
  assert.equal(profileOf('', 'docker-default'), 'docker-default');
  assert.equal(profileOf('unconfined', 'docker-default'), 'unconfined');
  assert.equal(profileOf('unconfined', undefined), undefined);
});

const specOf = (changes: Partial<ContainerRequest>, host: Partial<SpecInput['info']> = {}) =>
  renderSpec({ ...input, request: plainRequest(changes), info: { ...plainHost, ...host } });

it('spec: privileged → what the node can give, without filters and hidden paths', () => {
  const host = { withheldCapabilities: ['CAP_BPF'], appArmorProfile: 'docker-default' };
  const { process, linux, mounts } = specOf({ isPrivileged: true }, host);
  assert.equal(process.capabilities.effective.length, 40);
  assert.ok(!process.capabilities.bounding.includes('CAP_BPF'));
  assert.equal(process.apparmorProfile, 'unconfined');
  assert.deepEqual([linux.seccomp, linux.maskedPaths, linux.readonlyPaths], [undefined, [], []]);
  assert.ok(mounts.every(({ options }) => !options.includes('ro')));
});

it('spec: namespaces of the node → no hostname and no sysctls that would change it', () => {
  const namespaces = { pid: 'host', ipc: 'host', uts: 'host', cgroup: 'host' } as const;
  const { linux, hostname } = specOf({ namespaces, hostname: 'a', netnsPath: '' });
  assert.deepEqual([linux.namespaces, hostname], [[{ type: 'mount' }], undefined]);
  for (const name of ['kernel.shmmax', 'kernel.domainname']) {
    assert.throws(() => specOf({ namespaces, sysctls: { [name]: '1' } }), /is the node's/);
  }
});

it('spec: limits that only cgroup v1 has → left out with v2; real-time budgets → refused', () => {
  const resources = { ...plainRequest().resources, swappiness: 0, isOomKillDisabled: true };
  const v1 = specOf({ resources }, { cgroupVersion: 1 }).linux.resources;
  assert.deepEqual(v1.memory, { swappiness: 0, disableOOMKiller: true });
  assert.equal(specOf({ resources }).linux.resources.memory, undefined);
  assert.equal(ignoredLimits(resources, plainHost).length, 2);
  assert.throws(() => specOf({ resources: { ...resources, realtimeRuntimeUs: 1 } }), /real-time/);
});

it('spec: seccomp profile with conditions → only the rules for this container', () => {
  const action = 'SCMP_ACT_ALLOW';
  const syscalls = [
    { name: 'read', action },
    { names: ['mount'], action, includes: { caps: ['CAP_SYS_ADMIN'] } },
    { names: ['clone'], action, excludes: { caps: ['CAP_SYS_ADMIN'] } },
    { names: ['set_tls'], action, includes: { arches: ['arm'] } },
  ];
  const seccompProfile = JSON.stringify({ defaultAction: 'SCMP_ACT_ERRNO', syscalls });
  const allowed = (...capabilityAdd: string[]) =>
    specOf({ seccompProfile, capabilityAdd }).linux.seccomp?.syscalls.flatMap(({ names }) => names);
  assert.deepEqual(allowed(), ['read', 'clone']);
  assert.deepEqual(allowed('SYS_ADMIN'), ['read', 'mount']);
});

it("spec: the node's /sys or /dev is mounted → no default mount hides a part of it", () => {
  for (const target of ['/sys', '/sys/', '/sys/fs', '/dev']) {
    const { mounts } = specOf({ mounts: [{ type: 'bind', source: target, target, options: [] }] });
    const last = mounts.findLast(({ destination }) => destination.startsWith(target));
    assert.equal(last?.source, target);
  }
});

it('spec: --init on a node without an init program → refused with the reason', () => {
  assert.throws(() => specOf({ init: true }, { initPath: undefined }), /has no tini/);
});
