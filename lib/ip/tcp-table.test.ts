import assert from 'node:assert/strict';
import { endianness } from 'node:os';
import { describe, test } from 'node:test';
import { hasAcknowledgedAll, readPeerStates } from './tcp-table.ts';

const head = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n';
const row = (remote: string, state: string, unacknowledged: number, resent: number) =>
  `   1: 0B004D0A:0949 ${remote}:D431 ${state} ${hex(unacknowledged)}:00000000 01:00000014 ${hex(resent)} 0\n`;
const hex = (value: number) => value.toString(16).padStart(8, '0');

const read = (tcp: string, tcp6 = '') =>
  readPeerStates(async (name) => head + (name === 'tcp' ? tcp : tcp6));

describe('tcp table', { skip: endianness() !== 'LE' }, () => {
  const w1 = '15004D0A';

  test('all data acknowledged, or still in flight → the machine answers', async () => {
    const answers = await read(row(w1, '01', 0, 0) + row(w1, '01', 120, 0));
    assert.equal(answers('10.77.0.21'), true);
    assert.equal(answers('::ffff:10.77.0.21'), true);
  });

  test('retransmitted and unacknowledged on one connection → the machine does not answer', async () => {
    const answers = await read(row(w1, '01', 0, 0) + row(w1, '01', 120, 2) + row(w1, '01', 0, 0));
    assert.equal(answers('10.77.0.21'), false);
  });

  test('no connection, or a closing one → not known', async () => {
    const answers = await read(row(w1, '08', 0, 0));
    assert.equal(answers('10.77.0.21'), undefined);
    assert.equal(answers('10.77.0.22'), undefined);
    assert.equal(answers(''), undefined);
  });

  test('bytes in flight to that machine, or no connection → not all is acknowledged', async () => {
    const table = row(w1, '01', 0, 0) + row('16004D0A', '01', 0, 0) + row('16004D0A', '01', 32, 0);
    const readTable = async (name: string) => (name === 'tcp' ? head + table : undefined);
    assert.equal(await hasAcknowledgedAll(readTable, '10.77.0.21'), true);
    assert.equal(await hasAcknowledgedAll(readTable, '10.77.0.22'), false);
    assert.equal(await hasAcknowledgedAll(readTable, '10.77.0.23'), false);
  });

  test('IPv6 socket → IPv4 and IPv6 peers are distinguished', async () => {
    const mapped = '0000000000000000FFFF000015004D0A';
    const own = '000077FD000000000000000015000000';
    const answers = await read('', row(mapped, '01', 9, 1) + row(own, '01', 0, 0));
    assert.equal(answers('10.77.0.21'), false);
    assert.equal(answers('fd77::15'), true);
  });
});
