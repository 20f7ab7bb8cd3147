/** What the part `postgres-17` promises, as far as that needs no lab. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';

const part = join(import.meta.dirname, '../../parts/postgres-17');
const skip = spawnSync('python3', ['--version']).error !== undefined && 'python3 is missing';

function mustPass(script: string): void {
  const cwd = join(part, 'image/member');
  const { status, stderr } = spawnSync('python3', ['-B', '-c', script], { cwd, encoding: 'utf8' });
  assert.equal(status, 0, stderr);
}

test('postgres-17: its services → as released, because a change would restart databases', () => {
  const { 'x-unsupported': _, ...project } = parse(readFileSync(join(part, 'compose.yml'), 'utf8'));
  const content = JSON.stringify(project);
  assert.equal(createHash('sha256').update(content).digest('hex').slice(0, 16), '14c221b86c9f41ed');
});

test('postgres-17: a member gives up its role or data → only if others do better', { skip }, () => {
  const script = `
from rules import *
hung, full, quick, mended = Disk(20, 0, 0), Disk(0, 20, 0), Disk(0, 0, 60), Disk(0, 0, 5)
assert cannot_write(hung, 20) and cannot_write(full, 0)
assert not cannot_write(hung, 5), 'slow'
assert not cannot_write(quick, 60), 'idle'
assert do_better([quick, quick], 15)
for other in (hung, full, mended, None):
    assert not do_better([quick, other], 15), other
assert has_successor('a', {'leader': 'a', 'sync_standby': 'b'})
for sync in ({}, {'leader': 'a', 'sync_standby': None}, {'leader': 'b', 'sync_standby': 'a'}):
    assert not has_successor('a', sync), sync
assert is_left_behind('a', [('b', 'sync')])
for senders in ([], [('b', 'async')], [('a', 'async'), ('b', 'sync')]):
    assert not is_left_behind('a', senders), senders
`;
  mustPass(script);
});

test('postgres-17: a member is not ready → the reason fits its status', { skip }, () =>
  mustPass(`
from rules import why_unready
replica = {"state": "running", "role": "replica"}
assert "does not answer" in why_unready({})
assert '"starting"' in why_unready({"state": "starting"})
assert "lock" in why_unready({**replica, "role": "primary"})
assert "no log" in why_unready(replica)
assert "behind" in why_unready({**replica, "replication_state": "streaming"})
`),
);

test('postgres-17: a parameter with quotes or a comment → its value alone', { skip }, () =>
  mustPass(`
from parameters import parameter_in
assert parameter_in("Work_Mem = 8MB  # more") == ("work_mem", "8MB")
assert parameter_in("a='it''s #1' # note") == ("a", "it's #1")
assert parameter_in("a = ''") == ("a", "")
assert parameter_in("work_mem 8MB") == ("work_mem", "8MB")
assert parameter_in("a = 'open") is None
assert parameter_in("work_mem") is None
`),
);

test('postgres-17: parameters that cannot work → all are named at once', { skip }, () =>
  mustPass(`
from parameters import *
text = """port = 1
cluster_name = a
shared_preload_libraries = 'timescaledb, "$libdir/auto_explain.so"'"""
assert read_parameters(text, {"auto_explain"})[1] == [
    "cluster_name cannot be changed",
    "port cannot be changed",
    "the image has no library timescaledb",
]
assert read_parameters("# none\\r\\nwork_mem=1MB", set()) == ({"work_mem": "1MB"}, [])
`),
);
