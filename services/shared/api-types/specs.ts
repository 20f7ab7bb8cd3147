/** The specs that clients send, and read back to change them. */
import type { clusterSpec } from '#services/daemon/api/convert/cluster';
import type { networkSpec } from '#services/daemon/api/convert/spec/network-spec';
import type { secretSpec } from '#services/daemon/api/convert/spec/secret-and-config';
import type { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';
import type { Draft, Encoded, Item } from './derive.ts';

type ContainerPaths =
  | 'Image'
  | `Mounts.${'Type' | 'Target'}`
  | `Secrets.${'SecretID' | 'SecretName'}`
  | `Configs.${'ConfigID' | 'ConfigName'}`
  | `${'Secrets' | 'Configs'}.File.${'Name' | 'UID' | 'GID' | 'Mode'}`
  | `Ulimits.${'Name' | 'Soft' | 'Hard'}`;

type TemplatePaths =
  | 'ContainerSpec'
  | `ContainerSpec.${ContainerPaths}`
  | 'Networks.Target'
  | `Placement.Preferences.${'Spread' | 'Spread.SpreadDescriptor'}`;

export type ServiceSpecJson = Draft<
  Encoded<typeof serviceSpec>,
  | 'Name'
  | 'TaskTemplate'
  | `TaskTemplate.${TemplatePaths}`
  | `EndpointSpec.Ports.${'Protocol' | 'TargetPort' | 'PublishMode'}`
>;

type Template = ServiceSpecJson['TaskTemplate'];

export type ModeJson = NonNullable<ServiceSpecJson['Mode']>;
export type UpdateConfigJson = NonNullable<ServiceSpecJson['UpdateConfig']>;
export type PortJson = Item<NonNullable<ServiceSpecJson['EndpointSpec']>['Ports']>;
export type ResourcesJson = NonNullable<NonNullable<Template['Resources']>['Limits']>;
export type NetworkAttachmentJson = Item<Template['Networks']>;
export type ContainerSpecJson = Template['ContainerSpec'];
export type MountJson = Item<ContainerSpecJson['Mounts']>;
export type SecretReferenceJson = Item<ContainerSpecJson['Secrets']>;
export type ReferenceFileJson = NonNullable<SecretReferenceJson['File']>;

export type NetworkSpecJson = Draft<Encoded<typeof networkSpec>, 'Name' | 'Driver' | 'Labels'>;
export type PoolJson = Item<NonNullable<NetworkSpecJson['IPAM']>['Config']>;
/** The spec of a secret or a config. A config has no `Driver`. */
export type DataSpecJson = Draft<Encoded<typeof secretSpec>, 'Name' | 'Labels'>;
export type ClusterSpecJson = Draft<Encoded<typeof clusterSpec>>;
