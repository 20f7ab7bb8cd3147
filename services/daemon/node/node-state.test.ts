import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { claimPidfile } from '#services/daemon/process/pidfile';
import {
  type NodeState,
  NodeStateFile,
  parseNodeState,
  readNodeState,
  renderNodeState,
  writeNodeState,
} from './node-state.ts';

const path = '/swarm/state.json';
const state: NodeState = {
  listenAddr: '0.0.0.0:2377',
  advertiseAddr: '192.0.2.1:2377',
  advertiseOrigin: 'local',
  dataPathAddr: '192.0.2.1',
  raftId: 7,
  managers: [{ nodeId: 'n', addr: '192.0.2.1:2377' }],
};

async function inFolder(body: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-'));
  try {
    await body(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

describe('node state', () => {
  test('round trip: through text and through a file', async () => {
    assert.deepEqual(parseNodeState(renderNodeState(state), 'f'), state);
    const disk = new MemoryDisk().mount();
    assert.equal(await readNodeState(disk, path), undefined);
    await writeNodeState(disk, path, state);
    assert.deepEqual(await readNodeState(disk, path), state);
  });

  test('file: a write fails → unavailable, and the next write saves the same state', async () => {
    const memory = new MemoryDisk();
    const disk = memory.mount();
    await writeNodeState(disk, path, state);
    const file = new NodeStateFile(disk, path, state);
    memory.failNext('write', /state/);
    await assert.rejects(file.saveRaftId(0), {
      code: 'unavailable',
      message: /cannot write .*state/,
    });
    assert.equal((await readNodeState(disk, path))?.raftId, 7);
    await file.saveRaftId(0);
    assert.equal((await readNodeState(disk, path))?.raftId, 0);
  });

  test('file: the Raft id is already on disk → nothing is written', async () => {
    const file = new NodeStateFile(new MemoryDisk({ capacityBytes: 0 }).mount(), path, state);
    await file.saveRaftId(7);
    await assert.rejects(file.saveRaftId(8), { code: 'unavailable' });
  });

  const damaged: [string, string][] = [
    ['cut off', renderNodeState(state).slice(0, 40)],
    ['another version', '{"version": 99}'],
    ['a part missing', '{"version": 1, "listenAddr": "x"}'],
  ];
  for (const [name, text] of damaged) {
    test(`damaged: ${name} → data_loss with the path`, () => {
      assert.throws(() => parseNodeState(text, '/s.json'), {
        code: 'data_loss',
        message: /\/s\.json/,
      });
    });
  }

  test('PID file: of another program or a dead process → replaced', async () => {
    await inFolder(async (folder) => {
      const path = join(folder, 'pid');
      // This test is alive but is not shoald.
      await writeFile(path, `${process.pid}\n`);
      await claimPidfile(path, process.pid + 1);
      assert.equal(await readFile(path, 'utf8'), `${process.pid + 1}\n`);
    });
  });

  test('PID file: of a running daemon → refused; with the id of a thread → replaced', async (t) => {
    const daemon = spawn(process.execPath, [
      '-e',
      'process.stdout.write("up"); process.stdin.resume()',
      'shoald',
    ]);
    t.after(() => daemon.kill());
    await once(daemon.stdout, 'data');
    const threads = await readdir(`/proc/${daemon.pid}/task`);
    await inFolder(async (folder) => {
      const path = join(folder, 'pid');
      await writeFile(path, `${daemon.pid}\n`);
      await assert.rejects(claimPidfile(path, process.pid), /already running/);
      await writeFile(path, `${threads.find((id) => id !== `${daemon.pid}`)}\n`);
      await claimPidfile(path, process.pid);
      assert.equal(await readFile(path, 'utf8'), `${process.pid}\n`);
    });
  });
});
