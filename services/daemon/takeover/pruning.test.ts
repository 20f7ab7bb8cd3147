import assert from 'node:assert/strict';
import { test } from 'node:test';
import { convertState } from '#services/takeover/import/convert';
import { service, swarm } from '#services/takeover/import/testing/docker-swarm';
import { blockersOf } from '#services/takeover/plan/blockers';
import { groupsOf } from '#services/takeover/plan/groups';
import { containerNotes } from './containers/findings.ts';
import { named, sample } from './containers/testing/fake-daemon.ts';
import { pruneNotes } from './pruning.ts';

test('pruning: commands and tools → recognized; other uses of the word are not', () => {
  const prunes = ([image = '', ...words]: readonly string[]): boolean =>
    pruneNotes(image, words).length > 0;
  const pruners = [
    ['docker', 'system', 'prune', '-af'],
    ['alpine', 'sh', '-c', 'while sleep 1d; do docker  volume prune -f; done'],
    ['cron', 'JOB=0 3 * * * docker image prune -a'],
    ['curl', '-XPOST', 'http://docker/v1.41/containers/prune'],
    ['spotify/docker-gc:latest'],
    ['registry.example:5000/tools/docker-cleanup-volumes'],
  ];
  const others = [
    ['restic', 'forget', '--prune'],
    ['docker', 'builder', 'prune'],
    ['docker-gcloud'],
  ];
  assert.deepEqual([...pruners, ...others].filter(prunes), pruners);
});

test('pruning: a service, even without replicas → blocks every group', () => {
  const container = { image: 'docker', args: ['system', 'prune'] };
  const cleaner = service('cleaner', { container, spec: { replicated: { replicas: 0 } } });
  const docker = swarm({ services: [cleaner, service('web')] });
  const { findings } = convertState(docker, []);
  assert.deepEqual(
    groupsOf(docker, [], []).map((group) => blockersOf(group, findings).map(({ Name }) => Name)),
    [['cleaner'], ['cleaner']],
  );
});

test('pruning: a stand-alone container → blocks every group', () => {
  const app = named('app');
  const cleaner = { ...app, Config: { ...app.Config, Cmd: ['docker', 'volume', 'prune'] } };
  const source = { containers: [cleaner], networks: sample.networks, images: new Map() };
  const note = containerNotes(cleaner, source).find(({ BlocksAllGroups }) => BlocksAllGroups);
  assert.match(note?.Text ?? '', /runs "volume prune"/);
});
