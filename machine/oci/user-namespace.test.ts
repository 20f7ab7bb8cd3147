import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { ContainerRequest, MountRequest } from '../runtime/types.ts';
import { renderSpec } from './spec.ts';
import { plainHost, plainImage, plainRequest } from './testing/inputs.ts';
import { emptyUserDatabase } from './user.ts';
import { inUserNamespace } from './user-namespace.ts';

const firstId = 0x7000_0000;

function specsOf(changes: Partial<ContainerRequest>) {
  const request = plainRequest({ netnsPath: '/run/netns/c', ...changes });
  const host = { info: plainHost, cgroupParent: '/shoal' };
  const plain = renderSpec({ request, image: plainImage, users: emptyUserDatabase, ...host });
  return { plain, spec: inUserNamespace(plain, request, '/run/c') };
}

it('user namespace: no first id → the same spec', () => {
  const { plain, spec } = specsOf({ user: '70000' });
  assert.equal(spec, plain);
});

it('user namespace: a first id → it joins the pinned namespace, with one row of ids', () => {
  const { namespaces, uidMappings, gidMappings } = specsOf({ firstId }).spec.linux;
  assert.deepEqual(namespaces[0], { type: 'user', path: '/run/c/namespace' });
  const rows = [{ containerID: 0, hostID: firstId, size: 65_536 }];
  assert.deepEqual([uidMappings, gidMappings], [rows, rows]);
});

it('user namespace: mounts → the node prepares volumes, secrets and /etc files, but not its own paths', () => {
  const bind = (target: string, more: Partial<MountRequest> = {}): MountRequest => ({
    ...{ type: 'bind', source: `/node${target}`, target, options: ['ro'] },
    ...more,
  });
  const mounts = [
    bind('/srv'),
    bind('/data', { volume: 'data' }),
    bind('/run/secrets/a', { isInternal: true, isShifted: true }),
    bind('/etc/hosts', { isInternal: true }),
  ];
  const { spec } = specsOf({ firstId, mounts });
  const sources = mounts.map(
    ({ target }) => spec.mounts.find(({ destination }) => destination === target)?.source,
  );
  assert.deepEqual(sources, ['/node/srv', '/run/c/1', '/run/c/2', '/run/c/3']);
});

it('user namespace: a user or group above 65535 → refused with the way out', () => {
  specsOf({ firstId, user: '65535:65535' });
  for (const ids of [{ user: '65536' }, { user: '1:65536' }, { groups: ['65536'] }])
    assert.throws(() => specsOf({ firstId, ...ids }), /65536 is above 65535.*shoal\.userns=host/);
});

it('user namespace: the groups that may ping → they end within it, also if the spec names them', () => {
  const name = 'net.ipv4.ping_group_range';
  const rangeOf = (changes: Partial<ContainerRequest>) => specsOf(changes).spec.linux.sysctl[name];
  assert.equal(rangeOf({}), '0 2147483647');
  assert.equal(rangeOf({ firstId }), '0 65535');
  assert.equal(rangeOf({ firstId, sysctls: { [name]: '5 2147483647' } }), '5 65535');
  assert.equal(rangeOf({ firstId, sysctls: { [name]: '1 0' } }), '1 0');
});
