/** A test cluster with one service, `web`, which is changed through the real control API. */

import { must } from '#lib/assert';
import { createControl } from '#manager/control/control';
import { addCluster, context, createFixture, serviceSpec } from '#manager/control/testing/fixture';
import type { ControlHandlers } from '#manager/control/types';
import { listRevisions } from '#manager/state/history/revisions';
import type { MemoryStore } from '#manager/state/store/store';
import { ownLevel } from '#model/levels/table';
import { isStandby } from '#model/release/release';
import {
  ContainerSpec,
  CreateServiceRequest,
  NodeDescription,
  type ReleaseStatus,
  ReleaseVerdict,
  type ReleaseVerdictResult,
  type Service,
  type ServiceRevision,
  type ServiceSpec,
  type Task,
  TaskSpec,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { isActive } from '../../task.ts';
import { TestCluster } from '../../testing/test-cluster.ts';

export interface Edit {
  readonly image?: string;
  readonly replicas?: number;
  /** The label `shoal.release`. */
  readonly steps?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly container?: Partial<ContainerSpec>;
  readonly task?: Partial<TaskSpec>;
  readonly spec?: Partial<ServiceSpec>;
}

export function imageOf({ spec }: Pick<Task, 'spec'>): string {
  return spec?.container?.image ?? '';
}

export function edited(spec: ServiceSpec, edit: Edit): ServiceSpec {
  const { steps, replicas, image = imageOf({ spec: spec.task }) } = edit;
  const annotations = must(spec.annotations, 'a service has a name');
  const labels = { ...annotations.labels, ...edit.labels };
  if (steps !== undefined) labels['shoal.release'] = steps;
  const container = ContainerSpec.create({ ...spec.task?.container, ...edit.container, image });
  return {
    ...spec,
    annotations: { ...annotations, labels },
    replicated: replicas === undefined ? spec.replicated : { replicas },
    task: TaskSpec.create({ ...spec.task, ...edit.task, container }),
    ...edit.spec,
  };
}

export class ReleaseCluster extends TestCluster {
  readonly control: Required<ControlHandlers> = createControl({
    ...createFixture().deps,
    store: this.store,
    clock: this.clock,
    random: this.random,
  }) as Required<ControlHandlers>;
  id = '';

  /** Three nodes, and `web` with all replicas of `app:1` running. */
  static async start(edit: Edit, seed = 1): Promise<ReleaseCluster> {
    const cluster = await ReleaseCluster.empty(seed);
    await cluster.create(edit);
    await cluster.run(500);
    return cluster;
  }

  static async empty(seed = 1): Promise<ReleaseCluster> {
    const cluster = new ReleaseCluster(seed);
    await addCluster(cluster.store as MemoryStore);
    await cluster.addNodes('n1', 'n2', 'n3');
    await cluster.store.update((tx) => {
      for (const node of tx.node.all()) {
        const edge = { haproxyVersion: '2.6.12' };
        const description = NodeDescription.create({ ...node.description, edge, level: ownLevel });
        tx.update('node', { ...node, description });
      }
    });
    return cluster;
  }

  async create(edit: Edit): Promise<void> {
    const spec = edited(serviceSpec('web'), { image: 'app:1', ...edit });
    const request = CreateServiceRequest.create({ spec });
    this.id = (await this.control.createService(request, context)).service?.id ?? '';
  }

  get web(): Service {
    return this.service(this.id);
  }

  get release(): ReleaseStatus {
    return must(this.web.release, 'the service has a release');
  }

  get history(): readonly ServiceRevision[] {
    return listRevisions(this.store.view, this.web);
  }

  /** The active tasks with this image. */
  active(image: string): Task[] {
    return this.tasks(this.id).filter((task) => isActive(task) && imageOf(task) === image);
  }

  /** Such as `3 app:1, 1 app:2 (standby)`. */
  get picture(): string {
    const names = this.running(this.id)
      .map((task) => imageOf(task) + (isStandby(this.web, task) ? ' (standby)' : ''))
      .sort();
    const countOf = (name: string): number => names.filter((each) => each === name).length;
    return [...new Set(names)].map((name) => `${countOf(name)} ${name}`).join(', ');
  }

  /** `read` is the service as the user has read it. */
  async update(edit: Edit, read: Service = this.web): Promise<void> {
    await this.send({ spec: edited(must(read.spec, 'a service has a spec'), edit) }, read);
  }

  promote(revision: number = this.release.revision, read: Service = this.web): Promise<void> {
    return this.update({ labels: { 'shoal.release.promote': String(revision) } }, read);
  }

  rollBack(): Promise<void> {
    return this.send({ rollback: UpdateServiceRequestRollback.PREVIOUS });
  }

  async send(request: Partial<UpdateServiceRequest>, read: Service = this.web): Promise<void> {
    const whole = { serviceId: this.id, serviceVersion: read.meta?.version, ...request };
    await this.control.updateService(UpdateServiceRequest.create(whole), context);
  }

  /** Does the same as the judge. */
  async judge(result: ReleaseVerdictResult, message = '', step = this.release.step): Promise<void> {
    await this.store.update((tx) => {
      const service = must(tx.service.get(this.id), 'the service exists');
      const verdict = ReleaseVerdict.create({ result, step, message });
      tx.update('service', {
        ...service,
        release: service.release && { ...service.release, verdict },
      });
    });
  }
}
