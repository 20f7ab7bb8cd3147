/** Contexts, named contexts and ssh agents, through buildx and `shoal build`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, link, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { mustRun } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { docker, mustDocker } from './docker.ts';

const host = 'w1';
const image = 'contexts';
const sshAdd = '/usr/bin/ssh-add';

async function directoryWith(
  name: string,
  files: Readonly<Record<string, string>>,
): Promise<string> {
  const directory = join(lab.directory, `contexts-${name}`);
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeFile(join(directory, path), text);
  }
  return directory;
}

const inImage = (script: string): Promise<string> =>
  mustDocker(host, ['run', '--rm', '--network=none', image, 'sh', '-c', script]);

async function changingDirectory(): Promise<void> {
  const large = 'x'.repeat(2_000_000);
  const context = await directoryWith('main', {
    Dockerfile: 'FROM busybox\nCOPY src /src\nRUN cat /proc/sys/kernel/random/uuid >/ran',
    '.dockerignore': '**/*.log',
    ...{ unused: large, 'src/a.log': large, 'src/large': large.slice(500_000) },
    ...{ 'src/a': 'old', 'src/gone/b': '' },
  });
  await chmod(join(context, 'src/a'), 0o4750);
  await link(join(context, 'src/a'), join(context, 'src/hard'));
  await symlink('/etc/passwd', join(context, 'src/link'));
  const build = async (...flags: readonly string[]): Promise<readonly [string, string]> => {
    const args = ['build', '--progress=plain', '-t', image, ...flags, context];
    const { code, stderr } = await docker(host, args);
    assert.equal(code, 0, stderr);
    const sent = [...stderr.matchAll(/transferring.*: (\S+B) .*done/g)].at(-1)?.[1] ?? '';
    return [sent, /writing image (\S+)/.exec(stderr)?.[1] ?? assert.fail(stderr)];
  };
  const [sent, first] = await build();
  assert.match(sent, /^1\.50?MB$/);
  assert.equal((await build())[1], first);

  await writeFile(join(context, 'src/a'), 'new');
  await rm(join(context, 'src/gone'), { recursive: true });
  const [resent, second] = await build();
  assert.match(resent, /^\d+B$/);
  assert.equal(
    await inImage('cd /src; echo * $(cat hard; stat -c " %a %u %h" a; readlink link)'),
    'a hard large link new 4750 0 2 /etc/passwd\n',
  );

  const [, uncached] = await build('--no-cache');
  assert.notEqual(uncached, second);
  assert.equal((await build())[1], uncached);
  // After a restart, buildah itself has to choose among the results of each step.
  await lab.lab('kill', host);
  await lab.lab('start', host);
  await waitFor('the daemon', 60_000, () => lab.get(host, '/images/json'));
  assert.equal((await build())[1], uncached);
}

async function namedContextsAndSsh(t: TestContext): Promise<void> {
  const context = await directoryWith('named', {
    Dockerfile: `FROM base
      COPY --from=tools / /
      RUN --mount=type=ssh,required ${sshAdd} -l >/keys`,
  });
  // busybox cannot talk to an agent, so the step gets the program of this machine.
  const tools = await directoryWith('tools', { '.dockerignore': 'private', private: '' });
  const copy = `cp --parents -L $1 $(ldd $1 | grep -o '/[^ ]*') "$2"`;
  await mustRun('sh', ['-ec', copy, 'sh', sshAdd, tools]);
  const [socket, key] = [join(lab.directory, 'agent'), join(lab.directory, 'key')];
  const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
  t.after(() => agent.kill());
  await mustRun('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'deploy', '-f', key]);
  await waitFor('the agent', 20_000, async () => existsSync(socket) || undefined);
  await mustRun(sshAdd, [key], { env: { SSH_AUTH_SOCK: socket } });
  const args = [
    ...['build', '--no-cache', '-t', image, '--ssh', `default=${socket}`, context],
    ...['--build-context', `tools=${tools}`, '--build-context', 'base=docker-image://busybox'],
  ];
  for (const build of [() => docker(host, args), () => lab.shoal(host, ...args)]) {
    const { code, stderr } = await build();
    assert.equal(code, 0, stderr);
    assert.match(await inImage('test ! -e /private && cat /keys'), / deploy \(ED25519\)\n$/);
  }
}

export function contexts(): void {
  test(
    'a directory changes → only used and changed files travel, and the image has them',
    changingDirectory,
  );
  test(
    'named contexts and an ssh agent → reach the steps, from buildx and from shoal build',
    { skip: !existsSync(sshAdd) && 'the package openssh-client is missing' },
    namedContextsAndSsh,
  );
}
