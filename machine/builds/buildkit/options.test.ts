import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { PruneRequest, SolveRequest, UsageRecord } from '#proto/gen/buildkit/control';
import { networkOf, platformOf, tagOf } from '#services/daemon/api/routes/build/request';
import { keptBytesOf } from './cache.ts';
import type { Options } from './option-values.ts';
import { readOptions, type Wanted } from './options.ts';
import { type Outputs, readOutputs } from './outputs.ts';
import { recordFilter } from './record-filter.ts';

const readers = { networkOf, platformOf, tagOf };
const refused = { code: 'unimplemented', message: /docker buildx create .*docker-container/ };
const read = (options: Options): Wanted => readOptions('dockerfile.v0', options, readers);
const output = (type: string, options: Options = {}): Outputs =>
  readOutputs(SolveRequest.create({ exporters: [{ type, options }] }), readers);

describe('readOptions', () => {
  test('the flags of docker build → the settings of the build', () => {
    const { settings, warnings } = read({
      'build-arg:A': 'b=c,d',
      'label:x:y': '',
      target: 'test',
      platform: 'linux/arm64/v8',
      'image-resolve-mode': 'pull',
      'force-network-mode': 'none',
      'add-hosts': 'db=10.0.0.1,six=fd00::1',
      'shm-size': '1024',
      ulimit: 'nofile=10:20,core=-1:-1',
      memswap: '-1',
      'vcs:revision': 'abc',
      'cache-imports': '[]',
      'attest:provenance': 'mode=min,inline-only=true',
    });
    const { args, labels, target, platform, pulls, network, limits } = settings;
    assert.deepEqual([[...args], [...labels]], [[['A', 'b=c,d']], [['x:y', '']]]);
    assert.deepEqual([target, platform?.architecture, pulls], ['test', 'arm64', true]);
    assert.deepEqual([network.kind, network.hosts], ['none', ['10.0.0.1 db', 'fd00::1 six']]);
    assert.deepEqual([limits.shmBytes, limits.memorySwapBytes, warnings], [1024, -1, []]);
    assert.deepEqual(limits.ulimits, [
      { name: 'nofile', soft: 10, hard: 20 },
      { name: 'core', soft: -1, hard: -1 },
    ]);
  });

  test('no-cache → all stages if it is empty, otherwise the named ones', () => {
    const cacheOf = (options: Options): unknown => {
      const { usesCache, uncachedStages } = read(options).settings;
      return [usesCache, ...uncachedStages];
    };
    assert.deepEqual([{}, { 'no-cache': '' }, { 'no-cache': 'a,b' }].map(cacheOf), [
      [true],
      [false],
      [true, 'a', 'b'],
    ]);
  });

  test('a context from a URL → has the Dockerfile, unless the client sends one', () => {
    const context = 'https://git.test/app.git?branch=dev&subdir=web';
    const { sources } = read({ context });
    const url = 'https://git.test/app.git#refs/heads/dev:web';
    assert.deepEqual([sources.context, sources.dockerfile], [{ kind: 'remote', url }, undefined]);
    assert.equal(
      read({ context, dockerfilekey: 'dockerfile' }).sources.dockerfile?.name,
      'dockerfile',
    );
  });

  test('named contexts → directories, images and URLs', () => {
    const { named } = read({
      'context:context': 'local:_context',
      'sharedkey:localdir:context': 'docs:node',
      'local-sessionid:_context': 'shared',
      'context:alpine:3': 'docker-image://busybox:1',
      'context:file': 'https://web.test/a.tar?x=1',
      'context:repo': 'git@git.test:app.git',
    }).sources;
    assert.deepEqual(Object.fromEntries(named), {
      context: { kind: 'local', name: '_context', sessionId: 'shared', sharedKey: 'docs:node' },
      'alpine:3': { kind: 'image', reference: 'busybox:1' },
      file: { kind: 'remote', url: 'https://web.test/a.tar?x=1' },
      repo: { kind: 'remote', url: 'git@git.test:app.git' },
    });
  });

  test('what would give another image → refused with the command for a real BuildKit', () => {
    const all: readonly Options[] = [
      { platform: 'linux/amd64,linux/arm64' },
      { 'build-arg:BUILDKIT_MULTI_PLATFORM': '1' },
      { 'attest:sbom': '' },
      { 'attest:provenance': 'mode=max' },
      { requestid: 'frontend.lint' },
      { 'build-arg:BUILDKIT_SANDBOX_HOSTNAME': 'h' },
      { 'build-arg:BUILDKIT_CACHE_MOUNT_NS': 'n' },
      { 'context:a': 'oci-layout://store@sha256:0' },
      { context: 'https://git.test/a.git?checksum=abc' },
      { context: 'https://git.test/a.git', 'build-arg:BUILDKIT_CONTEXT_KEEP_GIT_DIR': '1' },
    ];
    for (const options of all) assert.throws(() => read(options), refused, JSON.stringify(options));
    assert.throws(
      () => readOptions('gateway.v0', { source: 'docker/dockerfile-x' }, readers),
      refused,
    );
    assert.deepEqual(
      readOptions('gateway.v0', { source: 'docker/dockerfile:1' }, readers).warnings,
      [],
    );
  });

  test('an unknown option, or one without effect → a warning', () => {
    assert.match(read({ future: '1' }).warnings.join(), /option future/);
    assert.deepEqual(read({ 'build-arg:SOURCE_DATE_EPOCH': '1' }).warnings, []);
  });

  test('a malformed value → invalid_argument', () => {
    const all: readonly Options[] = [
      { 'shm-size': '1g' },
      { ulimit: 'nofile' },
      { 'add-hosts': 'db=nowhere' },
      { 'force-network-mode': 'bridge2' },
      { platform: 'windows/amd64' },
      { 'label:a': '\0' },
    ];
    for (const options of all) assert.throws(() => read(options), { code: 'invalid_argument' });
  });
});

describe('readOutputs', () => {
  test('an older client, with one exporter in fields of its own → the same output', () => {
    const request = SolveRequest.create({
      exporter: 'moby',
      exporterOptions: { name: 'a,a:latest' },
    });
    assert.deepEqual(readOutputs(request, readers), {
      outputs: [{ kind: 'image', names: ['docker.io/library/a:latest'], pushes: false }],
      warnings: [],
    });
  });

  test('what the node cannot export → refused; an option without effect → a warning', () => {
    for (const type of ['oci', 'docker']) assert.throws(() => output(type), refused);
    assert.throws(() => output('moby', { 'rewrite-timestamp': 'true' }), refused);
    assert.throws(() => output('local', { mode: 'delete' }), refused);
    const cached = (type: string): Outputs =>
      readOutputs(SolveRequest.create({ cache: { exports: [{ type, options: {} }] } }), readers);
    assert.throws(() => cached('registry'), refused);
    assert.deepEqual(cached('inline').warnings, []);
    const { warnings } = output('moby', { compression: 'zstd', 'annotation-manifest.a': 'b' });
    assert.match(warnings.join('\n'), /option compression .*\n.*--annotation has no effect/);
  });
});

describe('prune', () => {
  test('filters → all parts of one of them must pass', () => {
    const records = [
      UsageRecord.create({ id: 'a1', type: 'regular', inUse: true }),
      UsageRecord.create({ id: 'b2', type: 'source.local', description: 'x, y' }),
    ];
    const cases: readonly (readonly [readonly string[], string])[] = [
      [[], 'a1,b2'],
      [[''], 'a1,b2'],
      [['id~=^b'], 'b2'],
      [['type!=regular,id==a1'], ''],
      [['id==a1', 'description=="x, y"'], 'a1,b2'],
      [['inuse'], 'a1'],
      [['inuse==false'], 'b2'],
      [['label==keep'], ''],
    ];
    for (const [filters, ids] of cases) {
      assert.equal(
        records
          .filter(recordFilter(filters))
          .map(({ id }) => id)
          .join(),
        ids,
        filters.join(),
      );
    }
    assert.throws(
      () => recordFilter(['typ==regular']),
      /invalid filter "typ==regular": want one of/,
    );
  });

  test('limits on space → the smallest counts, but the reserve stays', () => {
    const kept = (limits: Partial<PruneRequest>): number =>
      keptBytesOf(PruneRequest.create(limits), 100, 40);
    assert.equal(kept({}), 0);
    assert.equal(kept({ usedBytesMax: 60, freeBytesMin: 50 }), 60);
    assert.equal(kept({ freeBytesMin: 10 }), 130);
    assert.equal(kept({ freeBytesMin: 500 }), 0);
    assert.equal(kept({ freeBytesMin: 500, reservedBytes: 20 }), 20);
  });
});
