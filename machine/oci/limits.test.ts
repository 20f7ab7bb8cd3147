import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { withCode } from '../runtime/testing/runtime-suite.ts';
import type { HostCapabilities } from './host-capabilities.ts';
import {
  ignoredLimits,
  renderResourceChange,
  renderResources,
  renderRlimits,
  renderSysctls,
} from './limits.ts';
import { plainHost } from './testing/inputs.ts';

const none = { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 };

describe('resources', () => {
  it('no limits → only the device rules', () => {
    assert.deepEqual(Object.keys(renderResources(none, plainHost)), ['devices']);
  });

  it('CPU weight, CPU set, memory reservation → set without another limit', () => {
    const wanted = { cpuShares: 512, cpusetCpus: '0-1', memoryReservationBytes: 1024 };
    const info = { ...plainHost, controllers: new Set(['cpu', 'cpuset', 'memory']) };
    const { cpu, memory } = renderResources({ ...none, ...wanted }, info);
    assert.deepEqual([cpu, memory], [{ shares: 512, cpus: '0-1' }, { reservation: 1024 }]);
  });
  it('memory without swap → twice the memory', () => {
    const { memory } = renderResources({ ...none, memoryBytes: 100 }, plainHost);
    assert.deepEqual(memory, { limit: 100, swap: 200 });
  });
  it('kernel without swap accounting → no swap limit', () => {
    const info = { ...plainHost, hasSwapLimit: false };
    assert.deepEqual(renderResources({ ...none, memoryBytes: 100 }, info).memory, { limit: 100 });
  });
  it('swap below memory → invalid_argument', () => {
    const request = { ...none, memoryBytes: 100, memorySwapBytes: 50 };
    assert.throws(() => renderResources(request, plainHost), withCode('invalid_argument'));
  });
  it('processors → quota for a 100 ms period, at least the kernel’s minimum', () => {
    const quota = (nanoCpus: number) =>
      renderResources({ ...none, nanoCpus }, plainHost).cpu?.quota;
    assert.equal(quota(2.5e9), 250_000);
    assert.equal(quota(1), 1000);
  });
});

describe('change of the limits of a running container', () => {
  const limited = { ...none, nanoCpus: 1e9, pids: 40 };
  const change = (controllers: string[]) => {
    const info = { ...plainHost, controllers: new Set(controllers) };
    return renderResourceChange(renderResources(limited, info), renderResources(none, info));
  };
  it('limits that end → unlimited', () => {
    const { cpu, pids } = change(['cpu', 'pids']);
    assert.deepEqual([cpu?.quota, pids], [-1, { limit: -1 }]);
  });
  it('limits that the kernel does not support → not sent', () => {
    assert.deepEqual(change([]), {});
  });
});

describe('kernel without a controller: limit left out, with a warning', () => {
  const asked = { nanoCpus: 1e9, memoryBytes: 100, memorySwapBytes: 0, pids: 9 };
  for (const [missing, field] of [
    ['memory', 'memory'],
    ['cpu', 'cpu'],
    ['pids', 'pids'],
  ] as const) {
    it(missing, () => {
      const controllers = new Set(['cpu', 'memory', 'pids'].filter((name) => name !== missing));
      const info = { ...plainHost, controllers };
      assert.equal(renderResources(asked, info)[field], undefined);
      assert.equal(ignoredLimits(asked, info).length, 1);
      assert.match(ignoredLimits(asked, info)[0] ?? '', new RegExp(`no ${missing} controller`));
    });
  }
  it('all controllers available, or no limits → no warning', () => {
    assert.deepEqual(ignoredLimits(asked, plainHost), []);
    assert.deepEqual(ignoredLimits(none, { ...plainHost, controllers: new Set() }), []);
  });
});

describe('rlimits', () => {
  const ceiling = 20_000;
  const info = { ...plainHost, ulimitCeilings: { nofile: ceiling } };
  it('any values → as requested, soft at most hard; above the node’s maximum → refused', async () => {
    const value = fc.integer({ min: -1, max: 40_000 });
    await fc.assert(
      fc.property(value, value, (soft, hard) => {
        const render = () => renderRlimits([{ name: 'nofile', soft, hard }], info);
        if (hard > ceiling) {
          assert.throws(render, withCode('failed_precondition'));
          return;
        }
        const rlimit = render().find(({ type }) => type === 'RLIMIT_NOFILE');
        const expected = hard < 0 ? ceiling : hard;
        assert.equal(rlimit?.hard, expected);
        assert.equal(rlimit.soft, soft < 0 ? expected : Math.min(soft, expected));
      }),
    );
  });
  it('none requested → Docker’s defaults, up to the node’s maximum', () => {
    const nofile = (node: HostCapabilities) => renderRlimits([], node)[0];
    assert.deepEqual(nofile(plainHost), { type: 'RLIMIT_NOFILE', soft: 1024, hard: 524_288 });
    assert.deepEqual(nofile(info), { type: 'RLIMIT_NOFILE', soft: 1024, hard: ceiling });
  });
  it('unlimited, but the node has a maximum → refused', () => {
    const locked = { ...plainHost, ulimitCeilings: { memlock: 65_536 } };
    const ulimits = [{ name: 'memlock', soft: -1, hard: -1 }];
    assert.throws(() => renderRlimits(ulimits, locked), withCode('failed_precondition'));
  });
  it('unknown name → invalid_argument', () => {
    const unknown = [{ name: 'nothing', soft: 1, hard: 1 }];
    assert.throws(() => renderRlimits(unknown, plainHost), withCode('invalid_argument'));
  });
});

describe('sysctls: only in the container’s own namespaces', () => {
  const cases: [string, boolean, boolean][] = [
    ['net.core.somaxconn', true, true],
    ['net.core.somaxconn', false, false],
    ['kernel.shmmax', false, true],
    ['fs.mqueue.msg_max', false, true],
    ['kernel.core_pattern', true, false],
    ['vm.swappiness', true, false],
  ];
  for (const [name, hasOwnNetwork, isAllowed] of cases) {
    it(`${name}, own network: ${hasOwnNetwork} → ${isAllowed ? 'set' : 'refused'}`, () => {
      const render = () =>
        renderSysctls({ [name]: '1' }, { netnsPath: hasOwnNetwork ? '/run/netns/a' : '' });
      if (isAllowed) assert.equal(render()[name], '1');
      else assert.throws(render, withCode('invalid_argument'));
    });
  }
});
