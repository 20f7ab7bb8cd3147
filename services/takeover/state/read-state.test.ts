import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { generateKey } from '#lib/tls/keys';
import { Cluster } from '#proto/gen/swarm';
import { names } from './folder.ts';
import { smallFileBytesMax } from './limits.ts';
import { readDockerMember } from './read-member.ts';
import { readDockerState } from './read-state.ts';
import { diskOf, swarmDir } from './testing/memory-folder.ts';
import { withSample } from './testing/samples.ts';
import {
  action,
  type Files,
  type KeyOptions,
  LogWriter,
  logKey,
  memberFiles,
  message,
  seal,
} from './testing/writer.ts';
import type { DockerMember, DockerState } from './types.ts';

describe("the keys and certificates in Docker's folder", () => {
  const unlockKey = new Uint8Array(32).map((_, at) => at);
  let member: DockerMember;

  before(async () => {
    member = await withSample('plain', (sample) => readDockerMember(sample.swarmDir, undefined));
  });

  function filesOf(options: KeyOptions = {}, init: Partial<Cluster> = {}): Files {
    const cluster = Cluster.create({ id: member.clusterId, ...init });
    const log = new LogWriter().entry(action('create', { cluster }));
    return new Map([...memberFiles(member, options), ...log.files()]);
  }

  const read = (files: Files, key = unlockKey): Promise<DockerState> =>
    readDockerState(swarmDir, key, diskOf(files));

  test('the encrypted key of an old Engine → opened, in the current form', async () => {
    const files = filesOf({ unlockKey, type: 'sec1' });
    assert.deepEqual((await read(files)).member, member);
    await assert.rejects(read(files, new Uint8Array(32)), /the unlock key does not open/);
    await assert.rejects(readDockerState(swarmDir, undefined, diskOf(files)), /is locked/);
  });

  test('a log with the pending key → read', async () => {
    const former = seal(new Uint8Array(32), unlockKey);
    const headers = { 'raft-dek': former, 'raft-dek-pending': seal(logKey, unlockKey) };
    assert.equal((await read(filesOf({ unlockKey, headers }))).store.version, 1);
  });

  test('a damaged header with the right unlock key → damaged, not a wrong key', async () => {
    const headers = { 'raft-dek': seal(logKey, logKey) };
    await assert.rejects(read(filesOf({ unlockKey, headers })), /damaged: .*key of the log/);
  });

  test('a renewal that has written only the key → the new certificate', async () => {
    const worker = await withSample('worker', (each) => readDockerMember(each.swarmDir, undefined));
    const files = filesOf().set(names.certificate, Buffer.from(worker.certPem));
    await assert.rejects(read(files), /does not belong to the private key/);
    files.set(names.nextCertificate, Buffer.from(member.certPem));
    assert.deepEqual((await read(files)).member, member);
  });

  test('IPv6 addresses → hosts without brackets', async () => {
    const addresses = {
      ListenAddr: '[::]:2377',
      AdvertiseAddr: '[fd00::1]:2377',
      DataPathAddr: 'fd00::2',
    };
    const files = filesOf().set(names.addresses, Buffer.from(JSON.stringify(addresses)));
    const { listenHost, advertiseHost, dataPathHost } = (await read(files)).member;
    assert.deepEqual([listenHost, advertiseHost, dataPathHost], ['::', 'fd00::1', 'fd00::2']);
  });

  test('a missing, malformed or huge file → an error that names it', async () => {
    for (const name of [names.key, names.certificate, names.root, names.addresses]) {
      const files = filesOf();
      files.delete(name);
      const pattern = new RegExp(`is damaged: ${swarmDir}/${name}: `);
      await assert.rejects(read(files), pattern);
      await assert.rejects(read(files.set(name, Buffer.from('x'))), pattern);
      files.set(name, Buffer.alloc(smallFileBytesMax + 1));
      await assert.rejects(read(files), new RegExp(`${name} has 2 MiB`));
    }
    await assert.rejects(read(filesOf().set(names.key, Buffer.from(generateKey()))), /damaged/);
  });

  test('FIPS mode, in the key or in the swarm → refused', async () => {
    const headers = { 'raft-dek': message([1, 2], [2, 'token']) };
    await assert.rejects(read(filesOf({ unlockKey, headers })), /in FIPS mode/);
    await assert.rejects(read(filesOf({}, { fips: true })), /in FIPS mode/);
  });

  test('the log of another swarm → damaged', () =>
    assert.rejects(read(filesOf({}, { id: 'other' })), /lacks the swarm of its certificate/));

  test('no permission → says to run as root', async () => {
    const denied = Object.assign(new Error('EACCES'), { code: 'EACCES', syscall: 'open' });
    const disk = { ...diskOf(filesOf()), open: () => Promise.reject(denied) };
    const reading = readDockerState(swarmDir, undefined, disk);
    await assert.rejects(reading, /cannot read \/docker\/swarm\/.*run the command as root/);
  });
});
