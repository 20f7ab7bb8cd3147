/**
 * Starts and removes containers directly through containerd, without networks and logs, to show how
 * much the daemon adds.
 */

import { must } from '#lib/assert';
import { Limiter } from '#lib/limiter';
import { Connection, callDeadlineMs } from '#machine/containerd-client/connection';
import { jsonAny, textOf, typeUrls } from '#machine/containerd-client/values';
import type { OciSpec } from '#machine/oci/oci';
import { specJson } from '#machine/oci/spec';
import { sigkill } from '#model/kernel/signals';
import type { Container } from '#proto/gen/containerd/containers';
import { CreateTaskRequest } from '#proto/gen/containerd/tasks';
import { mustRun } from '../../e2e/support/command.ts';

/** The daemon gets no events of this namespace. */
const namespace = 'bare';
const options = { deadlineMs: callDeadlineMs };
/** As many as the daemon starts at once. */
const concurrency = 8;

interface Template {
  readonly container: Container;
  readonly parentSnapshot: string;
}

export class BareRuntime {
  readonly #connection: Connection;
  readonly #template: Template;
  readonly #limiter = new Limiter(concurrency);
  #ids: readonly string[] = [];

  private constructor(socketPath: string, template: Template) {
    this.#connection = new Connection({ socketPath, namespace });
    this.#template = template;
  }

  /** Copies the image and the spec of a container that the daemon has at the moment. */
  static async open(socketPath: string): Promise<BareRuntime> {
    const daemon = new Connection({ socketPath, namespace: 'shoal' });
    try {
      const { containers } = await daemon.clients.containers.list({ filters: [] }, options);
      const container = must(containers[0], 'the daemon has a container');
      const { snapshotter, snapshotKey: key, image } = container;
      const { info } = await daemon.clients.snapshots.stat({ snapshotter, key }, options);
      const copy =
        'ctr -a "$1" -n shoal images export - "$3" | ctr -a "$1" -n "$2" images import -';
      await mustRun('sh', ['-c', copy, 'copy', socketPath, namespace, image]);
      return new BareRuntime(socketPath, { container, parentSnapshot: info?.parent ?? '' });
    } finally {
      daemon.close();
    }
  }

  async start(count: number): Promise<void> {
    this.#ids = Array.from({ length: count }, (_, index) => `bare${index}`);
    await Promise.all(this.#ids.map((id) => this.#limiter.run(() => this.#start(id))));
  }

  async removeAll(): Promise<void> {
    await Promise.all(this.#ids.map((id) => this.#limiter.run(() => this.#remove(id))));
  }

  close(): void {
    this.#connection.close();
  }

  async #start(id: string): Promise<void> {
    const { containers, snapshots, tasks } = this.#connection.clients;
    const { container: template, parentSnapshot: parent } = this.#template;
    const spec = jsonAny(typeUrls.spec, specJson(bareSpec(JSON.parse(textOf(template.spec)), id)));
    const container = { ...template, id, snapshotKey: id, spec, labels: {}, extensions: {} };
    await containers.create({ container }, options);
    const snapshot = { snapshotter: template.snapshotter, key: id, parent, labels: {} };
    const { mounts: rootfs } = await snapshots.prepare(snapshot, options);
    await tasks.create(CreateTaskRequest.create({ containerId: id, rootfs }), options);
    await tasks.start({ containerId: id, execId: '' }, options);
  }

  async #remove(id: string): Promise<void> {
    const { containers, snapshots, tasks } = this.#connection.clients;
    const { snapshotter } = this.#template.container;
    await tasks.kill({ containerId: id, execId: '', signal: sigkill, all: false }, options);
    await tasks.wait({ containerId: id, execId: '' }, options);
    await tasks.delete({ containerId: id }, options);
    await snapshots.remove({ snapshotter, key: id }, options);
    await containers.delete({ id }, options);
  }
}

/** The spec with an empty network namespace and without the daemon's files. */
function bareSpec({ linux, mounts, ...spec }: OciSpec, id: string): OciSpec {
  return {
    ...spec,
    mounts: mounts.filter(({ type }) => type !== 'bind'),
    linux: {
      ...linux,
      cgroupsPath: `${linux.cgroupsPath}-${id}`,
      namespaces: linux.namespaces.map(({ type }) => ({ type })),
    },
  };
}
