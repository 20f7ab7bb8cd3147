/**
 * Fits the files of a stack to a copy of it, so that production's files can be deployed there unchanged.
 * They get the copy's names, and lose what the managers would refuse. Pure.
 */

import { own } from '#lib/objects';
import {
  closedLabels,
  keepsStrangersOut,
  openingsText,
  protectionNames,
  withoutRoutes,
} from '#model/copies/labels';
import {
  type Copying,
  copyLabel,
  imageInCopy,
  isImageOfCopy,
  nameInCopy,
  routeConsentLabel,
  sourceAlias,
} from '#model/copies/names';
import { isRemoteLogDriver } from '#model/logging/log-driver';
import { dataName } from '#model/secrets/data-version';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import type { CopyJson } from '#services/shared/api-types/copies';
import type { MountJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Project } from '#services/shared/compose/load';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import { type Finding, named } from '../plan/types.ts';
import type { StackSource } from './source.ts';

/** Whether the copy has its own image of this name, or gets it now. */
type IsBuilt = (image: string) => boolean;

function copying({ ID, Source, Stack }: CopyJson): Copying {
  return { id: ID, source: Source, stack: Stack };
}

function mapValues<T>(all: Readonly<Record<string, T>>, change: (one: T, key: string) => T) {
  return Object.fromEntries(Object.entries(all).map(([key, one]) => [key, change(one, key)]));
}

/** An external object keeps its name unless the copy has got one for it. The managers then decide. */
function withOwnData(all: Project['secrets'], copy: CopyJson, copied: CopyJson['Secrets']) {
  return mapValues(all, (data, key) => {
    const name = data.name ?? (data.external ? key : undefined);
    if (name === undefined) return data;
    if (data.external) return { ...data, name: own(copied, name) ?? name };
    return { ...data, name: dataName(nameInCopy(copying(copy), name)) };
  });
}

/** Services that name the same image share its build. A part's image is the same in every stack. */
function withOwnImages(
  { services }: Project,
  copy: CopyJson,
  isBuilt: IsBuilt,
): Project['services'] {
  const built = Object.entries(services).flatMap(([key, { build }]) =>
    build && !build.source.isPart ? key : [],
  );
  return mapValues(services, (service, key) => {
    const builder = built.find((one) =>
      service.image ? services[one]?.image === service.image : one === key,
    );
    const image = builder && imageInCopy(copying(copy), builder, service.image);
    return image && isBuilt(image) ? { ...service, image } : service;
  });
}

function projectInCopy(project: Project, copy: CopyJson, isBuilt: IsBuilt): Project {
  const nameOf = (key: string, name: string | undefined): string =>
    nameInCopy(copying(copy), name ?? key);
  return {
    services: withOwnImages(project, copy, isBuilt),
    networks: mapValues(project.networks, (network, key) => {
      const { name, external, driver = 'overlay', driver_opts, ipam: _, ...rest } = network;
      const overlay = { ...rest, ...(driver === 'overlay' && driver_opts && { driver_opts }) };
      return name || external ? { ...overlay, name: nameOf(key, name) } : overlay;
    }),
    volumes: mapValues(project.volumes, (volume, key) =>
      volume.name || volume.external ? { ...volume, name: nameOf(key, volume.name) } : volume,
    ),
    secrets: withOwnData(project.secrets, copy, copy.Secrets),
    configs: withOwnData(project.configs, copy, copy.Configs),
  };
}

/** The label makes each image differ from the source's, so that it can go with the copy. */
export function sourceInCopy(source: StackSource, copy: CopyJson, isBuilt: IsBuilt): StackSource {
  return {
    ...source,
    loaded: { ...source.loaded, project: projectInCopy(source.loaded.project, copy, isBuilt) },
    build: (settings, tags) => {
      const own = tags.filter(isImageOfCopy);
      if (own.length === 0) return source.build(settings, tags);
      return source.build(
        { ...settings, labels: { ...settings.labels, [copyLabel]: copy.ID } },
        own,
      );
    },
  };
}

function routeLabelsOf({ Labels = {} }: ServiceSpecJson, copy: CopyJson, left: string[]) {
  const { name } = settings.route;
  const kept = entriesOf(Labels[name]).filter((entry) => {
    const [route] = readStored({ [name]: entry }, settings.route);
    const why = copy.SourceHosts.includes(route?.host ?? '')
      ? `which is a host of ${copy.Source}`
      : !keepsStrangersOut(Labels) && `which needs one of ${protectionNames}`;
    if (why) left.push(`the route ${entry}, ${why}`);
    return !why;
  });
  if (kept.length === 0) return withoutRoutes(Labels);
  return { ...Labels, [name]: kept.join(','), [routeConsentLabel]: copy.ID };
}

function closedMount(mount: MountJson, left: string[]): MountJson[] {
  const { Type, Source, VolumeOptions } = mount;
  if (!['volume', 'tmpfs', 'image'].includes(Type)) {
    left.push(`the bind mount of ${Source}`);
    return [];
  }
  const { DriverConfig, ...options } = VolumeOptions ?? {};
  if (DriverConfig === undefined) return [mount];
  left.push(`the driver or options of volume ${Source}`);
  return [{ ...mount, VolumeOptions: options }];
}

function closedService(spec: ServiceSpecJson, copy: CopyJson, left: string[]): ServiceSpecJson {
  const { Name, EndpointSpec, TaskTemplate } = spec;
  const { ContainerSpec: container, LogDriver, Networks = [], ...task } = TaskTemplate;
  const isRemote = isRemoteLogDriver(LogDriver?.Name ?? '');
  const runsOnce = spec.Labels?.[settings.drill.name] && !task.RestartPolicy?.MaxAttempts;
  const isOwn = ({ Target }: { readonly Target: string }): boolean =>
    Target.startsWith(`${copy.Stack}_`);
  left.push(
    ...(EndpointSpec?.Ports?.length ? ['its published ports'] : []),
    ...(isRemote ? [`the log driver ${LogDriver?.Name}`] : []),
    ...openingsText(spec.Labels, container.Labels),
  );
  const networks = Networks.flatMap((one) => {
    if (one.Target === 'none') return one;
    if (isOwn(one))
      return { ...one, Aliases: [sourceAlias(copying(copy), Name), ...(one.Aliases ?? [])] };
    left.push(`the network ${one.Target}`);
    return [];
  });
  return {
    ...spec,
    Labels: { ...closedLabels(routeLabelsOf(spec, copy, left)), [copyLabel]: copy.ID },
    EndpointSpec: { ...EndpointSpec, Ports: [] },
    TaskTemplate: {
      ...task,
      ...(LogDriver && !isRemote && { LogDriver }),
      ...(runsOnce && { RestartPolicy: { ...task.RestartPolicy, Condition: 'none' } }),
      Networks: networks,
      ContainerSpec: {
        ...container,
        Labels: closedLabels(container.Labels),
        Mounts: (container.Mounts ?? []).flatMap((mount) => closedMount(mount, left)),
      },
    },
  };
}

/** Also returns a sentence for each service that has lost something. */
export function specsInCopy(
  specs: StackSpecs,
  copy: CopyJson,
): { specs: StackSpecs; notes: string[] } {
  const notes: string[] = [];
  const services = specs.services.map((spec) => {
    const left: string[] = [];
    const closed = closedService(spec, copy, left);
    if (left.length > 0) notes.push(`${spec.Name} runs without ${left.join('; ')}.`);
    return closed;
  });
  const externalNetworks = specs.externalNetworks.filter((name) => name === 'none');
  return { specs: { ...specs, services, externalNetworks }, notes };
}

/** Each new host needs consent. */
export function routeFindings(
  copy: CopyJson,
  running: readonly ServiceSpecJson[],
  wanted: readonly ServiceSpecJson[],
): Finding[] {
  const hostsOf = (spec: ServiceSpecJson | undefined): string[] =>
    readStored(spec?.Labels, settings.route).map(({ host }) => host);
  const secrets = copy.SourceSecrets.join(', ');
  const what = secrets === '' ? 'variables' : `variables and its secrets ${secrets}`;
  const [first = ''] = copy.SourceSecrets.map((name) => copy.Secrets[name]);
  return wanted.flatMap((spec) =>
    [...new Set(hostsOf(spec))]
      .filter((host) => !hostsOf(named(running, spec.Name)).includes(host))
      .map((host) => ({
        Kind: 'copy-opened',
        Harm: 'access',
        Name: spec.Name,
        Detail: host,
        Text: `whoever passes the protection of ${host} reaches a copy of ${copy.Source}, with its data, its ${what}`,
        Remedy: first ? `"shoal secret update ${first} FILE" replaces a secret in the copy` : '',
      })),
  );
}
