/** Responses of registries: manifests, image configurations and authentication challenges. */
import { parseChallenges } from '#machine/images/registry-client/challenge';
import { parseImageConfig } from '#machine/images/registry-client/image-config';
import {
  documentBytesMax,
  layersMax,
  parseManifest,
} from '#machine/images/registry-client/manifest';
import { choosePlatform, nodePlatform } from '#machine/images/registry-client/platform';
import type { Parse, ParserRow } from '../row.ts';

const digest = `sha256:${'1'.repeat(64)}`;
const repeat = <T>(size: number, entry: T): T[] => Array.from({ length: size }, () => entry);
const bytesOf = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

function chooseFromIndex(size: number): Parse {
  const platform = { os: 'linux', architecture: 'amd64' };
  const bytes = bytesOf({ manifests: repeat(size, { digest, size: 1, platform }) });
  return () => {
    const document = parseManifest(bytes, 'index');
    if (document.kind === 'index') choosePlatform(document.manifests, nodePlatform('x64'));
  };
}

export const registryRows: readonly ParserRow[] = [
  { name: 'registry: platforms of an index', usual: 30, prepare: chooseFromIndex },
  {
    name: 'registry: layers of a manifest',
    usual: 10,
    prepare: (size) => {
      const blob = { digest, size: 1 };
      const bytes = bytesOf({ config: blob, layers: repeat(size, blob) });
      return () => parseManifest(bytes, 'manifest');
    },
    refused: { size: layersMax + 1, message: /more than 127 layers/ },
  },
  {
    name: 'registry: bytes of an image configuration',
    usual: 1_000,
    prepare: (size) => {
      const bytes = bytesOf({
        config: { Env: repeat(Math.ceil(size / 100), 'A='.padEnd(97, 'x')) },
      });
      return () => parseImageConfig(bytes, 'configuration');
    },
    refused: { size: documentBytesMax, message: /larger than 4194304 bytes/ },
  },
  {
    name: 'registry: challenges in a header',
    usual: 2,
    prepare: (size) => {
      const header = repeat(size, 'Bearer realm="https://a.test/t",service="s, t"').join(', ');
      return () => parseChallenges(header);
    },
  },
];
