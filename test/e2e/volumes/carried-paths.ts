/** A stack takes its relative paths to nodes that cannot see them. */
import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { run } from '../support/command.ts';
import { long } from '../support/long.ts';
import { Checkout } from '../support/other-machine.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab } from './lab.ts';

const file = `
x-idle: &idle
  image: busybox
  init: true
  command: sleep 1d
  deploy: {placement: {constraints: [node.role==worker]}, update_config: {monitor: 0s}}
services:
  app:
    <<: *idle
    user: "1000"
    volumes: ["./key:/key", "./bin:/opt/bin:ro", "./www:/www", "./data/app:/data"]
  backup:
    <<: *idle
    volumes: ["./data:/all:ro", "./www/css:/css:ro"]
`;

const checkout = new Checkout(lab, 'paths');
const deploy = (flags = '', code = 0): Promise<string> =>
  checkout.must(`stack deploy --resolve-image=never paths ${flags}`.trim(), code);
const inTask = (service: string, script: string): Promise<string> =>
  lab.mustShoal('m1', `service exec paths_${service} sh -c`, script);
const versions = (): Promise<string> => inTask('app', 'cat /key /www/css/a');

export function carriedPathTests(): void {
  after(async () => {
    await lab.shoal('m1', 'stack', 'rm', '--detach=false', 'paths');
    for (const host of ['w1', 'w2']) {
      const names = (await lab.volumeNames(host)).filter((name) => name.startsWith('paths_'));
      if (names.length > 0) await lab.docker(host, 'volume', 'rm', ...names);
    }
  });

  test('files arrive with their modes, follow an edit and a rollback, and data is shared', async () => {
    checkout.write({ 'compose.yml': file, 'www/css/a': '1' });
    checkout.write({ key: 'secret-1' }, 0o600);
    checkout.write({ 'bin/greet': '#!/bin/sh\necho hello' }, 0o755);
    assert.match(
      await deploy('--strict', 1),
      /mounts .\/key .* missing on w1, w2.\n.*--carry-paths/,
    );
    await deploy('--carry-paths --strict');
    const facts =
      'stat -c "%a %u" /key; /opt/bin/greet; ls /run/secrets 2>&-; echo row >/data/rows';
    assert.equal(await inTask('app', facts), '600 1000\nhello\n');
    assert.equal(await inTask('backup', 'cat /all/app/rows /css/a'), 'row\n1');
    const disks = ['m1', 'w1', 'w2'].map((host) => lab.path(host, 'data'));
    assert.equal((await lab.exec('m1', 'grep', '-rls', 'secret-1', ...disks)).stdout, '');

    checkout.write({ key: 'secret-2', 'www/css/a': '2' });
    await deploy('--strict');
    assert.deepEqual([await versions(), await inTask('backup', 'cat /css/a')], ['secret-22', '2']);
    assert.doesNotMatch(await checkout.must('stack rollback paths'), /warning/);
    assert.equal(await versions(), 'secret-11');
    assert.equal(await inTask('backup', 'cat /all/app/rows /css/a'), 'row\n1');
  });

  test(
    'a volume follows edits after a move and a reboot, until a service writes',
    long,
    async () => {
      const [task] = (await lab.tasks('m1', 'paths_app')).filter(
        (t) => t.DesiredState === 'running',
      );
      const node = (await lab.nodes('m1')).find(({ ID }) => ID === task?.NodeID);
      const other = node?.Description.Hostname === 'w1' ? 'w2' : 'w1';
      await lab.mustShoal('m1', `volume move paths_path.www --to ${other}`);
      await lab.lab('power-cut', other);
      await lab.lab('power-on', other);
      await waitFor(
        'the files are back',
        deadlineMs,
        async () => (await versions()) === 'secret-11',
      );
      checkout.write({ 'www/css/a': '3' });
      await deploy();
      assert.equal(await versions(), 'secret-23');

      await inTask('app', 'echo photo >/www/upload');
      checkout.write({ 'www/css/a': '4' });
      assert.match(
        await deploy('--strict', 1),
        /files in .\/www do not reach volume paths_path.www/,
      );
      await deploy();
      assert.equal(await inTask('app', 'cat /www/css/a /www/upload /data/rows'), '3photo\nrow\n');
      await deploy('--strict');
    },
  );

  test(
    'a service gains a folder of another node → refused, until the printed move',
    long,
    async () => {
      const [task] = (await lab.tasks('m1', 'paths_app')).filter(
        (t) => t.DesiredState === 'running',
      );
      const far = `{placement: {constraints: [node.role==worker, node.id!=${task?.NodeID}]}}`;
      const withFar = (deployKey: string): string =>
        `${file}  far: {<<: *idle, volumes: ["./far:/far"]${deployKey}}\n`;
      checkout.write({ 'compose.yml': withFar(`, deploy: ${far}`) });
      await deploy();
      await inTask('far', 'echo note >/far/note');
      checkout.write({ 'compose.yml': withFar('') });
      await deploy();
      checkout.write({ 'compose.yml': withFar('').replace('"./key:', '"./far:/far:ro", "./key:') });
      const [, move = ''] = /"shoal (volume move .*?)"/.exec(await deploy('', 1)) ?? [];
      await checkout.must(move);
      await deploy();
      assert.equal(await inTask('app', 'cat /far/note /data/rows'), 'note\nrow\n');
    },
  );

  test(
    'an edit fails or is aborted → the files return, and later writes arrive',
    long,
    failedEdits,
  );
  test('a task writes during an edit, and to a file that it removes → all arrives', long, race);
  test('a deployment right after a restore → its task starts at the data', long, restoredPath);
  test('mounts inside folders, a link and an owner → as under Compose', long, asUnderCompose);
}

async function asUnderCompose(): Promise<void> {
  const services = `  mixed:
    <<: *idle
    environment: {PUID: 1000}
    volumes: ["./app:/app", "./env:/app/.env:ro", "./ro:/ro:ro", "./env:/ro/new/.env:ro", "./certs:/certs"]
  tls: {<<: *idle, volumes: ["./certs/live:/chain:ro"]}`;
  const compose = `${file.split('services:')[0]}services:\n${services}\n`;
  checkout.write({ 'compose.yml': compose, env: 'e', 'ro/page': 'p', 'certs/1': 'one' });
  symlinkSync('1', join(checkout.directory, 'certs/live'));
  const facts = new Set<string>();
  for (const page of ['1', '2']) {
    checkout.write({ 'app/page': page });
    await deploy('--carry-paths --yes');
    assert.equal(await inTask('mixed', 'cat /app/page /app/.env /ro/new/.env'), `${page}ee`);
    facts.add(await inTask('mixed', 'stat -c %u /app/page /ro/page; stat -c %y /ro/page'));
  }
  assert.equal(facts.size, 1);
  assert.match([...facts].join(), /^1000\n1000\n/);
  assert.equal(await inTask('tls', 'cat /chain'), 'one');
  await inTask('mixed', 'printf two >/certs/2; ln -sf 2 /certs/live');
  await checkout.must('service update --force paths_tls');
  assert.equal(await inTask('tls', 'cat /chain'), 'two');
  await inTask('mixed', 'ln -sf ../volume.json /certs/live');
  assert.match(
    await checkout.must('service update --force paths_tls', 1),
    /leads out of the volume/,
  );
}

async function failedEdits(): Promise<void> {
  const web = (labels: string): string => `${file}  web:
    <<: *idle
    volumes: ["./html:/html", "./rw:/rw:rw"]
    healthcheck: {test: "test -e /ok || { ! grep bad /html/a && touch /ok; }", interval: 1s}
    deploy:
      placement: {constraints: [node.hostname==w1]}
      update_config: {monitor: 1s, order: start-first, failure_action: rollback}
      labels: {shoal.volumes.together: "true", ${labels}}
`;
  const shows = (text: string): Promise<unknown> =>
    waitFor(
      `the task reads ${text}`,
      deadlineMs,
      async () => (await inTask('web', 'cat /html/a /rw')) === text,
    );
  checkout.write({ 'compose.yml': web(''), 'html/a': '1', rw: '1' });
  await deploy('--carry-paths --yes');
  const containerOf = () => inTask('web', 'grep -o "containers/[0-9a-f]*" /proc/self/mountinfo');
  const container = await containerOf();
  checkout.write({ 'html/a': 'bad', rw: 'bad' });
  await deploy('', 1);
  await shows('11');

  checkout.write({ 'compose.yml': web('shoal.release: "50%:manual"'), 'html/a': '2', rw: '2' });
  assert.match(await deploy('--detach'), /stable tasks of service paths_web get your edit/);
  await shows('22');
  await checkout.must('service abort paths_web');
  await shows('11');
  await inTask('web', 'printf row >>/rw');
  assert.equal(await containerOf(), container);
  checkout.write({ 'compose.yml': web('') });
  await deploy();
  await shows('21row');
}

async function restoredPath(): Promise<void> {
  checkout.write({
    'compose.yml': `${file}  big: {<<: *idle, volumes: ["./big:/big"]}`,
    'big/rows': Buffer.alloc(8_000_001),
  });
  const archive = `${checkout.directory}/big.tar`;
  await run('tar', ['-C', `${checkout.directory}/big`, '-cf', archive, '.']);
  await checkout.must(`volume restore --node w1 --input ${archive} paths_path.big`);
  await deploy('--carry-paths --yes');
  assert.equal(await inTask('big', 'wc -c </big/rows'), '8000001\n');
}

/** The edit removes many files. As soon as one is gone, the old task writes to those that it finds. */
async function race(): Promise<void> {
  const names = Array.from({ length: 300 }, (_, index) => [`site/old/${index}`, '']);
  const writer = `
    exec 3>>/site/held
    touch /tmp/ready
    while set -- /site/old/*; [ $# = 300 ]; do :; done
    count=0
    for file; do [ -e "$file" ] && echo row >>"$file" && count=$((count + 1)); done
    echo $count >/site/count
    echo row >&3`;
  const service = `  site:
    <<: *idle
    volumes: ["./site:/site"]
    deploy: {update_config: {order: start-first, monitor: 0s}}`;
  const compose = `${file.split('services:')[0]}services:\n${service}\n`;
  checkout.write({ 'compose.yml': compose, ...Object.fromEntries(names) });
  checkout.write({ 'site/held': '', 'site/page': '1' });
  await deploy('--carry-paths --yes');
  await inTask('site', `(${writer}) >/dev/null 2>&1 & until [ -e /tmp/ready ]; do sleep 0.1; done`);
  for (const path of ['old', 'held'])
    rmSync(join(checkout.directory, 'site', path), { recursive: true });
  checkout.write({ 'site/page': '2' });
  await deploy('--yes');
  const [written, found, held] = await Promise.all(
    ['cat /site/count', 'cat /site/old/* 2>&- | wc -l', 'cat /site/held /site/page 2>&1; :'].map(
      (script) => inTask('site', script),
    ),
  );
  assert.deepEqual([found, held], [written, 'row\n2']);
}
