/** Pushes against the real API and leader. Builds, the registry and the tasks are fakes. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { finishPush, followHead, openPush } from '#manager/sources/git/pushes';
import { timestampOfMs } from '#model/base/time';
import type { GitOutcome } from '#model/git/order';
import { ownLevel } from '#model/levels/table';
import { ImageLocation, NodeImage } from '#proto/gen/shoal';
import { GitSpec, Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { type Outcome, shoal } from '#services/cli/testing/shoal';
import { Site } from '#services/daemon/api/access/testing/site';
import type { Loose } from '#services/daemon/api/testing/harness';
import { makeImage, workerId } from '#services/daemon/api/testing/objects';
import { unattendedContext } from '#services/workflows/context/unattended';
import { deployCommit } from '../deploy.ts';

export const digestOf = (text: string): string => `sha256:${sha256Hex(text)}`;

export class Pushes {
  readonly site: Site;
  readonly #directory = mkdtempSync(join(tmpdir(), 'shoal-commit-'));
  /** The digests of the built images that the nodes have. Each build gives another, as on a new leader. */
  images: string[] = [];
  builds = 0;
  /** The services whose new tasks fail. */
  failing: readonly string[] = [];
  envFiles: readonly string[] = [];
  dockerConfig = '';
  commit = '';
  #ids = 0;

  private constructor(site: Site) {
    this.site = site;
    const { backend } = site.api;
    backend.builds.build = async ({ tags }) => {
      const [targetDigest, configDigest] = [
        digestOf(`${++this.builds}`),
        digestOf(`id ${this.builds}`),
      ];
      const made = tags.map((tag) =>
        makeImage(tag, 'a', { digest: '', targetDigest, configDigest }),
      );
      backend.runtime.imageFacts = [
        ...backend.runtime.imageFacts.filter(({ digest }) => digest),
        ...made,
      ];
      this.images.push(targetDigest);
      return configDigest;
    };
    backend.resolveImage = async (name) => {
      const digest = this.images.find((one) => name.endsWith(one));
      return ImageLocation.create(
        digest
          ? { image: NodeImage.create({ digest, isImported: true, ...this.#platform }) }
          : { isAbsent: true },
      );
    };
    this.serve('first');
  }

  get #platform(): { readonly architecture: string; readonly os: string } {
    const { architecture, os } = makeImage('any', 'a');
    return { architecture, os };
  }

  static async start(t: TestContext): Promise<Pushes> {
    const pushes = new Pushes(await Site.start());
    t.after(() => pushes.site.stop());
    t.after(() => rmSync(pushes.#directory, { recursive: true }));
    await pushes.site.setLevel(ownLevel);
    await pushes.run('stack follow -d --yes --git https://git.test/a shop');
    return pushes;
  }

  /** Lets all tags of the registry mean this version, or lets it refuse unless it gets this password. */
  serve(version: string | undefined, password?: string): void {
    this.site.api.backend.registries = {
      login: async () => '',
      resolve: async (_name, auth) => {
        if (password && auth?.password !== password)
          throw new ShoalError('unauthenticated', 'denied');
        if (version === undefined) throw new ShoalError('not_found', 'manifest unknown');
        return { mediaType: 'index', digest: digestOf(version), sizeBytes: 1, platforms: [] };
      },
    };
  }

  async run(line: string): Promise<Outcome> {
    const outcome = await shoal(line.split(' '), { socket: this.site.api.socketPath });
    if (/^stack (sync|rollback)/.test(line)) await this.#checkBranch();
    return outcome;
  }

  #checkBranch(): Promise<void> {
    const { site, commit } = this;
    const newId = (): string => `p${++this.#ids}`;
    const sighting = {
      stack: 'shop',
      commit,
      runningId: undefined,
      nowMs: site.clock.now(),
      newId,
    };
    return site.api.backend.store.update((tx) => followHead(tx, sighting));
  }

  async container(service: string): Promise<Loose> {
    return (await this.site.api.get(`/services/shop_${service}`)).Spec.TaskTemplate.ContainerSpec;
  }

  /** Gives each service one task of its present spec. `again` names one whose task is replaced. */
  runTasks(again = ''): Promise<void> {
    return this.site.api.backend.store.update((tx) => {
      for (const service of tx.service.all()) {
        const { id: serviceId, spec, specVersion, updateStatus } = service;
        if (updateStatus) tx.update('service', { ...service, updateStatus: undefined });
        const [old] = tx.task.where('service', serviceId);
        const name = spec?.annotations?.name.replace('shop_', '') ?? '';
        if (old && old.specVersion?.index === specVersion?.index && name !== again) continue;
        if (old) tx.remove('task', old.id);
        const good = name === 'migrate' ? TaskState.COMPLETE : TaskState.RUNNING;
        const state = this.failing.includes(name) ? TaskState.FAILED : good;
        const status = TaskStatus.create({
          state,
          timestamp: timestampOfMs(this.site.clock.now()),
        });
        const desiredState = state === TaskState.RUNNING ? state : TaskState.SHUTDOWN;
        const place = { id: `t${++this.#ids}`, serviceId, slot: 1, nodeId: workerId };
        tx.create(
          'task',
          Task.create({ ...place, spec: spec?.task, specVersion, status, desiredState }),
        );
      }
    });
  }

  /** Changes the checkout without a commit, and returns the path of its Compose file. */
  write(files: Readonly<Record<string, string>>): string {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.#directory, name)), { recursive: true });
      writeFileSync(join(this.#directory, name), text);
    }
    return join(this.#directory, 'compose.yml');
  }

  /** `meanwhile` runs whenever the deployment waits. */
  push(
    files: Readonly<Record<string, string>>,
    meanwhile?: () => Promise<unknown>,
  ): Promise<GitOutcome> {
    this.write(files);
    this.commit = sha256Hex(this.commit).slice(0, 40);
    return this.sync('', meanwhile);
  }

  async sync(flags = '', meanwhile?: () => Promise<unknown>): Promise<GitOutcome> {
    const { site, commit, dockerConfig } = this;
    const { backend, socketPath } = site.api;
    const { store, control } = backend;
    await this.run(`stack sync -d shop ${flags}`.trim());
    const { id, actor, push, number } = must(
      openPush(store.view, 'shop'),
      'the commit is to be deployed',
    );
    const calls = Object.entries(control).map(([name, call]) => [
      name,
      (request: Loose) => call(request, { actor }),
    ]);
    const context = {
      ...unattendedContext(socketPath),
      nowMs: () => site.clock.now(),
      sleep: async () => {
        await site.clock.advanceAsync(5_000);
        await this.runTasks();
        await meanwhile?.();
      },
    };
    const directory = this.#directory;
    const spec = GitSpec.create({
      composeFiles: [join(directory, 'compose.yml')],
      build: true,
      envFiles: this.envFiles.map((name) => join(directory, name)),
    });
    const order = {
      stack: 'shop',
      id,
      spec,
      commit,
      accepted: push?.accepted ?? [],
      isUndo: number > 0,
      ageKey: '',
      dockerConfig,
    };
    backend.control = Object.fromEntries(calls);
    const outcome = await deployCommit(context, order, async () => ({
      directory,
      author: 'Ada',
      subject: 'Change',
      submodules: [],
    }));
    backend.control = control;
    await store.update((tx) =>
      finishPush(tx, must(openPush(tx, 'shop'), 'it is open'), outcome, site.clock.now()),
    );
    return outcome;
  }
}
