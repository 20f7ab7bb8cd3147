import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProject } from '../testing/compose-project.ts';
import { type BuildPlan, planBuilds, withoutBuildSecrets } from './plan.ts';

const variables = { HOME: '/home/ana', FROM_USER: 'u', TOKEN: 't' };

function plan(text: string): BuildPlan {
  const files = { 'c.yml': text, 'key.txt': 'k' };
  return planBuilds('Shop', loadProject({ files, variables }, 'c.yml'));
}

test('build: every key that takes effect → the settings of the build', () => {
  const { builds, warnings } = plan(`
services:
  web:
    build:
      context: src
      dockerfile: ../docker/Web
      args: [A=1, EMPTY=, FROM_USER, UNSET]
      labels: {l: v}
      secrets: [key, {source: token, target: npm}]
      ssh: [default, deploy=~/.ssh/id]
      additional_contexts: {docs: ./docs, base: "docker-image://alpine"}
      target: prod
      platforms: [linux/arm64]
      network: host
      extra_hosts: ["db=10.0.0.1", "six=[::1]"]
      shm_size: 1m
      ulimits: {nofile: {soft: 1, hard: 2}}
      no_cache: true
      no_cache_filter: deps
      pull: true
      tags: [r.test/web:2]
      entitlements: [network.host]
      provenance: false
      isolation: default
secrets: {key: {file: key.txt}, token: {environment: TOKEN}}
`);
  assert.deepEqual(warnings, []);
  assert.deepEqual(builds, [
    {
      services: ['web'],
      tags: ['docker.io/library/shop-web:latest', 'r.test/web:2'],
      settings: {
        path: '/app/src',
        file: '/app/docker/Web',
        instructions: undefined,
        args: { A: '1', EMPTY: '', FROM_USER: 'u' },
        labels: { l: 'v' },
        secrets: { key: btoa('k'), npm: btoa('t') },
        ssh: ['default', 'deploy=/home/ana/.ssh/id'],
        contexts: { docs: '/app/docs', base: 'docker-image://alpine' },
        target: 'prod',
        platform: 'linux/arm64',
        network: 'host',
        extraHosts: ['db:10.0.0.1', 'six:::1'],
        shmBytes: 1024 * 1024,
        ulimits: [{ Name: 'nofile', Soft: 1, Hard: 2 }],
        usesCache: false,
        uncachedStages: ['deps'],
        pulls: true,
      },
    },
  ]);
});

test('build: a URL → the Dockerfile is a path in it', () => {
  const { builds } = plan(`services:
  a: {build: {context: "https://git.test/a.git#v1:sub", dockerfile: x/File}}
  b: {build: "github.com/o/b#main"}`);
  assert.deepEqual(
    builds.map(({ settings }) => [settings.path, settings.file]),
    [
      ['https://git.test/a.git#v1:sub', 'x/File'],
      ['https://github.com/o/b.git#main', undefined],
    ],
  );
});

test('build: equal builds in other words → one build; a context of a service → built before', () => {
  const { builds } = plan(`services:
  a: {build: {context: a, additional_contexts: [base=service:z]}}
  b: {build: {context: ., args: [X=1, Y=2]}, image: app}
  c: {build: {dockerfile: Dockerfile, args: {Y: 2, X: 1}}}
  d: {build: {args: [X=2]}}
  z: {build: z}`);
  assert.deepEqual(
    builds.map(({ services, tags }) => [services.join(), tags.length]),
    [
      ['z', 1],
      ['a', 1],
      ['b,c', 2],
      ['d', 1],
    ],
  );
});

test('build: keys without their effect → a warning with the line', () => {
  const keys = [
    ...['cache_from: [a]', 'cache_to: [a]', 'provenance: mode=max', 'sbom: true'],
    ...['privileged: true', 'entitlements: [security.insecure]'],
    ...['secrets: [{source: key, mode: 0400}]', 'platforms: [linux/amd64, linux/arm64]'],
  ];
  for (const key of keys) {
    const { warnings } = plan(
      `secrets: {key: {file: key.txt}}\nservices:\n  a:\n    build:\n      ${key}`,
    );
    const start = `c.yml, line 5: services.a.build.${key.split(':')[0]} `;
    assert.deepEqual(
      warnings.map((warning) => warning.slice(0, start.length)),
      [start],
    );
  }
});

test('build: what cannot be built → refused with the line', () => {
  const cases = [
    ['a: {build: {dockerfile: F, dockerfile_inline: FROM x}}', /has both dockerfile and/],
    ['a: {build: {contxt: .}}', /contxt is not a key/],
    ['a: {build: {isolation: hyperv}}', /isolation is for Windows/],
    ['a: {build: {tags: [A]}}', /tags\[0\] is not valid/],
    ['a: {build: {ssh: [key]}}', /write key=PATH/],
    ['a: {build: {secrets: [none]}}', /undefined secret none/],
    ['a: {build: {secrets: [outer]}}', /builds cannot read a swarm's secrets/],
    ['a: {build: {platforms: [linux/386]}, platform: linux/arm64}', /must include linux\/arm64/],
    [`a: {build: ., image: "a@sha256:${'0'.repeat(64)}"}`, /cannot get the digest/],
    ['a: {build: a, image: x}, b: {build: b, image: x}', /differs from the build of a, but both/],
    ['a: {build: {additional_contexts: [x=service:b]}}', /undefined or needs a --profile/],
    ['a: {build: {additional_contexts: [x=service:b]}}, b: {image: b}', /which has no build/],
    ['a: {build: {additional_contexts: [x=service:a]}}', /wait for one another: a → a/],
  ] as const;
  for (const [services, reason] of cases) {
    const text = `secrets: {outer: {external: true}}\nservices: {${services}}`;
    assert.throws(() => plan(text), reason, services);
    assert.throws(() => plan(text), /c\.yml, line 2: services\./, services);
  }
});

test('build: secrets of builds alone → not stored in the swarm', () => {
  const text = `services:
  a: {build: {secrets: [one, both]}, secrets: [both]}
  b: {build: {secrets: [{source: two}]}, image: b}
secrets: {one: {content: x}, two: {content: x}, both: {content: x}, idle: {content: x}}`;
  const { project } = loadProject({ files: { 'c.yml': text } }, 'c.yml');
  const kept = (isBuilding: boolean): string =>
    Object.keys(withoutBuildSecrets(project, isBuilding).secrets).join();
  assert.deepEqual([kept(true), kept(false)], ['both,idle', 'two,both,idle']);
});
