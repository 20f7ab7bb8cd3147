import assert from 'node:assert/strict';
import { chmodSync, cpSync, rmSync } from 'node:fs';
import { beforeEach, describe, test } from 'node:test';
import { sha256Hex } from '#lib/sha256';
import { unpackArchive } from '#model/files/archive';
import { NodeDescription } from '#proto/gen/swarm';
import { managerId, workerId } from '#services/daemon/api/testing/objects';
import { shoal } from '../../testing/shoal.ts';
import { pathsBench } from './testing/paths-bench.ts';

const site = `services:
  web:
    image: a
    volumes: ["./nginx.conf:/etc/nginx.conf", "./html:/html"]
  db:
    image: b
    volumes: ["./data:/data"]
`;

describe('stack deploy with relative paths', () => {
  const bench = pathsBench();
  const { at, write, deploy, setVolumes, version, containerOf, archiveOf } = bench;
  beforeEach(() =>
    write({ 'compose.yml': site, 'nginx.conf': 'one', 'html/index': 'hi', 'data/.gitkeep': '' }),
  );

  test('without the switch → all missing sources with their lines, and the offer; --strict stops', async () => {
    const before = version();
    const { code, err } = await deploy('--strict');
    assert.deepEqual([code, version()], [1, before]);
    assert.match(
      err,
      /line 4: services.web.volumes\[0\] mounts .\/nginx.conf .* is missing on \w+, \w+/,
    );
    assert.equal(err.match(/Add --carry-paths/g)?.length, 3);
    assert.equal((await deploy()).code, 0);
    assert.equal(containerOf('s_db').mounts[0]?.source, at('data'));
    // No node has these folders, so no data stays behind in them.
    assert.equal((await deploy('--carry-paths --strict')).code, 0);
  });

  test('with the switch → a line for each path; a second checkout, without it, changes nothing', async () => {
    const { code, out, err } = await deploy('--carry-paths --strict');
    assert.deepEqual([code, err], [0, '']);
    assert.deepEqual(out.split('\n').slice(0, 3), [
      'Path ./data: volume s_path.data, which starts empty',
      'Path ./html: volume s_path.html, which gets your files and edits until a service writes to it (1 file, 2B)',
      'Path ./nginx.conf: read-only on every node (1 file, 3B); mount it with rw if a service changes it or its owner',
    ]);
    assert.equal(bench.backend().store.view.config.size, 0);
    cpSync(at(''), at('../two'), { recursive: true });
    rmSync(at('../two/data'), { recursive: true });
    const before = version();
    assert.deepEqual([(await deploy('--strict', 'two')).code, version()], [0, before]);
  });

  test('the switch comes before the first path → remembered, until it is turned off', async () => {
    write({ 'compose.yml': 'services: {db: {image: b}}' });
    await deploy('--carry-paths');
    await deploy();
    write({ 'compose.yml': site });
    assert.match((await deploy()).out, /^Path .\/data: volume/);
    await deploy('--carry-paths=false');
    assert.doesNotMatch((await deploy()).out, /^Path/);
  });

  test('a large file gets an edit, and then a new mode → only its service changes', async () => {
    write({ 'compose.yml': `x-shoal: {carry_paths: true}\n${site}` });
    await deploy();
    write({ 'nginx.conf': Buffer.alloc(7_000_000, 'x') });
    const { out, err } = await deploy('--strict');
    assert.deepEqual(out.match(/(?<=Updating service )\w+/g), ['s_web'], err);
    chmodSync(at('nginx.conf'), 0o4750);
    await deploy();
    const key = containerOf('s_web').labels['shoal.files']?.split('=')[1] ?? '';
    const [file] = unpackArchive(archiveOf('s_web', key));
    assert.deepEqual([file?.data.length, file?.mode], [7_000_000, 0o750]);
  });

  test('a file shrinks, with --prune → a rollback finds all its pieces', async () => {
    write({ 'nginx.conf': Buffer.alloc(600_000, 'x') });
    await deploy('--carry-paths');
    const before = archiveOf('s_web', 'ro.nginx.conf');
    write({ 'nginx.conf': 'short' });
    await deploy('--prune');
    assert.doesNotMatch((await deploy('--prune')).out, /Removing/);
    const { code, err } = await shoal(['stack', 'rollback', '-d', 's'], {
      socket: bench.socket(),
    });
    assert.deepEqual([code, /warning/.test(err)], [0, false], err);
    assert.deepEqual(archiveOf('s_web', 'ro.nginx.conf'), before);
  });

  test('an edit of a folder whose volume has data → a finding, once', async () => {
    await deploy('--carry-paths');
    const taken = sha256Hex(archiveOf('s_web', 'path.html'));
    await setVolumes([{ name: 's_path.html', taken }]);
    assert.equal((await deploy('--strict')).code, 0);
    write({ 'html/index': 'new' });
    const { code, err } = await deploy('--strict');
    assert.equal(code, 1);
    assert.match(err, /files in .\/html do not reach volume s_path.html.*\n.*mount it read-only/);
    await deploy();
    const declined = sha256Hex(archiveOf('s_web', 'path.html'));
    await setVolumes([{ name: 's_path.html', taken, declined }]);
    assert.match((await deploy()).out, /s_path.html, which keeps its data and lacks your edits on/);
    assert.equal((await deploy('--strict')).code, 0);
  });

  test('a folder is too large → refused with the command that copies it in, and accepted after that', async () => {
    write({ 'data/rows': Buffer.alloc(8_000_001) });
    const before = version();
    const { code, err } = await deploy('--carry-paths');
    assert.deepEqual([code, version()], [1, before]);
    assert.match(
      err,
      /line 7: services.db.volumes\[0\] mounts .\/data, which has more than the 8MB/,
    );
    assert.match(err, /tar -C .\/data -c . \| shoal volume restore --node NODE s_path.data\n/);
    await setVolumes([{ name: 's_path.data' }]);
    // Only the volume shows that the stack carries its paths.
    assert.match(
      (await deploy('--strict')).out,
      /s_path.data, which keeps its data and takes no edits; your copy has/,
    );
  });

  test('an edit of a path that was copied in → a finding, once; a checkout without it has none', async () => {
    write({ 'data/rows': Buffer.alloc(8_000_001) });
    await setVolumes([{ name: 's_path.data' }]);
    await deploy();
    write({ 'data/rows': Buffer.alloc(8_000_001, 1) });
    assert.match(
      (await deploy('--strict')).err,
      /.\/data has changed, and no deployment brings.*\n.*--node (?!NODE)\w+ --force.*Then deploy/,
    );
    await deploy();
    const before = version();
    assert.equal((await deploy('--strict')).code, 0);
    rmSync(at('data'), { recursive: true });
    assert.deepEqual([(await deploy('--strict')).code, version()], [0, before]);
    const { err } = await shoal(['stack', 'rollback', '-d', 's'], { socket: bench.socket() });
    assert.match(err, /s_path.data keeps the files that were copied in/);
  });

  test('a read-only path that was copied in gets replicas → the advice to copy it', async () => {
    const file = 'services: {a: {image: a, volumes: ["./data:/d:ro"], deploy: {replicas: 2}}}';
    write({ 'compose.yml': file, 'data/rows': Buffer.alloc(8_000_001) });
    await setVolumes([{ name: 's_path.data' }]);
    assert.match(
      (await deploy()).err,
      /s_path.data is missing.\n.*volume restore --node \w+ --force /,
    );
  });

  test('a global service shares a data folder, or lacks copies → a finding, once', async () => {
    const global = 'g: {image: a, volumes: ["./data:/d:ro"], deploy: {mode: global}}';
    write({ 'compose.yml': `services: {${global}, db: {image: b, volumes: ["./data:/data"]}}` });
    assert.match((await deploy('--carry-paths')).err, /s_g is global, and sees the files of s_db/);
    assert.equal((await deploy('--strict')).code, 0);
    write({ 'compose.yml': `services: {${global.replace('g', 'h')}}` });
    write({ 'data/rows': Buffer.alloc(8_000_001) });
    await setVolumes([{ name: 's_path.data' }]);
    assert.match((await deploy('--prune')).err, /s_h cannot run on \w+, where volume s_path.data/);
  });

  test('a node has not reported a volume above the path → the path lies in it', async () => {
    write({ 'compose.yml': site.replace('./data:', './data/db:') });
    bench.setUnreported([{ name: 's_path.data' }]);
    assert.match((await deploy()).out, /db: in volume s_path.data, which keeps its data/);
  });

  test('services without the label, and a carried volume → carried, unless turned off', async () => {
    await deploy();
    await setVolumes([{ name: 's_path.data' }]);
    assert.match((await deploy()).out, /^Path/);
    await deploy('--carry-paths=false --yes');
    await deploy();
    assert.doesNotMatch((await deploy()).out, /^Path/);
  });

  test('a release edits a writable folder → a finding that advises ro', async () => {
    write({
      'compose.yml': site.replace(
        'image: a',
        'image: a\n    deploy: {labels: {shoal.release: "50%:manual", shoal.volumes.together: "true"}}',
      ),
    });
    await deploy('--carry-paths');
    const taken = sha256Hex(archiveOf('s_web', 'path.html'));
    await setVolumes([{ name: 's_path.html', taken, isWritten: false }]);
    assert.equal((await deploy('--strict')).code, 0);
    write({ 'html/index': 'new' });
    assert.match((await deploy('--strict')).err, /stable tasks .* at once.*\n.*with ro/);
  });

  test('the node of a volume does not answer → a finding, but only for an edit', async () => {
    await deploy('--carry-paths');
    await setVolumes([{ name: 's_path.html' }]);
    bench.backend().agents.delete(workerId);
    write({ 'nginx.conf': 'two' });
    assert.equal((await deploy('--strict')).code, 0);
    write({ 'html/index': 'new' });
    assert.match((await deploy('--strict')).err, /s_path.html may not take the project's files/);
    await setVolumes([{ name: 's_path.html' }], '28.5.2');
    assert.match((await deploy('--strict')).err, /Run Shoal on that node/);
  });

  test('a rollback of a folder whose volume has got data → a finding before any change', async () => {
    await deploy('--carry-paths');
    write({ 'html/index': 'new' });
    await deploy();
    await setVolumes([{ name: 's_path.html', taken: sha256Hex(archiveOf('s_web', 'path.html')) }]);
    const before = version();
    const { err } = await shoal(['stack', 'rollback', '-d', '--strict', 's'], {
      socket: bench.socket(),
    });
    assert.match(err, /s_path.html has data of its own/);
    assert.equal(version(), before);
  });

  for (const back of ['stack rollback -d s', 'service rollback -d s_db', 'the earlier file']) {
    for (const source of ['/srv/typo', `/${workerId}/rows`]) {
      const isThere = source !== '/srv/typo';
      test(`${back} drops a folder that ${isThere ? 'a node has → asks' : 'no node has → no question'}`, async () => {
        const file = (mounts: string): void =>
          write({ 'compose.yml': `services: {db: {image: b, volumes: [${mounts}]}}` });
        for (const mounts of ['', `"${source}:/data"`]) {
          file(mounts);
          await deploy();
        }
        file('');
        const { code, err } = await (back.startsWith('the')
          ? deploy()
          : shoal(back.split(' '), { socket: bench.socket() }));
        assert.equal(code, Number(isThere), err);
      });
    }
  }

  test('one file is mounted read-only on top, and another is edited → a finding', async () => {
    await deploy('--carry-paths');
    await setVolumes([{ name: 's_path.html', taken: sha256Hex(archiveOf('s_web', 'path.html')) }]);
    const covered = site.replace(':/html"', ':/html", "./html/index:/html/index:ro"');
    write({ 'compose.yml': covered, 'html/other': 'new' });
    assert.match((await deploy('--strict')).err, /files in .\/html do not reach/);
  });

  test('the last file of a folder is removed → its volume gets an empty archive', async () => {
    await deploy('--carry-paths');
    rmSync(at('html/index'));
    await deploy();
    assert.equal(unpackArchive(archiveOf('s_web', 'path.html')).length, 1);
  });

  test('the data is on a node that the service cannot use → refused, with the move', async () => {
    await setVolumes([{ name: 's_path.data' }]);
    const pinned = `${site}    deploy: {placement: {constraints: [node.id==${managerId}]}}`;
    write({ 'compose.yml': pinned });
    const before = version();
    const { code, err } = await deploy('--carry-paths');
    assert.deepEqual([code, version()], [1, before]);
    assert.match(
      err,
      /s_db would get an empty volume s_path.data .*"shoal volume move s_path.data --to /,
    );
  });

  test('a stack has data in a bind mount, and gets the switch → the command that copies it', async () => {
    const file = (source: string): string =>
      `services: {db: {image: b, volumes: ["${source}:/d"]}}`;
    write({ 'compose.yml': file(`/${workerId}/data`) });
    await deploy('--yes');
    write({ 'compose.yml': file('./data') });
    const { code, err } = await deploy('--carry-paths --strict');
    assert.deepEqual([code, err.match(/warning:/g)?.length], [1, 1]);
    assert.match(err, /tar -C \/\w+\/data -c \. \| shoal volume restore s_path.data/);
    await setVolumes([{ name: 's_path.data' }]);
    assert.equal((await deploy('--carry-paths --strict')).code, 0);
  });

  test('a mount is dropped, and the nodes may have unlisted volumes → the data is named', async () => {
    await deploy('--carry-paths');
    await bench.backend().store.update((tx) => {
      for (const node of tx.node.all()) {
        const description = NodeDescription.create({
          ...node.description,
          hasUnlistedVolumes: true,
        });
        tx.update('node', { ...node, description });
      }
    });
    write({ 'compose.yml': site.replace('["./data:/data"]', '[]') });
    assert.match((await deploy('--strict')).err, /no longer mounts volume s_path.data/);
  });

  test('two paths are too large for their service together → refused', async () => {
    write({ 'nginx.conf': Buffer.alloc(4_000_000, 'x'), 'html/a': Buffer.alloc(5_000_000) });
    assert.match((await deploy('--carry-paths')).err, /mounts .\/html, .* service web to 9MB/);
  });

  test('a file that the service has is missing, as an ignored key is → refused', async () => {
    await deploy('--carry-paths');
    rmSync(at('nginx.conf'));
    const before = version();
    const { code, err } = await deploy();
    assert.deepEqual([code, version()], [1, before]);
    assert.match(err, /nginx.conf, which is missing, but the running services have its files/);
  });

  test('an absolute source → a finding if a node lacks it, and a refusal if all do', async () => {
    const withSource = (source: string, deployKey = '{}') =>
      write({
        'compose.yml': `services: {a: {image: a, volumes: ["${source}:/x:ro"], deploy: ${deployKey}}}`,
      });
    withSource('/nowhere');
    assert.match((await deploy('--carry-paths')).err, /^Nothing was changed.*create_host_path/s);
    withSource(`/${workerId}`, `{placement: {constraints: [node.id==${workerId}]}}`);
    assert.equal((await deploy('--dry-run --strict')).code, 0);
    withSource(`/${workerId}`);
    assert.match((await deploy('--carry-paths')).err, /^warning: .* is missing on \w+\.\n/);
    assert.equal((await deploy('--strict')).code, 0);
  });

  test('a volume is declared under the key of a path → its labels count; stack config keeps the paths', async () => {
    const declared = 'volumes: {path.data: {labels: {a: b}}}';
    write({ 'compose.yml': `x-shoal: {carry_paths: true}\n${site}${declared}` });
    await deploy();
    assert.equal(containerOf('s_db').mounts[0]?.volumeOptions?.labels.a, 'b');
    const { out } = await shoal(['stack', 'config', '-c', at('compose.yml')]);
    write({ 'compose.yml': out });
    const before = version();
    assert.deepEqual([(await deploy()).code, version()], [0, before]);
  });
});
