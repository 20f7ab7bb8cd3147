import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { renderUnlockKey } from '#model/cluster/unlock-key';
import { connectEngine } from '#services/daemon/takeover/engine';
import type { TakeoverContext } from '../context.ts';
import { type SampleEngine, withEngine } from '../state/testing/sample-engine.ts';
import { type Sample, type SampleName, withSample } from '../state/testing/samples.ts';
import { readSource } from './source.ts';

interface Listed {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Name: string };
}

/** `typed` comes from a terminal. */
function contextOf(notes: string[] = [], typed?: string): TakeoverContext {
  const context: Partial<TakeoverContext> = {
    note: (text) => notes.push(String(text)),
    nowMs: () => 0,
    sleep: async () => undefined,
    readSecret: typed === undefined ? undefined : async () => typed,
  };
  return context as TakeoverContext;
}

function using(
  name: SampleName,
  use: (engine: SampleEngine, sample: Sample) => Promise<void>,
): Promise<void> {
  return withSample(name, (sample) => withEngine(sample, (engine) => use(engine, sample)));
}

describe('the source of a takeover', () => {
  test("the leader → the folder that the Engine names, with the Engine's version of the API", () =>
    using('lagging', async ({ dockerHost, seen }, { dockerRoot }) => {
      const source = await readSource(contextOf(), { dockerHost });
      assert.deepEqual([source.dockerRoot, source.unlockKey], [dockerRoot, undefined]);
      assert.equal(source.state.store.services.length, 4);
      assert.deepEqual(
        seen.filter((url) => !url.startsWith('/v1.41/')),
        ['/version'],
      );
    }));

  test('the API shows other objects or versions → reads again, then names them', () =>
    using('plain', async ({ dockerHost, answers, seen }) => {
      const [first, ...others] = answers['/services'] as [Listed, ...Listed[]];
      const [secret] = answers['/secrets'] as [Listed];
      answers['/services'] = [...others, { ...first, ID: 'new', Spec: { Name: 'new' } }];
      answers['/secrets'] = [{ ...secret, Version: { Index: 99 } }];
      const found = `service ${first.Spec.Name} is only in the folder, service new is missing in the folder, secret password has version \\d+ instead of 99`;
      await assert.rejects(readSource(contextOf(), { dockerHost }), new RegExp(found));
      assert.equal(seen.filter((url) => url.endsWith('/services')).length, 5);
    }));

  test('a swarm that changes after each read → accepted if the folder lies between two listings', () =>
    using('plain', async ({ dockerHost, answers }) => {
      const [secret] = answers['/secrets'] as [Listed];
      let Index = secret.Version.Index - 3;
      answers['/secrets'] = () => {
        Index += 2;
        return [{ ...secret, Version: { Index } }];
      };
      await readSource(contextOf(), { dockerHost });
      assert.equal(Index, secret.Version.Index + 1);
    }));

  test('a follower → refused before the start, accepted after it', () =>
    using('lagging', async ({ dockerHost, answers }) => {
      const nodes = answers['/nodes'] as { ManagerStatus: { Leader?: boolean } }[];
      for (const { ManagerStatus } of nodes) ManagerStatus.Leader = !ManagerStatus.Leader;
      await assert.rejects(
        readSource(contextOf(), { dockerHost }),
        /not the leader.*run this on w1/,
      );
      await readSource(contextOf(), { dockerHost }, { isStarted: true });
    }));

  test('a worker, no swarm, a locked Engine, the folder of another node → each says so', () =>
    using('plain', async ({ dockerHost, answers }, { dockerRoot }) => {
      const cases: [object, RegExp][] = [
        [{ ControlAvailable: false }, /is a worker/],
        [{ LocalNodeState: 'inactive' }, /is not part of a swarm/],
        [{ LocalNodeState: 'locked' }, /docker swarm unlock/],
        [{ LocalNodeState: 'error', Error: 'expired' }, /state error \(expired\)/],
        [{ NodeID: 'other' }, /belongs to the node \w+, but the Engine .* is the node other/],
      ];
      for (const [change, pattern] of cases) {
        answers['/info'] = {
          Swarm: { LocalNodeState: 'active', ControlAvailable: true, ...change },
        };
        const reading = readSource(contextOf(), { dockerHost, dockerRoot }, { isStarted: true });
        await assert.rejects(reading, pattern);
      }
    }));

  test('no Engine → the folder alone with a note, but not after the start', () =>
    withSample('plain', async ({ dockerRoot }) => {
      const flags = { dockerRoot, dockerHost: `unix://${dockerRoot}/none.sock` };
      const notes: string[] = [];
      assert.equal((await readSource(contextOf(notes), flags)).engine, undefined);
      assert.match(notes.join(), /No Docker Engine runs at/);
      const later = readSource(contextOf(), flags, { isStarted: true });
      await assert.rejects(later, /cannot connect to the Docker Engine at .*: is it running\?/);
    }));

  test('a copy, and another daemon on the default socket → the folder alone, with the reason', () =>
    using('plain', async ({ dockerHost, answers }, { dockerRoot }) => {
      const options = { mayBeCopy: true, defaultHost: dockerHost };
      assert.ok((await readSource(contextOf(), { dockerRoot }, options)).engine);
      const cases: [string, object, RegExp][] = [
        ['/info', { Swarm: { LocalNodeState: 'inactive' } }, /is not part of a swarm/],
        ['/info', { Swarm: { LocalNodeState: 'active', NodeID: 'other' } }, /does not use this/],
        ['/info', { Swarm: { LocalNodeState: 'locked' }, DockerRootDir: '/x' }, /does not use/],
        ['/version', { ApiVersion: '1.47', Platform: { Name: 'Shoal' } }, /is not Docker Engine/],
      ];
      for (const [path, answer, pattern] of cases) {
        answers[path] = answer;
        const notes: string[] = [];
        const { engine, state } = await readSource(contextOf(notes), { dockerRoot }, options);
        assert.ok(engine === undefined && state.store.services.length > 0);
        assert.match(notes.join(), new RegExp(`${pattern.source}.*, so only .*swarm is read`));
        await assert.rejects(readSource(contextOf(), { dockerRoot, dockerHost }, options));
        await assert.rejects(readSource(contextOf(), { dockerRoot }, { defaultHost: dockerHost }));
      }
    }));

  test('autolock → the key of a file in any encoding, of the terminal, or later of the Engine', () =>
    using('locked', async ({ dockerHost }, { dockerRoot, unlockKey }) => {
      const key = renderUnlockKey(unlockKey ?? new Uint8Array(0));
      const flags = { dockerHost, unlockKeyFile: join(dockerRoot, 'key') };
      await assert.rejects(readSource(contextOf(), flags), /cannot read the unlock key from/);
      await writeFile(flags.unlockKeyFile, key.slice(0, -1));
      await assert.rejects(
        readSource(contextOf(), flags),
        /key: not a valid unlock key: it is trunc/,
      );
      await writeFile(flags.unlockKeyFile, `\uFEFFthe key:\r\n\r\n    ${key}\r\n`, 'utf16le');
      await assert.rejects(readSource(contextOf(), { dockerHost }), /is locked/);
      const sources = [
        await readSource(contextOf(), flags),
        await readSource(contextOf([], key), { dockerHost }),
        await readSource(contextOf(), { dockerHost }, { isStarted: true }),
      ];
      for (const source of sources) assert.deepEqual(source.unlockKey, unlockKey);
    }));

  test('a shoald, an old Engine, another program, or no answer on the socket → refused', () =>
    using('worker', async ({ dockerHost, answers }) => {
      const cases: [object, RegExp][] = [
        [{ ApiVersion: '1.47', Platform: { Name: 'Shoal' } }, /is Shoal, not a Docker Engine/],
        [{ ApiVersion: '1.40', Version: '19.03.15' }, /Engine 19.03.15: upgrade it/],
        [{}, /does not answer like a Docker Engine/],
      ];
      for (const [version, pattern] of cases) {
        answers['/version'] = version;
        await assert.rejects(connectEngine(dockerHost), pattern);
      }
      const clock = new FakeClock();
      answers['/version'] = () => void clock.advance(30_000);
      await assert.rejects(connectEngine(dockerHost, clock), /did not answer within 30 s/);
    }));
});
