/** Gitea with SQLite has one replica and a volume, so its requests wait during planned work. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { request, startVisitors, type Visitors } from '../clients/curl.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain, password } from '../lab.ts';

const lab = new AppsLab(0, 3);
const issues = '/api/v1/repos/ada/notes/issues';
let token = '';
let visitors: Visitors;

function curl(path: string, ...options: readonly string[]): Promise<string> {
  return lab.mustExec('switch', 'curl', ...request(lab, path), ...options);
}

async function titles(): Promise<string[]> {
  const { host } = await lab.placeOf('git');
  const file = lab.path(host, 'data', 'volumes', 'git', '_data', 'data', 'gitea.db');
  return (await lab.mustExec(host, 'sqlite3', '-readonly', file, 'select name from issue')).split(
    '\n',
  );
}

async function assertUnnoticed(work: () => Promise<unknown>): Promise<void> {
  assert.deepEqual(await visitors.failuresIn(work), []);
}

function update(...flags: readonly string[]): Promise<string> {
  return lab.cli('service update --update-monitor 0s git', ...flags);
}

describe('an application with SQLite', () => {
  before(async () => {
    await lab.startWith('gitea');
    await lab.createBackupTarget();
    const volume =
      'type=volume,source=git,target=/var/lib/gitea,volume-label=shoal.backup.quiesce=stop';
    await lab.cli(
      `service create --name git --route ${domain}:3000 --mount ${volume} gitea/gitea:1-rootless`,
    );
    await lab.trustRoutes();
    const account = `--username ada --password ${password} --email ada@example.com --must-change-password=false`;
    await lab.cli(`service exec git -- gitea admin user create ${account}`);
    const login = 'admin user generate-access-token --username ada --scopes all --raw';
    token = (await lab.cli(`service exec git -- gitea ${login}`)).trim();
    await waitFor('a repository', deadlineMs, () =>
      curl(`/api/v1/user/repos?token=${token}`, '--fail', '-d', 'name=notes'),
    );
    const form = { path: `${issues}?token=${token}`, fields: 'title=', status: 201 };
    visitors = await startVisitors(lab, form, '/explore/repos');
  });
  after(() => {
    visitors?.stop();
    return lab.down();
  });

  test('20 updates → no request fails', () =>
    assertUnnoticed(async () => {
      for (let round = 0; round < 20; round++) await update('--env-add', `ROUND=${round}`);
    }));

  test('an update that crashes, and its rollback → no request fails', () =>
    assertUnnoticed(() =>
      assert.rejects(update('--update-failure-action', 'rollback', '--args', 'false'), /roll/),
    ));

  test('a move, a drain with a move, and a backup that stops it → no request fails', async () => {
    await lab.cli('swarm update --task-history-limit 0');
    await assertUnnoticed(() => lab.cli('volume move git'));
    const { host } = await lab.placeOf('git');
    await assertUnnoticed(() => lab.cli(`node drain ${host}`));
    await lab.cli(`node update --availability active ${host}`);
    const { container } = await lab.placeOf('git');
    await assertUnnoticed(() => lab.cli('backup run git'));
    assert.notEqual((await lab.placeOf('git')).container, container);
  });

  test('in all that time, each POST has run once, and nothing was a problem', async () => {
    visitors.stop();
    assertEachOnce(visitors.acknowledged(), await titles());
    assert.doesNotMatch((await lab.shoal('m1', 'status')).stdout, /route/);
  });
});
