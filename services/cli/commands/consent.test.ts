/** The restores and the other commands outside of deployments do no harm without consent. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import * as fc from 'fast-check';
import { refusedHeader } from '#model/reasons/refusals';
import { backup, on, operation } from '../testing/operations.ts';
import { type Answers, type Seen, shoal } from '../testing/shoal.ts';

const folder = mkdtempSync(join(tmpdir(), 'shoal-consent-'));
const file = join(folder, 'file');
writeFileSync(file, 'content');
after(() => rmSync(folder, { recursive: true }));

interface Case {
  readonly line: string;
  readonly answers: Answers;
  /** If `--yes` changes the first request. */
  readonly answersToFlag?: Answers;
  readonly isHarmful: boolean;
  /** Whether the request is the change, or follows the consent to it. */
  changes(seen: Seen): boolean;
}

const sends = (pattern: RegExp) => (seen: Seen) =>
  pattern.test(`${seen.request} ${JSON.stringify(seen.body)}`);

function restoreCase(line: string, Kind: 'restore' | 'recover', isHarmful: boolean): Case {
  const Volumes = ['db', 'copy'].map((Name) => ({ ID: Name, Name, Backup: backup }));
  const body = operation({ Kind, To: on('w1'), Volumes });
  const answers = {
    'GET /shoal/v1/volumes': { body: { Volumes: [] } },
    [`POST /shoal/v1/volumes/db/${Kind}`]: { body },
  };
  return { line, answers, isHarmful, changes: sends(/^POST.*BackupID/) };
}

function archiveCase(isHarmful: boolean): Case {
  const done = { body: { Notes: [] } };
  const headers = { [refusedHeader]: 'reason=replaces-files' };
  const refused = { status: 409, headers, body: { message: 'volume is not empty' } };
  return {
    line: `volume restore -i ${file} db`,
    answers: { 'PUT /shoal/v1/volumes/db/archive': isHarmful ? [refused, done] : done },
    answersToFlag: { 'PUT /shoal/v1/volumes/db/archive': done },
    isHarmful,
    changes: sends(isHarmful ? /^PUT.*force=/ : /^PUT/),
  };
}

function runningTasksCase(flags: string): Case {
  const done = { body: { Notes: [] } };
  const headers = { [refusedHeader]: 'reason=volume-in-use' };
  const refused = { status: 409, headers, body: { message: 'volume is in use' } };
  return {
    line: `volume restore ${flags} ${file} live`,
    answers: { 'PUT /shoal/v1/volumes/live/archive': [refused, done] },
    answersToFlag: { 'PUT /shoal/v1/volumes/live/archive': done },
    isHarmful: true,
    changes: sends(/^PUT.*in-use=/),
  };
}

function repairCase(isHarmful: boolean): Case {
  const target = '/shoal/v1/backup-targets/t';
  const damaged = { body: { Name: 't', Damage: { BackupIDs: [backup.ID] }, Warning: 'damaged' } };
  return {
    line: 'backup repair t --remove',
    answers: {
      'GET /shoal/v1/backups': { body: { Backups: [backup] } },
      [`POST ${target}/repair`]: { body: {} },
      [`GET ${target}`]: isHarmful ? damaged : { body: { Name: 't' } },
    },
    isHarmful,
    changes: sends(isHarmful ? /^POST.*Remove/ : /^POST/),
  };
}

function rebuildCase(isHarmful: boolean): Case {
  const Volumes = isHarmful ? [{ Name: 'db', NodeID: 'old', Outcome: 'lost', Reason: 'none' }] : [];
  const Plan = {
    ...{ Phase: 'restoring', URL: '/mnt', State: { ID: backup.ID, Time: backup.Time }, Volumes },
    ...{ Nodes: [], Images: [], Operations: [], Loads: [], NextSteps: [] },
  };
  return {
    line: `cluster restore --from-target /mnt --password-file ${file} --replace m1=self`,
    answers: {
      'GET /info': { body: { Swarm: { NodeID: '' } } },
      'POST /shoal/v1/cluster/restore': { body: { NodeID: '', Plan, Warnings: [] } },
    },
    isHarmful,
    changes: sends(isHarmful ? /"AllowEmpty":true/ : /^POST/),
  };
}

function targetCase(words: string, isHarmful: boolean): Case {
  const ContainerSpec = { Secrets: [{ SecretID: 's', SecretName: 'shared' }] };
  const answers = {
    'GET /services': { body: [{ Spec: { Name: 'web', TaskTemplate: { ContainerSpec } } }] },
    'GET /shoal/v1/backup-targets/own': { body: { PasswordSecret: 'key' } },
    'GET /shoal/v1/backup-targets/open': { body: { PasswordSecret: 'shared' } },
  };
  return { line: `backup target ${words}`, answers, isHarmful, changes: sends(/^POST/) };
}

function fallbackCase(Protocol: string, isHarmful: boolean): Case {
  const Ports = [80, 443].map((port) => ({
    Protocol: 'tcp',
    PublishedPort: port,
    TargetPort: port,
  }));
  const EndpointSpec = { Ports: [...Ports, { Protocol, PublishedPort: 443, TargetPort: 443 }] };
  const answers = {
    'GET /services/proxy': { body: { ID: 'p', Spec: { Name: 'proxy', EndpointSpec } } },
  };
  return { line: 'route fallback proxy', answers, isHarmful, changes: sends(/^GET \/tasks/) };
}

const cases: readonly Case[] = [
  restoreCase('backup restore db -d', 'restore', true),
  restoreCase('backup restore db -d --to copy', 'restore', false),
  restoreCase('volume recover db -d', 'recover', true),
  ...[true, false].flatMap((harms) => [archiveCase(harms), repairCase(harms), rebuildCase(harms)]),
  ...['-i', '--force -i'].map(runningTasksCase),
  targetCase('create t --url /mnt --password-secret key --secret shared', true),
  targetCase('create t --url /mnt --password-secret key', false),
  targetCase('update own --password-secret shared', true),
  targetCase('update open --password-secret shared', false),
  fallbackCase('udp', true),
  fallbackCase('sctp', false),
  {
    line: 'service erase-logs web',
    answers: { 'DELETE /shoal/v1/services/web/logs': { body: { Places: [] } } },
    isHarmful: true,
    changes: sends(/^DELETE/),
  },
  { line: 'user rotate-ca', answers: {}, isHarmful: true, changes: sends(/^POST/) },
];

const anyUser = fc.record({
  hasFlag: fc.boolean(),
  isTerminal: fc.boolean(),
  input: fc.oneof(fc.constantFrom('y\n', 'YES\n', 'n\n', '\n', '', 'yes please\n'), fc.string()),
});

/** A script, a yes from a pipe, the flag, and both answers at a terminal. */
const usualUsers = [
  { hasFlag: false, isTerminal: false, input: '' },
  { hasFlag: false, isTerminal: false, input: 'y\n' },
  { hasFlag: true, isTerminal: false, input: '' },
  { hasFlag: false, isTerminal: true, input: 'y\n' },
  { hasFlag: false, isTerminal: true, input: '\n' },
];

for (const { line, answers, answersToFlag = answers, isHarmful, changes } of cases) {
  const outcome = isHarmful ? 'goes on only with consent' : 'goes on without a question';
  test(`${line.replace(file, 'FILE')}: any user → ${outcome}`, () =>
    fc.assert(
      fc.property(anyUser, async ({ hasFlag, isTerminal, input }) => {
        const words = [...line.split(' '), ...(hasFlag ? ['--yes'] : [])];
        const options = { answers: hasFlag ? answersToFlag : answers, isTerminal, input };
        const { code, err, seen } = await shoal(words, options);
        const agrees = hasFlag || (isTerminal && /^y(es)?$/i.test(input.trim()));
        assert.equal(seen.some(changes), agrees || !isHarmful, err);
        assert.equal(err.includes('[y/N]'), isHarmful && isTerminal && !hasFlag, err);
        if (agrees || !isHarmful) return;
        assert.equal(code, 1);
        assert.match(err, isTerminal ? /nothing was changed/ : /^warning: .*add --yes/ms);
      }),
      { seed: 1, numRuns: 10, examples: usualUsers.map((user) => [user]) },
    ));
}

test('volume restore: the input cannot be read twice → no question, and no second upload', async () => {
  const words = ['volume', 'restore', '-i', '/dev/null', 'db'];
  const options = { answers: archiveCase(true).answers, isTerminal: true, input: 'y\n' };
  const { code, err, seen } = await shoal(words, options);
  assert.deepEqual([code, seen.length], [1, 1]);
  assert.match(err, /volume is not empty/);
});
