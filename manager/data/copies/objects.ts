/** Makes the networks, secrets, configs and services of a copy from those of its source. Pure. */

import { ShoalError } from '#lib/errors';
import { closedTaskSpec } from '#manager/model/rehearsal/tasks';
import type { ReadTx } from '#manager/state/store/types';
import { stackLabel, stackOf } from '#model/access/roles';
import { swarmUseOf } from '#model/checks/swarm-secrets';
import { closedLabels, openingsText, withoutRoutes } from '#model/copies/labels';
import { type Copying, copyLabel, nameInCopy, sourceAlias } from '#model/copies/names';
import { linksLabel } from '#model/network/compose-names';
import { attachmentsOf, driverOf, overlayDriver, vniOption } from '#model/network/network';
import { isDrill } from '#model/schedule/schedule';
import { dataName, replacedName, versionName } from '#model/secrets/data-version';
import { variablesOfLabel } from '#model/secrets/decrypted';
import { dependenciesIn, dependenciesOf } from '#model/service/depends-on';
import { isJob } from '#model/service/iteration';
import { provenSpecOf } from '#model/service/one-off';
import { type Labels, settings } from '#model/settings/table';
import { formatDependencies } from '#model/settings/types/dependencies';
import { entriesOf } from '#model/settings/values';
import {
  Annotations,
  Config,
  type CopiedData,
  type Mount,
  MountType,
  Network,
  type NetworkAttachmentConfig,
  RestartPolicy,
  RestartPolicyRestartCondition,
  Secret,
  type Service,
  ServiceSpec,
} from '#proto/gen/swarm';

export interface CopiedService {
  readonly id: string;
  /** With the spec that its tasks have now. */
  readonly source: Service;
  readonly spec: ServiceSpec;
}

export interface CopiedObjects {
  /** Without their subnets. */
  readonly networks: readonly Network[];
  readonly secrets: readonly (CopiedData & { readonly object: Secret })[];
  readonly configs: readonly (CopiedData & { readonly object: Config })[];
  readonly services: readonly CopiedService[];
  readonly notes: readonly string[];
}

/** Other types lead to the node. */
export const closedMountTypes: readonly MountType[] = [
  MountType.VOLUME,
  MountType.TMPFS,
  MountType.IMAGE,
];

const withheld = new TextEncoder().encode('WITHHELD=true\n');

const nameOf = ({ spec }: Pick<Service | Secret | Config | Network, 'spec'>): string =>
  spec?.annotations?.name ?? '';

/** The data of a backup has been through the migrations, so only the jobs of drills come along. */
export function copiedServices(view: ReadTx, source: string): Service[] {
  const all = view.service
    .all()
    .filter(({ spec, pendingDelete }) => stackOf(spec?.annotations) === source && !pendingDelete)
    .map((service) => ({ ...service, spec: provenSpecOf(service) }));
  const migrations = all
    .flatMap(({ spec }) => dependenciesOf(spec))
    .filter(({ condition }) => condition === 'completed')
    .map(({ service }) => service.toLowerCase());
  const runsOnce = (one: Service): boolean =>
    isJob(one.spec) || migrations.includes(nameOf(one).toLowerCase());
  return all.filter((one) => isDrill(one.spec) || !runsOnce(one));
}

/** Returns the labels with those of `changes` that they have, changed. An empty result removes one. */
function changed(labels: Labels, changes: Record<string, (text: string) => string>): Labels {
  const entries = Object.entries(labels).flatMap(([name, text]) => {
    const next = Object.hasOwn(changes, name) ? changes[name]?.(text) : text;
    return next === '' && text !== '' ? [] : [[name, next]];
  });
  return Object.fromEntries(entries);
}

/** A job is retried for ever by default, but a check that has failed is the result of its drill. */
function restartOf(spec: ServiceSpec): RestartPolicy | undefined {
  const { restart } = spec.task ?? {};
  if (!isDrill(spec) || restart?.maxAttempts) return restart;
  return RestartPolicy.create({ ...restart, condition: RestartPolicyRestartCondition.NONE });
}

class Copier {
  readonly #view: ReadTx;
  readonly #copy: Copying;
  readonly #newId: () => string;
  readonly #sources: readonly Service[];
  /** These three are by the id in the source. */
  readonly #networks = new Map<string, Network>();
  readonly #secrets = new Map<string, CopiedData & { object: Secret }>();
  readonly #configs = new Map<string, CopiedData & { object: Config }>();
  /** By `KIND NAME` in the copy: the name in the source. */
  readonly #origins = new Map<string, string>();
  readonly #notes: string[] = [];

  constructor(view: ReadTx, copy: Copying, newId: () => string) {
    this.#view = view;
    this.#copy = copy;
    this.#newId = newId;
    this.#sources = copiedServices(view, copy.source);
  }

  all(): CopiedObjects {
    const services = this.#sources.map((source) => ({
      id: this.#newId(),
      source,
      spec: this.#spec(source.spec ?? ServiceSpec.create()),
    }));
    return {
      services,
      networks: [...this.#networks.values()],
      secrets: [...this.#secrets.values()],
      configs: [...this.#configs.values()],
      notes: this.#notes,
    };
  }

  #name(kind: string, name: string): string {
    const next = nameInCopy(this.#copy, name);
    const other = this.#origins.getOrInsert(`${kind} ${next}`, name);
    if (other === name) return next;
    const why = `the ${kind}s ${other} and ${name} would both be named ${next}`;
    throw new ShoalError('failed_precondition', `${why}: rename one in stack ${this.#copy.source}`);
  }

  #labels(labels: Labels | undefined): Labels {
    return { ...labels, [stackLabel]: this.#copy.stack };
  }

  #spec(spec: ServiceSpec): ServiceSpec {
    const { annotations, task, endpoint } = spec;
    const name = this.#name('service', annotations?.name ?? '');
    const container = task?.container;
    if (task === undefined || container === undefined) {
      throw new ShoalError('failed_precondition', `service ${annotations?.name} has no container`);
    }
    const left = [
      ...(endpoint?.ports.length ? ['its published ports'] : []),
      ...(annotations?.labels[settings.route.name] ? ['its routes'] : []),
      ...openingsText(annotations?.labels, container.labels),
      ...container.mounts
        .filter(({ type }) => !closedMountTypes.includes(type))
        .map(({ source }) => `the bind mount of ${source}`),
    ];
    if (left.length > 0) this.#notes.push(`${name} runs without ${left.join(', ')}.`);
    const volumes = (text: string): string =>
      entriesOf(text)
        .map((entry) => nameInCopy(this.#copy, entry))
        .join(',');
    const own = {
      ...container,
      labels: changed(this.#labels(closedLabels(container.labels)), {
        [settings.filesVolumes.name]: volumes,
      }),
      mounts: container.mounts.flatMap((mount) => this.#mount(mount)),
      secrets: container.secrets.map((one) => {
        const { id, name } = this.#secret(one.secretId, one.secretName);
        return { ...one, secretId: id, secretName: name };
      }),
      configs: container.configs.map((one) => {
        const { id, name } = this.#config(one.configId, one.configName);
        return { ...one, configId: id, configName: name };
      }),
    };
    const labels = changed(this.#labels(withoutRoutes(closedLabels(annotations?.labels))), {
      [settings.volumesNear.name]: volumes,
      [settings.dependsOn.name]: () => this.#dependencies(annotations?.labels),
      [linksLabel]: (text) => text.replaceAll(`=${this.#copy.source}_`, `=${this.#copy.stack}_`),
    });
    const networks = attachmentsOf(task, spec).flatMap((one) => this.#attachment(one, name));
    return {
      ...spec,
      annotations: Annotations.create({ name, labels: { ...labels, [copyLabel]: this.#copy.id } }),
      task: closedTaskSpec({ ...task, container: own, networks, restart: restartOf(spec) }),
      networks: [],
      endpoint: endpoint && { ...endpoint, ports: [] },
    };
  }

  #dependencies(labels: Labels | undefined): string {
    const names = this.#sources.filter(({ spec }) => !isJob(spec)).map(nameOf);
    const kept = dependenciesIn(labels).flatMap((one) => {
      const name = names.find((each) => each.toLowerCase() === one.service.toLowerCase());
      return name === undefined ? [] : { ...one, service: nameInCopy(this.#copy, name) };
    });
    return formatDependencies(kept);
  }

  #mount(mount: Mount): Mount[] {
    const { type, source, volumeOptions: options } = mount;
    if (!closedMountTypes.includes(type)) return [];
    if (type !== MountType.VOLUME || source === '') return [mount];
    const isOwn = options !== undefined && Object.hasOwn(options.labels, stackLabel);
    const volumeOptions = isOwn ? { ...options, labels: this.#labels(options.labels) } : options;
    return [{ ...mount, source: this.#name('volume', source), volumeOptions }];
  }

  /** A network that the source shares becomes one of the copy alone. */
  #attachment(attachment: NetworkAttachmentConfig, service: string): NetworkAttachmentConfig[] {
    const network = this.#view.network.get(attachment.target);
    const spec = network?.spec;
    if (network === undefined || spec === undefined) return [];
    if (driverOf(spec) === 'null') return [attachment];
    if (driverOf(spec) !== overlayDriver) {
      this.#notes.push(`${service} runs without the network ${nameOf(network)}.`);
      return [];
    }
    const { id: target } = this.#networks.getOrInsertComputed(network.id, () => {
      const { [vniOption]: _, ...options } = spec.driverConfig?.options ?? {};
      const name = this.#name('network', nameOf(network));
      const labels = this.#labels(spec.annotations?.labels);
      return Network.create({
        id: this.#newId(),
        copyId: this.#copy.id,
        spec: {
          ...spec,
          annotations: Annotations.create({ name, labels }),
          driverConfig: spec.driverConfig && { ...spec.driverConfig, options },
          ipam: undefined,
          // The files say nothing about an external network, so a deployment expects the defaults.
          ...(stackOf(spec.annotations) !== this.#copy.source && {
            attachable: false,
            internal: false,
          }),
        },
      });
    });
    return [
      { ...attachment, target, aliases: [sourceAlias(this.#copy, service), ...attachment.aliases] },
    ];
  }

  /** The first version that a service uses gets the name. Any other counts as replaced. */
  #data(kind: 'secret' | 'config', object: Secret | Config, sourceName: string) {
    const copied = kind === 'secret' ? this.#secrets : this.#configs;
    const name = dataName(this.#name(kind, replacedName(object) ?? sourceName));
    const earlier = [...copied.values()].filter((one) => one.name === name).length;
    const { [settings.versionOf.name]: _, ...own } = object.spec?.annotations?.labels ?? {};
    const labels = changed(this.#labels(own), {
      [variablesOfLabel]: (service) => nameInCopy(this.#copy, service),
    });
    const annotations = Annotations.create(
      earlier === 0
        ? { name, labels }
        : {
            name: versionName(name, earlier),
            labels: { ...labels, [settings.versionOf.name]: name },
          },
    );
    return { id: this.#newId(), name, sourceName, annotations };
  }

  #secret(sourceId: string, sourceName: string): CopiedData {
    return this.#secrets.getOrInsertComputed(sourceId, () => {
      const { spec } = this.#view.secret.get(sourceId) ?? Secret.create();
      const { annotations, ...names } = this.#data('secret', Secret.create({ spec }), sourceName);
      // Under another name, operators could read it.
      const use = swarmUseOf(this.#view, spec?.annotations);
      if (use)
        this.#notes.push(`Secret ${names.name} has a placeholder: ${use.user} uses its source.`);
      const own = spec && { ...spec, annotations, data: use ? withheld : spec.data };
      return {
        ...names,
        object: Secret.create({ id: names.id, copyId: this.#copy.id, spec: own }),
      };
    });
  }

  #config(sourceId: string, sourceName: string): CopiedData {
    return this.#configs.getOrInsertComputed(sourceId, () => {
      const { spec } = this.#view.config.get(sourceId) ?? Config.create();
      const { annotations, ...names } = this.#data('config', Config.create({ spec }), sourceName);
      const own = spec && { ...spec, annotations };
      return {
        ...names,
        object: Config.create({ id: names.id, copyId: this.#copy.id, spec: own }),
      };
    });
  }
}

/** Throws `failed_precondition` if two objects would get the same name. */
export function copyObjects(view: ReadTx, copy: Copying, newId: () => string): CopiedObjects {
  return new Copier(view, copy, newId).all();
}
