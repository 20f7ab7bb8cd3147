import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TaskNode } from '#agent/calls/testing/task-node';
import { must } from '#lib/assert';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { type FakeProcess, writeUntilFull } from '#machine/runtime/testing/fake-process';
import { startInTask } from './remote-process.ts';

const request = {
  command: ['cat'],
  env: [],
  workingDirectory: '',
  user: '',
  hasTerminal: false,
  isPrivileged: false,
  streams: { stdin: true, stdout: true, stderr: true },
};
const origin = { execId: 'e1', requester: {} };

test('a process on another node: output is not read, input is not taken → both ends wait', async () => {
  const node = new TaskNode(new FakeClock());
  await node.addTask('t1');
  let program: FakeProcess | undefined;
  node.onProcess = (started) => {
    program = started;
  };
  const process = await startInTask(node.client, 't1', request, origin);
  const command = must(program, 'it was started');
  const written = await writeUntilFull(command);
  assert.ok(written < 4_000_000, `${written} bytes of output were taken`);

  must(command.input, 'it has input').write = () => new Promise(() => undefined);
  let sent = 0;
  const chunksMax = 200;
  const send = async (): Promise<void> => {
    for (; sent < chunksMax; sent++) await process.input?.write(Buffer.alloc(1024));
  };
  const sending = send();
  for (let turn = 0; turn < 500; turn++) await settle();
  assert.ok(sent < chunksMax / 2, `${sent} chunks of input were taken`);

  command.end(0);
  let read = 0;
  for await (const { data } of process.output) read += data.length;
  assert.equal(read, written);
  assert.equal(await process.exit, 0);
  // The rest of the input is dropped.
  await sending;
});

test('the user leaves a process → exit code 0, but 137 in a one-off task, which that ends', async () => {
  const node = new TaskNode(new FakeClock());
  await node.addTask('t1');
  node.oneOffUsers.start('t1').resolve(1);
  const codes: number[] = [];
  for (const isMain of [false, true]) {
    const process = await startInTask(node.client, 't1', request, origin, isMain);
    process.output.close();
    codes.push(await process.exit);
  }
  assert.deepEqual(codes, [0, 137]);
  await node.oneOffUsers.whenLeft('t1');
});
