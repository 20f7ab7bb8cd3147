/** Deployments that do harm, without a terminal: each is refused, and goes on with `--yes`. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { CommandResult } from '../support/command.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { ask } from './client.ts';
import { at, deadlineMs, lab } from './lab.ts';

const host = 'notes.internal';
const login = { authorization: `Basic ${btoa('ann:one')}` };

interface Project {
  readonly volume: string;
  readonly hasPassword: boolean;
  /** The content of the env file. */
  readonly variables: string;
}

let running: Project = { volume: 'rows', hasPassword: true, variables: 'BANNER=sale' };

/** The site's page has a line for each task that has used its volume, with the variable. */
function deploy(project: Project, ...flags: readonly string[]): Promise<CommandResult> {
  const { volume, hasPassword, variables } = project;
  const password = hasPassword ? { 'shoal.route.users': 'notes-users' } : {};
  const web = {
    image: 'busybox',
    command: ['sh', '-c', 'echo "[$$BANNER]" >>/data/index.html; exec httpd -f -h /data'],
    stop_grace_period: '0s',
    environment: { BANNER: `\${BANNER}` },
    volumes: [`${volume}:/data`],
    deploy: {
      labels: { 'shoal.route': `${host}:80`, ...password },
      update_config: { monitor: '100ms' },
    },
  };
  const [file, envFile] = [join(lab.directory, 'notes.yml'), join(lab.directory, 'notes.env')];
  writeFileSync(file, JSON.stringify({ services: { web }, volumes: { [volume]: {} } }));
  writeFileSync(envFile, variables);
  return lab.shoal('m1', 'stack', 'deploy', '-c', file, '--env-file', envFile, ...flags, 'notes');
}

async function awaitPage(page: string, headers: Record<string, string> = login): Promise<void> {
  await waitFor(`the page ${page}`, deadlineMs, async () => {
    const { body } = await ask({ ...(await at('m1', host)), headers });
    assert.equal(body.replaceAll('\n', ''), page);
    return true;
  });
}

async function state(): Promise<unknown> {
  const { Spec } = await lab.get<ServiceJson>('m1', '/services/notes_web');
  const tasks = (await lab.awaitRunning('m1', 'notes_web', 1)).map(({ ID }) => ID);
  const { status, body } = await ask(await at('m1', host));
  return { Spec, tasks, status, body };
}

async function refuseAndAgree(change: Partial<Project>, harm: RegExp): Promise<void> {
  const [project, before] = [{ ...running, ...change }, await state()];
  const refused = await deploy(project);
  assert.equal(refused.code, 1, refused.stderr);
  assert.match(refused.stderr, harm);
  assert.match(refused.stderr, /nothing was changed.*--yes/i);
  assert.deepEqual(await state(), before);

  const agreed = await deploy(project, '--yes');
  assert.equal(agreed.code, 0, agreed.stderr);
  running = project;
}

export function consentTests(): void {
  before(async () => {
    const users = join(lab.directory, 'notes-users');
    writeFileSync(users, 'ann:one\n');
    await lab.mustShoal('m1', 'secret create notes-users', users);
    const { code, stderr } = await deploy(running);
    assert.equal(code, 0, stderr);
    await awaitPage('[sale]');
  });
  after(() => lab.mustShoal('m1', 'stack rm notes'));

  test('a volume is renamed → refused, and started empty with --yes', async () => {
    await refuseAndAgree({ volume: 'tables' }, /warning: .*notes_rows/);
    await awaitPage('[sale]');
  });

  test('a route loses its password → refused, and opened with --yes', async () => {
    assert.equal((await ask(await at('m1', host))).status, 401);
    await refuseAndAgree({ hasPassword: false }, /warning: .*shoal\.route\.users/);
    await awaitPage('[sale]', {});
  });

  test('a variable has lost its value → refused, and emptied with --yes', long, async () => {
    await refuseAndAgree({ variables: 'OTHER=1' }, /warning: .*BANNER/);
    await awaitPage('[sale][]', {});
  });

  test('the same files again → no --yes is needed', async () => {
    const { code, stderr } = await deploy(running);
    assert.equal(code, 0, stderr);
  });
}
