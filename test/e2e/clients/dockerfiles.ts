/** Dockerfiles that use what only BuildKit and newer versions of buildah understand. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { chmod, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { it } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { docker, mustDocker } from './docker.ts';

const testdata = join(import.meta.dirname, 'testdata');
const secret = 'hunter2';
const files = ['f.txt', 'd/top.md', 'd/[id].js', 'd/sub/s.txt'];

/** Prints the mode, owner and content of all below /out. */
const listing = `cd /out; for each in $(find . | sort); do
  stat -c '%n %A %u:%g' "$each"; [ ! -f "$each" ] || sed 's/^/  /' "$each"; done`;
const settings = '{{json .Config.Env}}\n{{json .Config.Healthcheck}}\n{{json .Config.Volumes}}';

async function makeContext(): Promise<string> {
  const context = join(lab.directory, 'context-dockerfiles');
  for (const name of files) {
    const path = join(context, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `${name}\n`);
    await chmod(path, 0o640);
  }
  await chmod(join(context, 'd/sub'), 0o700);
  await symlink('f.txt', join(context, 'link'));
  return context;
}

async function writeDockerfile(text: string): Promise<string> {
  const directory = join(lab.directory, 'context-text');
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'Dockerfile'), text);
  return directory;
}

async function sameAsBuildKit(): Promise<void> {
  const base = await writeDockerfile('FROM busybox\nVOLUME /out\nONBUILD ARG TRIGGERED=yes');
  await mustDocker('m1', ['build', '-t', 'with-volume', base]);
  const context = await makeContext();
  const flags = ['-t', 'steps', '-f', join(testdata, 'steps.Dockerfile'), '--secret', 'id=s,env=S'];
  const build = (S: string): Promise<string> =>
    mustDocker('m1', ['build', '-q', ...flags, context], { env: { S } });
  const id = await build(secret);
  const found = [
    await mustDocker('m1', ['run', '--rm', 'steps', 'sh', '-fc', listing]),
    await mustDocker('m1', ['image', 'inspect', '--format', settings, 'steps']),
  ];
  // The same commands gave this for the image that BuildKit built.
  assert.equal(found.join(''), await readFile(join(testdata, 'steps.txt'), 'utf8'));
  const history = await mustDocker('m1', ['history', '--no-trunc', 'steps']);
  assert.match(history, / ENV W=\$\{V#v\} X=\S+ Y=\S+ +0B/);
  assert.ok(!history.includes(secret), history);
  // Neither a secret nor a file that no step reads is a part of the cache's key.
  await writeFile(join(context, 'unread'), '');
  await mustDocker('m1', ['rmi', 'steps']);
  assert.equal(await build('another'), id);
}

async function failingStep(): Promise<void> {
  const context = await writeDockerfile('FROM busybox\nARG V=v1\nENV W=${V#v}\nRUN ["nope"]');
  const { code, stderr } = await docker('m1', ['build', context]);
  assert.equal(code, 1);
  assert.match(stderr, /RUN failed on line 4: exec: "nope": executable file not found in \$PATH\n/);
}

async function occupiedDestinations(): Promise<void> {
  const text = `FROM busybox
    RUN mkdir -p /d/Dockerfile && touch /d/old && ln -s old /d/link && ln -s d/new /dangling
    COPY --chown=nobody: Dockerfile /dangling
    COPY Dockerfile /d/link
    RUN cmp /d/new /d/old && stat -c '%F %g' /d/new /d/link | xargs
    COPY Dockerfile /d/`;
  const context = await writeDockerfile(text);
  const { code, stderr } = await docker('m1', ['build', context]);
  assert.equal(code, 1);
  assert.equal(stderr.match(/^#\d+ \S+ regular file 0 symbolic link 0$/gm)?.length, 1, stderr);
  const refusal = /COPY failed on line 6: a file cannot replace the directory \/d\/Dockerfile/;
  assert.match(stderr, refusal);
  // The cache has the layer now.
  assert.match((await docker('m1', ['build', context])).stderr, refusal);
}

export function dockerfiles(): void {
  it('COPY of a file to a link → follows it; over a directory → refused', occupiedDestinations);
  it('here-documents, mounts, volumes and flags of COPY → BuildKit’s image', sameAsBuildKit);
  it('a command that does not exist → the error has its line and the reason', failingStep);
}
