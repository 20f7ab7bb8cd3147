import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import type { RunCommand } from '#lib/process/command';
import type { Finding } from '../finding.ts';
import { jobFindings } from './jobs.ts';

type Files = Readonly<Record<string, string>>;

const noProgram: RunCommand = () => assert.fail('this machine has no systemd');

/** Files that begin with `#!` are executable. The content `fifo` makes a pipe. */
async function findingsOn(files: Files, runCommand = noProgram): Promise<Finding[]> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-jobs-'));
  try {
    for (const [path, content] of Object.entries(files)) {
      const file = join(root, path);
      await mkdir(dirname(file), { recursive: true });
      if (content === 'fifo') execFileSync('mkfifo', ['-m', '755', file]);
      else await writeFile(file, content, { mode: content.startsWith('#!') ? 0o755 : 0o644 });
    }
    return await jobFindings('w1', { root, runCommand });
  } finally {
    await rm(root, { recursive: true });
  }
}

const script = '#!/bin/sh\n$DOCKER volume \\\n  prune -f\n';

test('jobs: cron prunes Docker, by itself or through scripts → blocks every group, and names the file', async () => {
  const cases: readonly (readonly [Files, RegExp])[] = [
    [
      { '/etc/crontab': '0 3 * * * root docker system prune -af --volumes' },
      /in \/etc\/crontab runs "system prune"/,
    ],
    [
      { '/etc/cron.d/a': '@daily root docker volume ls -q | xargs docker volume rm' },
      /runs "volume rm"/,
    ],
    [{ '/etc/cron.d/a': '@daily root docker rm -v $(docker ps -aq)' }, /runs "docker rm"/],
    [
      { '/etc/cron.d/a': '@daily root docker run --rm spotify/docker-gc' },
      /runs a tool that prunes/,
    ],
    [{ '/etc/cron.weekly/clean': script }, /in \/etc\/cron.weekly\/clean runs "volume prune"/],
    [
      { '/var/spool/cron/crontabs/ana': '@daily ~/clean', '/home/ana/clean': script },
      /starts \/home\/ana\/clean, which runs/,
    ],
    [
      { '/var/spool/cron/root': '@daily tidy', '/usr/local/bin/tidy': script },
      /starts \/usr\/local\/bin\/tidy/,
    ],
    [
      {
        '/etc/cron.d/a': '@daily root cd /opt && sh a.sh',
        '/opt/a.sh': '/opt/b',
        '/opt/b': script,
      },
      /starts \/opt\/a.sh, which starts \/opt\/b, which runs "volume prune"/,
    ],
  ];
  for (const [files, text] of cases) {
    const [finding, ...others] = await findingsOn(files);
    assert.match(finding?.Text ?? '', text);
    assert.deepEqual([finding?.Refuses, finding?.BlocksAllGroups, others], [true, true, []]);
  }
});

test('jobs: a finding → quotes nothing else of the line, which may have a password', async () => {
  const files = { '/etc/crontab': '@daily root TOKEN=hunter2 docker system prune' };
  assert.doesNotMatch(JSON.stringify(await findingsOn(files)), /hunter2/);
});

test('jobs: turned off, about another program, or only mentioned in a log → no finding', async () => {
  const cases: readonly Files[] = [
    {},
    {
      '/etc/crontab':
        '# 0 3 * * * root docker system prune\n@daily root docker ps # not volume prune',
    },
    { '/etc/cron.daily/clean': 'docker system prune' },
    {
      '/etc/crontab': '@daily root podman system prune docker.io; shoal volume prune; restic prune',
    },
    { '/etc/crontab': '@daily root docker volume rm cache' },
    {
      '/etc/crontab': '@daily root tail /var/log/a >/opt/b',
      '/var/log/a': 'docker system prune',
      '/opt/b': script,
    },
    {
      '/etc/crontab': '@daily root /opt/a /opt/a/b /opt/pipe',
      '/opt/a': '#!/bin/sh\n/opt/a',
      '/opt/pipe': 'fifo',
    },
  ];
  for (const files of cases) assert.deepEqual(await findingsOn(files), [], JSON.stringify(files));
});

const withSystemd = { '/run/systemd/system/x': '', '/opt/clean': script };

test('jobs: a timer that is active or enabled prunes → blocks; one that is off does not', async () => {
  const timer = (name: string, active: string, file: string): string =>
    `Unit=${name}.service\nId=${name}.timer\nActiveState=${active}\nUnitFileState=${file}\n`;
  const timers = [
    timer('started', 'active', 'disabled'),
    timer('off', 'inactive', 'disabled'),
    timer('enabled', 'inactive', 'enabled'),
    timer('trim', 'active', 'enabled'),
  ];
  const systemctl: RunCommand = async (_, args) => {
    const path = args.at(-1) === 'trim.service' ? '/sbin/fstrim' : '/opt/clean';
    const commands = `ExecStart={ path=${path} ; argv[]=${path} ; ignore_errors=no ; pid=0 }\n`;
    return {
      code: 0,
      stdout: args.at(-1) === '*.timer' ? timers.join('\n') : commands,
      stderr: '',
    };
  };
  const findings = await findingsOn(withSystemd, systemctl);
  assert.deepEqual(
    findings.map(({ Remedy }) => /`(.*?)`/.exec(Remedy)?.[1]),
    ['systemctl disable --now started.timer', 'systemctl disable --now enabled.timer'],
  );
});

test('jobs: the timers cannot be listed → unknown harm, and cron is still searched', async () => {
  const failing: RunCommand = async () => ({ code: 1, stdout: '', stderr: 'no bus' });
  const findings = await findingsOn(
    { ...withSystemd, '/etc/crontab': '@daily root /opt/clean' },
    failing,
  );
  assert.deepEqual(
    findings.map(({ Harm }) => Harm),
    ['unknown', 'data'],
  );
  assert.match(findings[0]?.Text ?? '', /timers could not be searched.*no bus/);
});
