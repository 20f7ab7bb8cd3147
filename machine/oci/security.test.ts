import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { signalNumber } from '#model/kernel/signals';
import { withCode } from '../runtime/testing/runtime-suite.ts';
import { resolveCapabilities } from './capabilities.ts';
import { initTarget, renderMounts } from './mounts.ts';
import { renderSeccomp } from './seccomp.ts';
import { plainHost } from './testing/inputs.ts';

describe('capabilities', () => {
  it('no changes → Docker’s fourteen', () => {
    assert.equal(resolveCapabilities([], [], 40).length, 14);
  });
  it('drop ALL, add one → only that one', () => {
    assert.deepEqual(resolveCapabilities(['cap_net_admin'], ['all'], 40), ['CAP_NET_ADMIN']);
  });
  it('add ALL → all of the kernel, minus the dropped ones', () => {
    const names = resolveCapabilities(['ALL'], ['SYS_ADMIN'], 37);
    assert.equal(names.length, 37);
    assert.ok(!names.includes('CAP_SYS_ADMIN'));
    assert.ok(!names.includes('CAP_BPF'));
  });
  it('unknown → invalid_argument', () => {
    assert.throws(() => resolveCapabilities(['FLY'], [], 40), withCode('invalid_argument'));
  });
});

describe('seccomp', () => {
  const names = (capabilities: readonly string[]) =>
    renderSeccomp('default', capabilities, plainHost)?.syscalls[0]?.names ?? [];
  it('default → common calls allowed, calls that change the node refused', () => {
    const allowed = names([]);
    for (const name of ['read', 'openat', 'futex', 'execve', 'epoll_wait', 'accept4']) {
      assert.ok(allowed.includes(name), name);
    }
    const refused = [
      'mount',
      'bpf',
      'reboot',
      'init_module',
      'keyctl',
      'unshare',
      'io_uring_setup',
    ];
    for (const name of [...refused, 'clone', 'socket', 'clone3', 'userfaultfd']) {
      assert.ok(!allowed.includes(name), name);
    }
    // Docker's profile allows these, too.
    for (const name of ['listmount', 'statmount', 'process_vm_readv', 'process_vm_writev']) {
      assert.ok(allowed.includes(name), name);
    }
    assert.equal(new Set(allowed).size, allowed.length);
  });
  it('default → EPERM for a refused call, and ENOSYS for an unknown one', () => {
    const refusedWith = (capabilities: readonly string[]) => {
      const { defaultErrnoRet, syscalls = [] } =
        renderSeccomp('default', capabilities, plainHost) ?? {};
      assert.equal(defaultErrnoRet, 38);
      return syscalls.flatMap((rule) => (rule.errnoRet === 1 && !rule.args ? rule.names : []));
    };
    const refused = refusedWith([]);
    for (const name of ['mount', 'keyctl', 'io_uring_setup']) assert.ok(refused.includes(name));
    for (const name of ['clone', 'clone3', ...names([])]) assert.ok(!refused.includes(name), name);
    assert.ok(!refusedWith(['CAP_SYS_ADMIN']).includes('mount'));
  });
  it('capability granted → its calls allowed', () => {
    assert.ok(names(['CAP_SYS_ADMIN']).includes('mount'));
    assert.ok(names(['CAP_SYS_TIME']).includes('clock_settime'));
  });
  it('default → every architecture whose programs the kernel runs', () => {
    const architectures = (architecture: string) =>
      renderSeccomp('default', [], { ...plainHost, architecture })?.architectures;
    assert.deepEqual(architectures('amd64'), ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86']);
    assert.deepEqual(architectures('arm64'), ['SCMP_ARCH_AARCH64', 'SCMP_ARCH_ARM']);
    assert.equal(architectures('mips'), undefined);
  });
  it('32-bit ARM programs on arm64 → cacheflush and set_tls allowed', () => {
    const { syscalls = [] } =
      renderSeccomp('default', [], { ...plainHost, architecture: 'arm64' }) ?? {};
    assert.ok(syscalls[0]?.names.includes('set_tls'));
    assert.ok(!names([]).includes('set_tls'));
  });
  it('sockets → every family except AF_ALG (38) and AF_VSOCK (40)', () => {
    const rules = (renderSeccomp('default', [], plainHost)?.syscalls ?? [])
      .filter((rule) => rule.names.includes('socket') && rule.action === 'SCMP_ACT_ALLOW')
      .flatMap((rule) => rule.args ?? []);
    const matches: Record<string, (a: number, b: number) => boolean> = {
      SCMP_CMP_LT: (a, b) => a < b,
      SCMP_CMP_EQ: (a, b) => a === b,
      SCMP_CMP_GT: (a, b) => a > b,
    };
    const families = Array.from({ length: 50 }, (_, family) => family);
    const refused = families.filter(
      (family) => !rules.some(({ op, value }) => matches[op]?.(family, value)),
    );
    assert.deepEqual(refused, [38, 40]);
  });
  it('unconfined → no filter; own profile → used; malformed → invalid_argument', () => {
    assert.equal(renderSeccomp('unconfined', [], plainHost), undefined);
    const own = { defaultAction: 'SCMP_ACT_ALLOW', syscalls: [] };
    assert.deepEqual(renderSeccomp(JSON.stringify(own), [], plainHost), own);
    for (const text of ['{', '{}', 'null']) {
      assert.throws(() => renderSeccomp(text, [], plainHost), withCode('invalid_argument'));
    }
  });
  it('kernel without seccomp → no default filter, own profile refused', () => {
    const info = { ...plainHost, hasSeccomp: false };
    assert.equal(renderSeccomp('default', [], info), undefined);
    assert.throws(() => renderSeccomp('{}', [], info), withCode('failed_precondition'));
  });
});

describe('mounts', () => {
  it('requested mounts → sorted parents first, replace defaults with the same target', () => {
    const mounts = renderMounts(
      [
        { type: 'bind', source: '/a', target: '/data/deep', options: [] },
        { type: 'bind', source: '/b', target: '/data', options: [] },
        { type: 'tmpfs', source: '', target: '/dev/shm', options: ['size=1m', 'exec'] },
      ],
      undefined,
    );
    const places = mounts.map(({ destination }) => destination);
    assert.ok(places.indexOf('/data') < places.indexOf('/data/deep'));
    const shm = mounts.filter(({ destination }) => destination === '/dev/shm');
    assert.deepEqual(
      shm.map(({ options }) => options),
      [['nosuid', 'nodev', 'size=1m', 'exec']],
    );
  });
  it('bind → recursive and private by default', () => {
    const optionsOf = (options: readonly string[]) => {
      const request = { type: 'bind' as const, source: '/a', target: '/z', options };
      return renderMounts([request], undefined).find(({ type }) => type === 'bind')?.options;
    };
    assert.deepEqual(optionsOf(['ro']), ['rbind', 'ro', 'rprivate']);
    assert.deepEqual(optionsOf(['bind', 'rshared']), ['bind', 'rshared']);
  });
  it('init → mounted read-only', () => {
    const init = renderMounts([], '/usr/bin/tini').find((m) => m.destination === initTarget);
    assert.equal(init?.source, '/usr/bin/tini');
    assert.ok(init?.options.includes('ro'));
  });
  it('relative target → invalid_argument', () => {
    const request = { type: 'bind' as const, source: '/a', target: 'data', options: [] };
    assert.throws(() => renderMounts([request], undefined), withCode('invalid_argument'));
  });
});

describe('signals: names and numbers', () => {
  const cases: [string, number | undefined][] = [
    ['SIGTERM', 15],
    ['term', 15],
    ['9', 9],
    ['SIGRTMIN+3', 37],
    ['RTMAX-14', 50],
    ['SIGRTMAX+1', undefined],
    ['SIGNOPE', undefined],
    ['0', undefined],
    ['65', undefined],
    ['', undefined],
  ];
  for (const [text, expected] of cases) {
    it(`${JSON.stringify(text)} → ${expected ?? 'invalid_argument'}`, () => {
      if (expected !== undefined) assert.equal(signalNumber(text), expected);
      else assert.throws(() => signalNumber(text), withCode('invalid_argument'));
    });
  }
});
