/** For the tests of copies: the stack `shop` with a backup, and the leader's loop. Tests play the nodes. */

import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { settle } from '#lib/testing/fake-clock';
import { context } from '#manager/control/testing/fixture';
import { BackupSite, specWith } from '#manager/data/backups/testing/site';
import { endOperation } from '#manager/data/volumes/end';
import { stackCopies } from '#manager/model/stack-copies';
import { stackLabel } from '#model/access/roles';
import type { Labels } from '#model/settings/table';
import {
  AdvanceStackCopyRequest,
  AdvanceStackCopyRequestStep,
  Annotations,
  ConfigReference,
  ConfigSpec,
  ContainerSpec,
  CopyStackRequest,
  CreateConfigRequest,
  CreateSecretRequest,
  CreateServiceRequest,
  Driver,
  Mount,
  MountType,
  NetworkAttachmentConfig,
  NetworkSpec,
  RemoveServiceRequest,
  SecretReference,
  SecretSpec,
  type Service,
  ServiceSpec,
  type StackCopy,
  TaskSpec,
  UpdateServiceRequest,
  VolumeSupport,
} from '#proto/gen/swarm';
import { CopyKeeper } from '../keeper.ts';

export interface Parts {
  readonly labels?: Labels;
  readonly container?: Partial<ContainerSpec>;
  readonly task?: Partial<TaskSpec>;
  readonly spec?: Partial<ServiceSpec>;
}

/** The stack is the part of the name before its last `_`. */
export function annotationsOf(name: string, labels: Labels = {}): Annotations {
  const stack = name.replace(/_?[^_]*$/, '');
  return Annotations.create({ name, labels: { ...(stack && { [stackLabel]: stack }), ...labels } });
}

export function specOf(name: string, { labels, container, task, spec }: Parts = {}): ServiceSpec {
  return ServiceSpec.create({
    annotations: annotationsOf(name, labels),
    task: TaskSpec.create({
      container: ContainerSpec.create({ image: 'nginx', ...container }),
      ...task,
    }),
    ...(spec?.replicatedJob ? {} : { replicated: { replicas: 1 } }),
    ...spec,
  });
}

export function mounting(source: string, more: Partial<Mount> = {}): Parts {
  const mount = Mount.create({ type: MountType.VOLUME, source, target: '/data', ...more });
  return { container: { mounts: [mount] } };
}

export function attached(...targets: string[]): Parts {
  return {
    task: { networks: targets.map((target) => NetworkAttachmentConfig.create({ target })) },
  };
}

export const job: Parts = { spec: { replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } } };

export class Shop {
  readonly site: BackupSite;
  #keeper: CopyKeeper | undefined;

  /** `shop_db` has the volume `shop_data` on w1. */
  static with(body: (shop: Shop, site: BackupSite) => Promise<void>): Promise<void> {
    return BackupSite.with(async (site) => {
      const shop = new Shop(site);
      await site.addTarget();
      const { task } = specWith('', { shop_data: { quiesce: 'none' } });
      await shop.create('shop_db', { spec: { task } });
      await site.place('shop_db', 1, ['shop_data'], 'w1');
      await site.backUp('shop_data');
      await shop.lead();
      await body(shop, site).finally(() => shop.#keeper?.stop());
    });
  }

  private constructor(site: BackupSite) {
    this.site = site;
  }

  /** Starts the loop anew, as a new leader does. */
  async lead(): Promise<void> {
    await this.#keeper?.stop();
    this.#keeper = new CopyKeeper({ ...this.site.deps, log: nullLogger });
    this.#keeper.start();
    await settle();
  }

  get copies(): readonly StackCopy[] {
    return stackCopies.all(this.site.store.view);
  }

  /** The names of all services, networks, secrets and configs that are not on their way out. */
  get names(): string[] {
    const { service, network, secret, config } = this.site.store.view;
    const lasting = network.all().filter(({ pendingDelete }) => !pendingDelete);
    return [...service.all(), ...lasting, ...secret.all(), ...config.all()]
      .map(({ spec }) => spec?.annotations?.name ?? '')
      .sort();
  }

  service(name: string): Service {
    return must(this.site.store.view.service.where('name', name)[0], `${name} exists`);
  }

  async create(name: string, parts?: Parts): Promise<void> {
    const request = CreateServiceRequest.create({ spec: specOf(name, parts) });
    await this.site.control.createService(request, context);
    await settle();
  }

  async update(name: string, parts?: Parts): Promise<void> {
    const { id: serviceId, meta } = this.service(name);
    const request = { serviceId, serviceVersion: meta?.version, spec: specOf(name, parts) };
    await this.site.control.updateService(UpdateServiceRequest.create(request), context);
    await settle();
  }

  async remove(name: string): Promise<void> {
    const request = RemoveServiceRequest.create({ serviceId: this.service(name).id });
    await this.site.control.removeService(request, context);
  }

  async addNetwork(name: string): Promise<void> {
    const driverConfig = Driver.create({ name: 'overlay' });
    const spec = NetworkSpec.create({ annotations: annotationsOf(name), driverConfig });
    await this.site.control.createNetwork({ spec }, context);
  }

  /** Returns what lets a service use it. New `data` replaces the secret. */
  async addSecret(secretName: string, labels?: Labels, data = secretName): Promise<Parts> {
    const annotations = annotationsOf(secretName, labels);
    const spec = SecretSpec.create({ annotations, data: Buffer.from(data) });
    const request = CreateSecretRequest.create({ spec, replace: true });
    const { secret } = await this.site.control.createSecret(request, context);
    return this.using(secret?.spec?.annotations?.name ?? '');
  }

  using(secretName: string): Parts {
    const secretId = this.site.store.view.secret.where('name', secretName)[0]?.id ?? '';
    const file = { name: 'secret', uid: '0', gid: '0', mode: 0o444 };
    return { container: { secrets: [SecretReference.create({ secretId, secretName, file })] } };
  }

  async addConfig(configName: string): Promise<Parts> {
    const spec = ConfigSpec.create({ annotations: annotationsOf(configName), data: Buffer.of(1) });
    const request = CreateConfigRequest.create({ spec });
    const { config } = await this.site.control.createConfig(request, context);
    const file = { name: 'config', uid: '0', gid: '0', mode: 0o444 };
    const reference = ConfigReference.create({ configId: config?.id ?? '', configName, file });
    return { container: { configs: [reference] } };
  }

  /** Leaves the restores open. */
  async begin(stack = 'pr-1', more: Partial<CopyStackRequest> = {}): Promise<StackCopy> {
    const request = CopyStackRequest.create({ source: 'shop', stack, ...more });
    const { copy } = await this.site.control.copyStack(request, context);
    await settle();
    return must(copy, 'the answer has the copy');
  }

  async endRestores(error = ''): Promise<void> {
    const { site } = this;
    for (const operation of site.open)
      await site.store.update((tx) => endOperation(tx, operation, error, site.clock.now()));
    await settle();
  }

  async copy(stack = 'pr-1', more: Partial<CopyStackRequest> = {}): Promise<StackCopy> {
    const copy = await this.begin(stack, more);
    await this.endRestores();
    return copy;
  }

  async step(step: keyof typeof AdvanceStackCopyRequestStep, stack = 'pr-1', id = '') {
    const fields = { stack, id, step: AdvanceStackCopyRequestStep[step] };
    await this.site.control.advanceStackCopy(AdvanceStackCopyRequest.create(fields), context);
    await settle();
  }

  /** The node says that it has volumes of these copies. */
  async report(nodeId: string, ...copyIds: string[]): Promise<void> {
    const volumeSupport = VolumeSupport.create({ resticVersion: '0.14', copyIds });
    await this.site.describe(nodeId, { volumeSupport });
    await settle();
  }
}
