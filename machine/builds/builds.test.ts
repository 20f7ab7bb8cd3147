import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import { makeImage } from '#services/daemon/api/testing/objects';
import { parsePlatform } from '../images/registry-client/platform.ts';
import type { Images } from '../images/types.ts';
import { findBaseImage } from './base-images.ts';
import { Buildah } from './buildah/buildah.ts';
import { fixedClient } from './fixed-client.ts';

const { signal } = new AbortController();

function requireFrom(output: string, code: number, isInstalled = true): Promise<void> {
  const buildah = new Buildah({ storage: '', state: '', temporary: '' }, ([name]) => {
    const ended = Promise.resolve(code);
    const stdout = Readable.from(code === 0 ? [output] : []);
    const stderr = Readable.from(code === 0 ? [] : [output]);
    return { name, stdout, stderr, ended, isInstalled: async () => isInstalled };
  });
  return buildah.requireVersion(signal);
}

describe('what a build needs', () => {
  test('buildah is missing or old → the refusal says what to install', async () => {
    await assert.rejects(requireFrom('', 127, false), /"apt-get install buildah"/);
    await assert.rejects(
      requireFrom('buildah version 1.9.0 (', 0),
      /1.28 or newer.* has 1.9.0.*buildx create/,
    );
    await requireFrom('buildah version 1.28.2 (', 0);
  });

  test("another program is missing → the shell's message, and no blame on buildah", async () => {
    await assert.rejects(requireFrom('sh: 1: exec: unshare: not found\n', 127), {
      code: 'failed_precondition',
      message: 'a program of the build cannot start on this node: sh: 1: exec: unshare: not found',
    });
  });

  test('a base image → pulled only if necessary, with the login of its own registry', async () => {
    const image = makeImage('docker.io/library/local:latest');
    const pulled: string[] = [];
    const images: Pick<Images, 'find' | 'pull'> = {
      find: async (name) => (name === 'local' ? image : undefined),
      pull: async (name, auth, _signal, _progress, options) => {
        pulled.push([name, auth?.username, options?.platform].join());
        return image;
      },
    };
    const credentials = new Map([['example.com', { username: 'ann', password: 'pw' }]]);
    const cases = [
      ['local', false, undefined],
      ['local', true, undefined],
      ['local', false, parsePlatform('s390x')],
      ['example.com/a:1', false, undefined],
    ] as const;
    for (const [reference, pulls, platform] of cases) {
      const source = { reference, platform };
      await findBaseImage(
        source,
        { pulls, client: fixedClient(new Map(), credentials) },
        { images, report: async () => {} },
        signal,
      );
    }
    assert.deepEqual(pulled, [
      `${image.name},,`,
      `${image.name},,linux/s390x`,
      'example.com/a:1,ann,',
    ]);
  });

  test("a loaded base → the swarm's, unless a build by hand finds the node's own", async () => {
    const loaded = (name: string) => makeImage(name, 'a', { digest: '' });
    const noted: string[] = [];
    const baseOf = async (hasOwn: boolean, isForDeployment: boolean, pulls = false) => {
      const images = {
        find: async () => (hasOwn ? loaded('own') : undefined),
        pull: async () => makeImage('pulled'),
      };
      const swarm = { find: async () => loaded('shared'), noteUse: noted.push.bind(noted) };
      const request = { pulls, isForDeployment, client: fixedClient(new Map(), new Map()) };
      const deps = { images, swarm, report: async () => {} };
      return (await findBaseImage({ reference: 'b', platform: undefined }, request, deps, signal))
        .name;
    };
    const names = [
      baseOf(false, false),
      baseOf(true, false),
      baseOf(true, true),
      baseOf(false, true, true),
    ];
    assert.deepEqual(await Promise.all(names), ['shared', 'own', 'shared', 'pulled']);
    assert.deepEqual(noted, ['docker.io/library/b:latest']);
  });
});
