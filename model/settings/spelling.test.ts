import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ContainerSpec, Mount, MountVolumeOptions, ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { parseLabels, plainLabels, withPlainSettings } from './spelling.ts';
import { allSettings, type Labels } from './table.ts';

function plain(name: string, text: string): string | undefined {
  return plainLabels({ [name]: text })[name];
}

test('spelling: common spellings → the plain one, which the parser takes', () => {
  const cases = [
    ['route', 'a.test, b.test\n', 'a.test,b.test'],
    ['route', 'a.test\r\nb.test/Api,\r\n', 'a.test,b.test/Api'],
    ['route.protocol', 'H2C', 'h2c'],
    ['privileged', 'Yes', 'true'],
    ['host-namespaces', 'PID\nIpc', 'pid,ipc'],
    ['gpus', 'device=0,1\nall', 'device=0,1;all'],
    ['image.follow', '1d', '24h'],
    ['image.follow', '1w', '168h'],
    ['image.follow', '1.5 Days 30 min', '36h30m0s'],
    ['route.drain', '1m 30S\n', '1m30s'],
    ['route.wait', 'Off', '0s'],
    ['release', '10%:1d\n50%: Manual\n', '10%:24h,50%: manual'],
    ['release', 'Blue-Green', 'blue-green'],
    ['depends-on', 'Db:Healthy\njob:COMPLETED\n', 'Db:healthy,job:completed'],
    ['backup.schedule', '@Daily', '@daily'],
    ['schedule', '5/15 * * * *\n', '5-59/15 * * * *'],
    ['backup.keep', 'Daily = 7, weekly: 4', 'daily=7, weekly=4'],
    ['scale.max', '9\n', '9'],
  ] as const;
  for (const [name, text, expected] of cases) {
    assert.equal(plain(`shoal.${name}`, text), expected);
    allSettings.find((one) => one.name === `shoal.${name}`)?.type.parse(expected);
  }
});

test('spelling: what is plain, ambiguous, wrong or not ours → unchanged', () => {
  const labels = {
    'shoal.route': 'a.test, B.test',
    'shoal.release': '10%:5m, 50%:manual',
    'shoal.image.follow': '1M',
    'shoal.route.drain': '1 5m',
    'shoal.affinity': 'Yes',
    'shoal.backup.before': 'A\nB\n',
    other: 'True\n',
  };
  assert.deepEqual(plainLabels(labels), labels);
});

test('spelling: every word of every setting, in upper case → that word', () => {
  for (const { name, type } of allSettings) {
    for (const word of type.choices ?? [])
      assert.equal(plain(name, `${word.toUpperCase()}\n`), word);
  }
});

test('spelling: any valid text → the same meaning', async () => {
  const parts = ['1', '30', 'm', 'h', 'd', '%:', ',', ' ', '\n', 'a.test', 'daily=', 'pid', 'none'];
  const texts = fc.array(fc.constantFrom(...parts), { maxLength: 5 }).map((all) => all.join(''));
  const rows = allSettings.filter(({ name }) => !/(schedule|drill)$/.test(name));
  const keepsMeaning = (text: string): void => {
    for (const { name, type } of rows) {
      let before: unknown;
      try {
        before = type.parse(text);
      } catch {
        continue;
      }
      assert.deepEqual(type.parse(plain(name, text) ?? ''), before, name);
    }
  };
  await fc.assert(fc.property(texts, keepsMeaning), { seed: 1, numRuns: 50 });
});

test('spelling: a service → all its labels; those stored with that text stay invalid', () => {
  const specOf = (own: Labels, labels: Labels, ofVolume: Labels): ServiceSpec => {
    const volumeOptions = MountVolumeOptions.create({ labels: ofVolume });
    const mounts = [Mount.create({ target: '/data', volumeOptions })];
    const task = TaskSpec.create({ container: ContainerSpec.create({ labels, mounts }) });
    return ServiceSpec.create({ annotations: { name: 'a', labels: own, indices: [] }, task });
  };
  const [away, privileged, quiesce] = ['volumes.away', 'privileged', 'backup.quiesce'].map(
    (name) => (text: string) => ({ [`shoal.${name}`]: text }),
  );
  assert.ok(away && privileged && quiesce);
  const sent = specOf(away('Move'), privileged('True'), quiesce('Stop'));
  assert.deepEqual(
    withPlainSettings(sent),
    specOf(away('move'), privileged('true'), quiesce('stop')),
  );
  assert.deepEqual(withPlainSettings(sent, sent), sent);
});

test('spelling: a repeated flag → a list is joined; otherwise the last value', () => {
  const items = ['shoal.route=a.test', 'x=1', 'shoal.route=b.test', 'shoal.route=a.test', 'x=2=3'];
  assert.deepEqual(parseLabels(items), { 'shoal.route': 'a.test,b.test', x: '2=3' });
});
