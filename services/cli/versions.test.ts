import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from './testing/shoal.ts';

const node = (Hostname: string, EngineVersion?: string) => ({
  ID: `id-${Hostname}`,
  Description: { Hostname, Engine: { EngineVersion } },
  Spec: { Availability: 'active' },
  Status: { State: 'ready' },
});
const nodes = [
  ...[node('m1', '0.9.0'), node('w10', '0.10.0'), node('w2', '0.10.0')],
  ...[node('docker', '20.10.24'), node('new')],
];
const answers = {
  'GET /version': { body: { Version: '0.10.0', ApiVersion: '1.49' } },
  'GET /info': { body: { Swarm: { NodeID: 'id-m1', ControlAvailable: true } } },
  'GET /nodes': { body: nodes },
};

test('node ls: nodes with different versions → marks those that are not the newest', async () => {
  const { out } = await shoal(['node', 'ls'], { answers });
  const versions = out.split('\n').map((line) => /\S+( \(\w+\))?$/.exec(line)?.[0] ?? '');
  assert.deepEqual(versions.slice(1, 4), ['20.10.24 (Docker)', '0.9.0 (older)', 'Active']);
  const plain = await shoal(['node', 'ls', '--format', '{{.EngineVersion}}'], { answers });
  assert.deepEqual(plain.out.split('\n').slice(0, 2), ['20.10.24', '0.9.0']);
});

test('node ls: a node that has not reported yet → listed without a name', async () => {
  const body = [{ ...node('joining', ''), Description: {} }, ...nodes];
  const given = { answers: { ...answers, 'GET /nodes': { body } } };
  const { out } = await shoal(['node', 'ls', '--format', '[{{.Hostname}}]'], given);
  assert.deepEqual(out.split('\n').slice(0, 2), ['[]', '[docker]']);
});

test('version: on a manager → the nodes of each version; on a worker → none', async () => {
  const { out, seen } = await shoal(['version'], { answers });
  assert.equal(
    out.split('Nodes:\n')[1],
    ` unknown: new
 20.10.24 (Docker): docker
 0.10.0: w2, w10
 0.9.0 (older): m1
`,
  );
  assert.equal(seen.at(-1)?.headers['shoal-stale'], 'true');
  const worker = { ...answers, 'GET /info': { body: { Swarm: { ControlAvailable: false } } } };
  assert.doesNotMatch((await shoal(['version'], { answers: worker })).out, /Nodes/);
});

test('node ls: conditions → in words; a missing feature alone → no column, but its placeholder', async () => {
  const plain = node('w1', '0.9.0');
  const lacking = { ...plain, Description: { ...plain.Description, Lacks: ['no sctp'] } };
  const full = { ...plain, Status: { State: 'ready', Conditions: [{ Summary: 'disk full: /d' }] } };
  const ls = async (body: object[], ...flags: string[]): Promise<string> =>
    (await shoal(['node', 'ls', ...flags], { answers: { ...answers, 'GET /nodes': { body } } }))
      .out;
  assert.match(await ls([lacking]), /ENGINE VERSION\n/);
  assert.equal(await ls([lacking], '--format', '{{.Lacks}}'), 'no sctp\n');
  assert.match(await ls([full]), /CONDITIONS\n.* disk full: \/d\n$/);
});
