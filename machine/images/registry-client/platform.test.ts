import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withCode } from '../../runtime/testing/runtime-suite.ts';
import type { BlobDescriptor } from './manifest.ts';
import {
  choosePlatform,
  isImageFor,
  nodePlatform,
  parsePlatform,
  platformText,
} from './platform.ts';

const offer = (text: string): BlobDescriptor => ({
  mediaType: 'm',
  digest: text,
  size: 1,
  annotations: {},
  platform: text === 'unsaid' ? undefined : parsePlatform(text),
});

describe('platform', () => {
  const cases: readonly [node: string, offered: string, order: string][] = [
    ['x64', 'linux/386 linux/amd64 unsaid windows/amd64', 'linux/amd64 linux/386 unsaid'],
    ['x64', 'unsaid wasip2/wasm wasip1/wasm linux/amd64', 'linux/amd64 wasip1/wasm unsaid'],
    ['x64', 'linux/amd64/v1 linux/amd64/v2 linux/arm64', 'linux/amd64/v1'],
    [
      'arm64',
      'linux/arm/v7 linux/arm/v6 linux/arm64/v8',
      'linux/arm64/v8 linux/arm/v7 linux/arm/v6',
    ],
    [
      'arm64',
      'linux/arm/v5 linux/arm/v8 linux/arm64/v8.2',
      'linux/arm64/v8.2 linux/arm/v8 linux/arm/v5',
    ],
    ['arm', 'linux/arm/v6 linux/arm linux/arm/v8', 'linux/arm linux/arm/v6'],
    ['s390x', 'linux/amd64 unknown/unknown', ''],
  ];
  for (const [node, offered, order] of cases) {
    it(`${node}: ${offered} → ${order || 'none'}`, () => {
      const manifests = offered.split(' ').map(offer);
      const chosen = choosePlatform(manifests, nodePlatform(node));
      assert.equal(chosen.map(({ digest }) => digest).join(' '), order);
    });
  }

  it('user input → canonical form; malformed → invalid_argument', () => {
    const texts = ['amd64', 'linux/x86_64', 'Linux/ARM64/v8', 'linux/armhf', 'linux/arm/6'];
    assert.deepEqual(
      texts.map((text) => platformText(parsePlatform(text))),
      ['linux/amd64', 'linux/amd64', 'linux/arm64', 'linux/arm/v7', 'linux/arm/v6'],
    );
    for (const text of ['', 'linux/', 'a/b/c/d', 'linux/amd64 ']) {
      assert.throws(() => parsePlatform(text), withCode('invalid_argument'));
    }
  });

  it('image of another architecture that runs on the platform → not an image for it', () => {
    const node = nodePlatform('x64');
    assert.equal(isImageFor(parsePlatform('linux/amd64/v1'), node), true);
    assert.equal(isImageFor(parsePlatform('linux/386'), node), false);
  });
});
