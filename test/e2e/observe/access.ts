/** A user of one stack works from another machine, with the stock client and with `shoal`. */
import assert from 'node:assert/strict';
import { cp, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, it } from 'node:test';
import { Laptop } from '../apps/clients/laptop.ts';
import type { CommandResult } from '../support/command.ts';
import { GitServer } from '../support/git-server.ts';
import { trustPipeline } from '../support/pipeline.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

/** The lab's hosts have network namespaces of their own. */
export const accessFlags = '-H tcp://0.0.0.0:2376';

const root = join(import.meta.dirname, '..', '..', '..');
const shoal = `node ${join(root, 'dist/services/cli/main.js')} -c olga`;
const docker = 'docker -c olga';
const stackFile = `
services:
  app:
    image: busybox
    command: [sleep, '600']
    stop_grace_period: 0s
    volumes: ['data:/data']
    configs: [stack]
    deploy: { placement: { constraints: [node.role == manager] } }
volumes: { data: {} }
configs: { stack: { file: access.yml } }
`;

function onWorker(script: string): Promise<CommandResult> {
  const setup = `cd ${lab.directory}; unset DOCKER_HOST; export DOCKER_CONFIG=$PWD/olga`;
  return lab.exec('w1', 'sh', '-ec', `${setup}; ${script}`);
}

async function outputOf(running: Promise<CommandResult>): Promise<string> {
  const { code, stdout, stderr } = await running;
  assert.equal(code, 0, stderr);
  return stdout;
}

export function accessTests(): void {
  after(() => lab.docker('m1', 'stack', 'rm', 'olgas'));

  it('user add: the exported context → deploys a stack', async () => {
    const add = 'user add olga --role operator --stack olgas -o'.split(' ');
    await outputOf(lab.shoal('m1', ...add, join(lab.directory, 'olga.tar')));
    await writeFile(join(lab.directory, 'access.yml'), stackFile);
    await outputOf(onWorker('docker context import olga olga.tar'));
    await outputOf(onWorker(`${docker} stack deploy --resolve-image never -c access.yml olgas`));
    await lab.awaitRunning('m1', 'olgas_app', 1);
  });

  it('a laptop without root, /proc and the native module → its shoal works in the stack', async (t) => {
    const laptop = new Laptop(lab);
    t.after(() => laptop.remove());
    await laptop.provide('busybox');
    for (const name of ['package.json', 'infra/commands', 'dist/services/cli']) {
      await cp(join(root, name), join(laptop.home, 'shoal', name), { recursive: true });
    }
    await symlink('../shoal/infra/commands/shoal.js', join(laptop.bin, 'shoal'));
    laptop.write('project/olga.tar', await readFile(join(lab.directory, 'olga.tar')));
    const script = `shoal context import olga olga.tar >&2
      echo hello >note && shoal -c olga service cp note olgas_app:/data/ >&2
      shoal -c olga service exec olgas_app cat /data/note`;
    assert.equal(await laptop.mustType(script), 'hello\n');
  });

  it("user login: a pipeline's token → docker works in the rule's stack", async (t) => {
    const [login] = await trustPipeline(lab, 'olgas');
    t.after(() => lab.shoal('m1', 'user', 'rm', 'ci'));
    const script = `${login} >&2; docker -c swarm service ls --format '{{.Name}}'`;
    assert.equal(await outputOf(onWorker(script)), 'olgas_app\n');
  });

  it('exec: the input ends first → the output still arrives', async () => {
    const commands = [`${docker} exec -i $(${docker} ps -q)`, `${shoal} service exec -i olgas_app`];
    for (const command of commands) {
      assert.equal(await outputOf(onWorker(`seq 100000 | ${command} wc -l`)), '100000\n');
    }
  });

  it('service run over TLS → the kernel probes the client; --end ends the command', async () => {
    const running = onWorker(`${shoal} service run olgas_app sleep 601`);
    await waitFor('the command', 60_000, () => lab.mustExec('m1', 'pgrep', '-fx', 'sleep 601'));
    await waitFor('a connection with a keep-alive timer', 60_000, async () => {
      const sockets = await lab.mustExec('m1', 'ss', '-Hto', 'sport', ':2376');
      return /keepalive,1\dsec|keepalive,\d\./.test(sockets);
    });
    assert.match(
      await outputOf(onWorker(`${shoal} service run --end olgas_app`)),
      /^olgas_app\.run\./,
    );
    assert.match((await running).stderr, /a user has ended it/);
  });

  it('stack follow → the leader deploys a commit as the operator', async (t) => {
    t.after(() => lab.shoal('m1', 'stack', 'unfollow', 'olgas'));
    const server = new GitServer(lab);
    await server.start();
    const idle = 'services:\n  idle: { image: busybox, deploy: { replicas: 0 } }';
    await server.commit('Idle', { 'compose.yml': idle });
    const { stderr } = await onWorker(`${shoal} secret create olgas_git ${server.path('https')}
      ${shoal} stack follow --git ${server.url} --git-secret olgas_git olgas`);
    assert.match(stderr, /olgas_app is no longer in the files.*has changed 1 of 1 services/s);
    assert.match(await lab.mustShoal('m1', 'stack history olgas'), /git:user:olga .* olgas_idle/);
    await lab.mustDocker('m1', 'service', 'rm', 'olgas_idle');
  });

  it('operator: a bind mount → refused with the reason', async () => {
    const update = 'service update -d --mount-add type=bind,src=/srv,dst=/srv olgas_app';
    const { stderr } = await onWorker(`${docker} ${update}`);
    assert.match(stderr, /user olga \(operator of olgas\) may not update .* the node's \/srv/);
  });

  it('operator: small requests that expand → refused, and the daemon with its small heap goes on', async () => {
    const create = `${docker} service create -d --no-resolve-image --name olgas_large --replicas 0 --label com.docker.stack.namespace=olgas`;
    const loops = '{{$a := split (printf "%3000s" "") ""}}{{range $a}}{{range $a}}{{end}}{{end}}';
    const texts = '(printf "%q" (printf "%1000000s" "")) '.repeat(400);
    for (const command of [
      `${docker} ps --filter 'name=${'a{1000}'.repeat(1_000)}'`,
      `${create} --log-driver json-file --log-opt 'tag=${loops}' busybox`,
      `${create} --env 'A={{len (and ${texts})}}' busybox`,
    ]) {
      const { code, stderr } = await onWorker(command);
      assert.equal(code, 1, stderr);
      assert.match(stderr, /^Error response from daemon: /m);
    }
    await outputOf(onWorker(`${docker} service ls`));
  });

  it('operator: a volume that an admin later binds to a directory → the node rejects the task', async () => {
    const create = 'service create -d --no-resolve-image --name olgas_late --replicas 0';
    const flags = `--label com.docker.stack.namespace=olgas --constraint node.hostname==m1`;
    await outputOf(
      onWorker(`${docker} ${create} ${flags} --mount src=olgas_late,dst=/v busybox true`),
    );
    const options = ['type=none', 'o=bind', `device=${lab.directory}`].flatMap((text) => [
      '-o',
      text,
    ]);
    await lab.mustDocker('m1', 'volume', 'create', ...options, 'olgas_late');
    await outputOf(onWorker(`${docker} service scale -d olgas_late=1`));
    await waitFor('a refusal', 60_000, async () => {
      const tasks = await lab.tasks('m1', 'olgas_late');
      return tasks.some(({ Status }) =>
        /volume olgas_late has driver options.*ask an admin/.test(Status.Err ?? ''),
      );
    });
    await lab.mustDocker('m1', 'service', 'rm', 'olgas_late');
    await waitFor('removed', 60_000, () => lab.mustDocker('m1', 'volume', 'rm', 'olgas_late'));
  });

  it('user rm: an open exec → ends, and the next request is refused', async () => {
    const exec = `${docker} exec $(${docker} ps -q)`;
    const open = onWorker(`${exec} sh -c 'touch /open; sleep 600'`);
    await waitFor(
      'the command runs',
      60_000,
      async () => (await onWorker(`${exec} ls /open`)).code === 0,
    );
    await outputOf(lab.shoal('m1', 'user', 'rm', 'olga'));
    assert.equal((await open).code, 1);
    assert.match((await onWorker(`${docker} service ls`)).stderr, /its user removed/);
  });
}
