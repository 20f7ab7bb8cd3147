/** The table of settings, through the commands, the real API and the control handlers. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { allSettings, type Labels } from '#model/settings/table';
import { Annotations, Node, NodeSpec } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { type Outcome, shoal } from '../testing/shoal.ts';

let api: Harness;
const create = 'service create -d --no-resolve-image';
const update = 'service update -d --no-resolve-image';

function run(line: string): Promise<Outcome> {
  return shoal(line.split(' '), { socket: api.socketPath, input: 'data' });
}

async function ok(line: string): Promise<string> {
  const { code, out, err } = await run(line);
  assert.equal(code, 0, `${line}: ${err}`);
  return out;
}

async function refused(line: string, reason: RegExp): Promise<void> {
  const { code, err } = await run(line);
  assert.notEqual(code, 0, line);
  assert.match(err, reason);
}

/** Writes labels without validation, as an older manager does. */
async function store(
  kind: 'service' | 'node' | 'cluster' | 'config',
  labels: Labels,
): Promise<void> {
  await api.backend.store.update((tx) => {
    const object = structuredClone(
      must(kind === 'node' ? tx.node.get('n1') : tx[kind].all()[0], `a ${kind} exists`),
    );
    Object.assign(must(object.spec?.annotations, 'it has annotations'), { labels });
    tx.update(kind, object);
  });
}

describe('settings', () => {
  before(async () => {
    api = await Harness.start();
    const spec = NodeSpec.create({ annotations: Annotations.create() });
    await api.backend.store.update((tx) => tx.create('node', Node.create({ id: 'n1', spec })));
    await ok(`${create} --name a nginx`);
    await ok('config create c -');
  });
  after(() => api.stop());

  test('each row → its command has its flags, and its default is valid', async () => {
    const service = await ok('service create --help');
    const cluster = await ok('swarm update --help');
    for (const { name, on, flag, listFlag, entryFlags = [], initial, type } of allSettings) {
      const help = on.includes('cluster') ? cluster : service;
      const parts = listFlag ? [`--${listFlag.name}`] : entryFlags.map((one) => one.flag);
      for (const one of flag ? [flag] : parts)
        assert.ok(help.includes(` ${one.replace(/[<>]/g, '')} `), name);
      if (initial !== undefined) type.parse(initial);
    }
  });

  test('a wrong name or value, on each kind of object → refused with the right one', async () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      [`${create} -l shoal.afinity=client nginx`, /did you mean shoal\.affinity\? \(Labels\./],
      [`${update} --container-label-add shoal.gpu=all a`, /mean shoal\.gpus\? \(TaskTemplate\./],
      [`${update} --label-add shoal.privileged=true a`, /belongs on .*--container-label/],
      [`${update} --container-label-add shoal.schedule=@daily a`, /belongs on .*deploy\.labels/],
      [
        `${update} --container-label-add shoal.volumes.away= a`,
        /"" is not wait, move or recover \(Task/,
      ],
      [
        `${update} --label-add shoal.volumes.away=yes a`,
        /"yes" is not wait, move or recover \(Labels/,
      ],
      ['node update --label-add shoal.image-tag=trusted n1', /did you mean shoal\.image-tags\?/],
      ['node update --label-add shoal.image-tags=yes n1', /"yes" is not trusted or ignored/],
      [
        'node update --label-add shoal.zone=a n1',
        /write one of .*shoal\.image-tags, or use a name/,
      ],
      ['network create -d overlay --label shoal.affinity=client n', /belongs on a service \(/],
      ['network create -d bridge --label shoal.x=1 n', /use a name .* \(Labels\.shoal\.x\)/],
      [`${update} --mount-add src=vv,dst=/v,volume-label=shoal.x=1 a`, /Mounts\[0\].VolumeOptions/],
      ['secret create -l shoal.owner=me s -', /unknown label: use a name that does not begin/],
    ];
    for (const [line, reason] of cases) await refused(line, reason);
    const { Spec, Version } = await api.get('/swarm');
    const body = { ...Spec, Labels: { 'shoal.alow': 'devices' } };
    const { text } = await api.call('POST', `/swarm/update?version=${Version.Index}`, { body });
    assert.match(text, /did you mean shoal\.allow\?/);
    await ok(`${update} --label-add shoal=a --label-add shoals.x=b --label-add my.shoal.x=c a`);
  });

  test('a service stored with unknown and invalid labels → can be updated and rolled back', async () => {
    const labels = { 'shoal.team': 'a', 'shoal.affinity': 'sticky', 'shoal.scale.max': '3' };
    await store('service', labels);
    await ok(`${update} --env-add A=1 --rebalance auto a`);
    const history: { Revision: number }[] = await api.get('/shoal/v1/services/a/history');
    await ok(`${update} --label-add shoal.team=b a`);
    await refused(`${update} --label-add shoal.teams=b a`, /unknown label.*shoal\.teams/);
    await refused(`${update} --replicas-max 4 a`, /needs a measure of the load/);
    const removals = Object.keys(labels).map((name) => `--label-rm ${name}`);
    for (const target of ['', `--to ${history.at(-1)?.Revision} `]) {
      await ok(`${update} ${removals.join(' ')} a`);
      await refused(`${update} --label-add shoal.team=a a`, /unknown label/);
      await ok(`service rollback -d ${target}a`);
      assert.equal((await api.get('/services/a')).Spec.Labels['shoal.affinity'], 'sticky');
    }
  });

  test('a service stored with an unknown label of its volume → can be updated', async () => {
    await ok(`${create} --name b --mount src=vv,dst=/v,volume-label=x=1 nginx`);
    const { ID } = await api.get('/services/b');
    await api.backend.store.update((tx) => {
      const service = structuredClone(must(tx.service.get(ID), 'it exists'));
      const options = must(service.spec?.task?.container?.mounts[0]?.volumeOptions, 'it has them');
      Object.assign(options, { labels: { 'shoal.team': 'a' } });
      tx.update('service', service);
    });
    await ok(`${update} --replicas 2 b`);
    await ok('service rm b');
  });

  test('a node, swarm and config stored with an unknown label → can be updated', async () => {
    const labels = { 'shoal.team': 'a' };
    for (const kind of ['node', 'cluster', 'config'] as const) await store(kind, labels);
    await ok('node update --availability drain n1');
    await ok('swarm update --task-history-limit 3');
    await shoal(['config', 'update', 'c', '-'], { socket: api.socketPath, input: 'new' });
    assert.equal((await api.get('/configs/c.v1')).Spec.Labels['shoal.version-of'], 'c');
    for (const path of ['/nodes/n1', '/swarm', '/configs/c']) {
      assert.deepEqual((await api.get(path)).Spec.Labels, labels, path);
    }
  });
});
