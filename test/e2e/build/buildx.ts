/** The calls of buildx's docker-container driver after its pull, with a stand-in for BuildKit. */

import assert from 'node:assert/strict';
import type { ContainerJson } from '#services/shared/api-types/node';
import { mustRun } from '../support/command.ts';
import { lab } from '../support/large-lab.ts';

/** Like BuildKit it needs to mount, and `dial-stdio` carries data both ways. */
export const standInDockerfile = `FROM busybox
RUN printf '%s\\n' '#!/bin/sh' '[ $1 = dial-stdio ] && exec cat' 'mount -t tmpfs none /tmp' \\
    >/bin/buildctl && chmod +x /bin/buildctl
ENTRYPOINT ["sh", "-c", "exec sleep 100000"]`;

const name = 'buildx_buildkit_builder0';
const volume = `${name}_state`;

export async function replayBuildx(host: string, image: string): Promise<void> {
  const call = async (method: string, path: string, want: number, body?: object): Promise<void> => {
    const answer = await lab.http(host, method, path, body);
    assert.equal(answer.status, want, `${method} ${path}: ${answer.body}`);
  };
  // The docker client makes the same calls for streams as buildx.
  const withInput = (input: string, ...args: readonly string[]): Promise<string> =>
    mustRun('docker', ['-H', `unix://${lab.socket(host)}`, ...args], { input });
  await call('GET', `/containers/${name}/json`, 404);
  // With a descriptor, buildx would ask the engine's own BuildKit to verify the image.
  assert.ok(!('Descriptor' in (await lab.get<object>(host, `/images/${image}/json`))));
  await call('POST', `/containers/create?name=${name}`, 201, {
    Image: image,
    Cmd: ['--allow-insecure-entitlement=network.host'],
    HostConfig: {
      Privileged: true,
      Init: true,
      CgroupParent: '/docker/buildx',
      RestartPolicy: { Name: 'unless-stopped' },
      Mounts: [{ Type: 'volume', Source: volume, Target: '/var/lib/buildkit' }],
    },
  });
  // Without a configuration file, the archive is empty.
  await withInput('\0'.repeat(1024), 'cp', '-', `${name}:/etc`);
  await call('POST', `/containers/${name}/start`, 204);
  await withInput('', 'exec', '-i', name, 'buildctl', 'debug', 'workers');
  const frames = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04'.repeat(10_000);
  assert.ok((await withInput(frames, 'exec', '-i', name, 'buildctl', 'dial-stdio')) === frames);
  const { State, Mounts } = await lab.get<ContainerJson>(host, `/containers/${name}/json`);
  assert.deepEqual([State.Running, Mounts.map(({ Name }) => Name)], [true, [volume]]);
  await call('POST', `/containers/${name}/stop`, 204);
  await call('DELETE', `/containers/${name}?v=1`, 204);
  await call('DELETE', `/volumes/${volume}`, 204);
}
