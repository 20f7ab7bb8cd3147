/** Carried paths beyond plain files: missing and shared ones, links, owners, devices and names. */
import assert from 'node:assert/strict';
import { chownSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { describe, test } from 'node:test';
import { unpackArchive } from '#model/files/archive';
import { projectOwnerLabel } from '#model/files/owner';
import { shoal } from '../../testing/shoal.ts';
import { pathsBench } from './testing/paths-bench.ts';

const asRoot = { skip: process.getuid?.() !== 0 && 'only root can give files away' };

describe('carried paths as under Compose', () => {
  const bench = pathsBench();
  const { at, write, setVolumes, version, containerOf, archiveOf } = bench;
  const deploy = (flags = '', stack = 's') => bench.deploy(`--carry-paths ${flags}`, 'one', stack);
  /** Each entry is a service. */
  const compose = (services: Readonly<Record<string, string>>, more = ''): void => {
    const lines = Object.entries(services).map(([key, text]) => `  ${key}: {image: a, ${text}}\n`);
    write({ 'compose.yml': `services:\n${lines.join('')}${more}` });
  };
  const pathsIn = (service: string, key: string): string[] =>
    unpackArchive(archiveOf(service, key)).map(({ path }) => path);
  const ownerOf = (service: string) => containerOf(service).labels[projectOwnerLabel];

  test('create_host_path: false, and the path is missing → refused, unless its volume exists', async () => {
    compose({
      a: 'volumes: [{type: bind, source: ./db, target: /db, bind: {create_host_path: false}}]',
    });
    const { code, err } = await deploy('--yes');
    assert.equal(code, 1);
    assert.match(err, /line 2: .* mounts .\/db, which is missing, and create_host_path is false/);
    await setVolumes([{ name: 's_path.db' }]);
    assert.equal((await deploy('--strict')).code, 0);
  });

  test('a missing path to which no service can write → a finding, once', async () => {
    compose({ a: 'volumes: ["./Site:/www:ro", "./up/new:/new:ro"]', b: 'volumes: ["./up:/up"]' });
    const { code, err } = await deploy('--strict');
    assert.deepEqual([code, err.match(/(?<=mounts )\S+(?=, which is missing)/g)], [1, ['./Site']]);
    assert.equal((await deploy()).code, 0);
    assert.equal((await deploy('--strict')).code, 0);
  });

  test('a missing read-only path whose volume was filled, or an empty folder → no finding', async () => {
    compose({ a: 'volumes: ["./model:/m:ro", "./none:/n:ro"]' });
    write({ 'none/.gitkeep': '' });
    await setVolumes([{ name: 's_path.model' }]);
    assert.equal((await deploy('--strict')).code, 0);
  });

  test('another stack has a path outside the project → data is split, once', async () => {
    compose({ a: 'volumes: ["../media:/m", "./data:/d"]' });
    assert.equal((await deploy('--strict', 'fetch')).code, 0);
    await setVolumes([{ name: 'fetch_path...--media' }]);
    for (const source of ['../media', '../../media/films', './media']) {
      compose({ a: `volumes: ["${source}:/m:ro", "./data:/d", "../other:/o"]` });
      const { code, err } = await deploy();
      assert.deepEqual([code, err.match(/warning:/g)?.length], [1, 1], err);
      assert.match(err, /own copy of \S*media.* service fetch_a.*\n.*"name: fetch_path...--media"/);
    }
    await deploy('--yes');
    assert.equal((await deploy('--strict')).code, 0);
  });

  test('two stacks only read a path, or name one volume for it → no finding', async () => {
    write({ '../ca.pem': 'x' });
    const file = (name: string): void =>
      compose(
        { a: `volumes: ["../ca.pem:/ca", "../media:/m${name && ':ro'}"]` },
        `volumes: {path...--media: {${name}}}`,
      );
    file('');
    await deploy('', 'fetch');
    file('name: fetch_path...--media');
    const { code, err } = await deploy('--strict');
    assert.deepEqual([code, err], [0, '']);
  });

  test('a link in a written folder → mounted from that volume, unless it leads out of it', async () => {
    write({ 'certs/archive/1.pem': 'one', 'other.pem': 'two' });
    mkdirSync(at('certs/live'));
    symlinkSync('archive', at('certs/now'));
    const deployLink = (target: string, more = '') => {
      rmSync(at('certs/live/chain.pem'), { force: true });
      symlinkSync(target, at('certs/live/chain.pem'));
      const web = `volumes: ["./certs/live/chain.pem:/chain.pem:ro", ${more}]`;
      compose({ renew: 'volumes: ["./certs:/certs"]', web });
      return deploy('--strict');
    };
    const away = [at('certs/archive/1.pem'), '../../other.pem', '../../certs/archive/1.pem'];
    for (const target of [...away, 'chain.pem'])
      assert.match((await deployLink(target)).err, /chain.pem, which has a symbolic link/, target);
    const apart = await deployLink('../archive/1.pem', '"./certs/archive:/a"');
    assert.match(apart.err, /chain.pem, which has a symbolic link/);
    assert.equal((await deployLink('../now/1.pem', '"./certs/now:/now"')).code, 0);
    assert.deepEqual(
      containerOf('s_web').mounts.map(({ source, volumeOptions }) => [
        source,
        volumeOptions?.subpath,
      ]),
      [
        ['s_path.certs', 'live/chain.pem'],
        ['s_path.certs', 'now'],
      ],
    );
  });

  test('a path with a volume lies behind a link in a read-only folder → a valid archive', async () => {
    write({ 'site/v1/page': '1' });
    symlinkSync('v1', at('site/now'));
    compose({ a: 'volumes: ["./site:/site:ro", "./site/now/up:/site/now/up"]' });
    await deploy();
    assert.deepEqual(pathsIn('s_a', 'ro.site'), ['', 'now', 'v1', 'v1/page']);
  });

  test(
    'the project has an owner → new paths get it, and keep it in another checkout',
    asRoot,
    async () => {
      write({ key: 'k' });
      const key = 'volumes: ["./key:/key"]';
      compose({ old: key });
      await deploy();
      compose({ old: key, app: key, db: 'volumes: ["./db:/db"]', bare: `${key}, cap_drop: [ALL]` });
      for (const owner of [1000, 501]) {
        for (const path of ['', 'key']) chownSync(at(path), owner, 100);
        await deploy();
        assert.deepEqual(['s_old', 's_app', 's_db', 's_bare'].map(ownerOf), [
          undefined,
          '1000:100',
          undefined,
          undefined,
        ]);
      }
    },
  );

  test('variables or the stack file name an owner → it counts, also for those who share a volume', async () => {
    const services = (environment: string): Record<string, string> => ({
      app: `volumes: ["./media:/m"], environment: {${environment}}`,
      copy: 'volumes: ["./media:/m"]',
    });
    compose(services('PUID: 911, PGID: 100'));
    await deploy('--yes');
    assert.deepEqual(['s_app', 's_copy'].map(ownerOf), ['911:100', '911:100']);
    compose(services('PUID: 911'), 'x-shoal: {paths_owner: 33}');
    await deploy();
    assert.deepEqual(['s_app', 's_copy'].map(ownerOf), ['33:33', '33:33']);
    compose(services(''), 'x-shoal: {paths_owner: www-data}');
    assert.match((await deploy()).err, /line 4: x-shoal.paths_owner must be UID or UID:GID/);
  });

  const store =
    'volumes: {store: {labels: {a: b}, driver_opts: {type: none, o: bind, device: ./store}}}';

  test('a volume has a relative device → carried like that folder, with its labels', async () => {
    compose({ a: 'volumes: ["store:/data"]' }, `${store}\nx-shoal: {carry_paths: true}`);
    assert.match((await deploy('--strict')).out, /^Path .\/store: volume s_path.store/);
    const options = () => containerOf('s_a').mounts[0]?.volumeOptions;
    assert.deepEqual(
      [options()?.driverConfig, options()?.labels.a, options()?.nocopy],
      [undefined, 'b', false],
    );
    write({ 'store/seed': '1' });
    await deploy();
    assert.deepEqual([pathsIn('s_a', 'path.store'), options()?.nocopy], [['', 'seed'], true]);
    write({ 'compose.yml': (await shoal(['stack', 'config', '-c', at('compose.yml')])).out });
    const before = version();
    assert.deepEqual([(await deploy()).code, version()], [0, before]);
  });

  test('a relative device without the switch → the path in the project, and the offer', async () => {
    compose({ a: 'volumes: ["store:/data"]' }, store);
    assert.match(
      (await bench.deploy()).err,
      /mounts .\/store .* is missing on .*\n.*--carry-paths/,
    );
    const [mount] = containerOf('s_a').mounts;
    assert.equal(mount?.volumeOptions?.driverConfig?.options.device, at('store'));
  });

  test('a folder is too large only with what all services hide → it travels without that', async () => {
    write({ 'app/main.js': '1', 'app/node_modules/a': '1' });
    const app = 'volumes: ["./app:/app", "/app/node_modules"]';
    compose({ a: app });
    await deploy();
    assert.ok(pathsIn('s_a', 'path.app').includes('node_modules/a'));
    write({ 'app/node_modules/a': Buffer.alloc(8_000_001) });
    compose({ a: app, b: 'volumes: ["./app:/src:ro"]' });
    assert.match((await deploy()).err, /mounts .\/app, which has more than the 8MB/);
    compose({ a: app, b: 'volumes: ["./app:/src:ro"], tmpfs: /src/node_modules' });
    await deploy();
    assert.deepEqual(pathsIn('s_a', 'path.app'), ['', 'main.js', 'node_modules']);
    await setVolumes([{ name: 's_path.app' }]);
    const before = version();
    assert.deepEqual([(await deploy()).code, version()], [0, before]);
  });

  test("a mount of Docker's container files → the advice to remove it", async () => {
    compose({ a: 'volumes: ["/var/lib/docker/containers:/logs:ro"]' });
    assert.match((await deploy()).err, /Remove the mount. Shoal keeps no logs/);
  });

  test('a carried file dials a name that several stacks have → a finding, once, whichever comes last', async () => {
    await shoal(['network', 'create', 'edge'], { socket: bench.socket() });
    const deployAs = (stack: string, services: Record<string, string>, flags = '--strict') => {
      compose(services, 'networks: {edge: {external: true}}');
      return deploy(flags, stack);
    };
    const web = { web: 'networks: [edge]' };
    const front = { nginx: 'networks: [edge], volumes: ["./conf:/conf:ro"]' };
    write({ 'conf/site.conf': '# password:1234\nproxy_pass http://web;' });
    await deployAs('blog', web);
    assert.equal((await deployAs('front', front)).code, 0);
    assert.match(
      (await deployAs('wiki', web, '--yes')).err,
      /a carried file of service front_nginx dials "web"/,
    );
    assert.equal((await deployAs('front', front)).code, 0);
    const { err } = await deployAs('back', front, '--yes');
    assert.match(
      err,
      /line 2 of .\/conf\/site.conf, in service back_nginx, dials "web".*\n.*alias/,
    );
    assert.equal((await deployAs('back', front)).code, 0);
    const { out } = await shoal(['service', 'inspect', 'back_nginx'], { socket: bench.socket() });
    assert.doesNotMatch(out + err, /password/);
  });
});
