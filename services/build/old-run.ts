/** Runs a whole Dockerfile in one call of buildah. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Platform } from '#agent/containerd/registry/platform';
import { BuildOutput } from './buildah/output.ts';
import { parseDockerfile } from './dockerfile/parse.ts';
import { type ImageSource, planBuild } from './dockerfile/plan.ts';
import { type BaseImage, renderDockerfile } from './dockerfile/render.ts';
import { confineMounts } from './mounts/confine.ts';
import type { NodeHost } from './node-host.ts';
import type { BuildRequest } from './types.ts';

/** Without an id, a secret is named after its target. */
function mountIds(text: string, type: string): ReadonlySet<string> {
  const mounts = text.match(new RegExp(`--mount=\\S*type=${type}\\S*`, 'g')) ?? [];
  const idOf = (mount: string): RegExpExecArray | null =>
    /[=,]id=([^,"']+)/.exec(mount) ?? /[=,]target=(?:[^,]*\/)?([^,"']+)/.exec(mount);
  return new Set(mounts.map((mount) => idOf(mount)?.[1] ?? 'default'));
}

export async function runDockerfile(
  text: string,
  request: BuildRequest,
  platform: Platform,
  host: NodeHost,
): Promise<string> {
  const { signal } = host;
  const plan = planBuild(await parseDockerfile(text), request, platform);
  const images = new Map<ImageSource, BaseImage>();
  for (const source of plan.images) {
    const id = await host.image(source.reference, source.platform);
    const { config } = await host.documentOf(id);
    images.set(source, { id, triggers: config?.OnBuild ?? [], env: config?.Env ?? [] });
  }
  const context = await host.files(undefined, ['/']);
  const confined = await confineMounts(plan, {
    images,
    context,
    unique: host.scratch.disk,
    signal,
  });
  const file = renderDockerfile(confined.plan, { images, ...confined, labels: request.labels });
  const secrets = new Map<string, string>();
  for (const id of mountIds(file.text, 'secret')) {
    const data = await request.client.secret(id, signal);
    if (data === undefined) continue;
    const path = join(host.scratch.memory, `secret-${secrets.size}`);
    await writeFile(path, data, { mode: 0o600 });
    secrets.set(id, path);
  }
  const agents = new Map<string, string>();
  for (const id of mountIds(file.text, 'ssh')) {
    const path = await host.agent(id);
    if (path !== undefined) agents.set(id, path);
  }
  const runs = file.steps.some(({ title }) => /^(ONBUILD )?RUN\s/i.test(title));
  const call = {
    text: file.text,
    context: context.path,
    directories: new Map(),
    platform: request.platform ?? platform,
    usesCache: request.usesCache,
    network: runs ? ('default' as const) : undefined,
    secrets,
    agents,
    runtime: 'runc',
    shared: [],
    output: new BuildOutput(file.steps),
  };
  const args = [...request.args, ...file.args].map((pair) => `--build-arg=${pair.join('=')}`);
  return host.build(call, args);
}
