/**
 * What a takeover asks of one node, whose shoald talks to the Docker Engine beside it. Requests and
 * results travel as JSON. Every step can be interrupted and repeated.
 */
import type { Finding, FindingJson } from './finding.ts';

/** Reports a line of progress to the operator. */
export type Progress = (text: string) => void;

/** A container of Docker that is not a task. */
export interface StandaloneContainer {
  readonly id: string;
  readonly name: string;
  readonly isRunning: boolean;
  /** The label of its Compose project; empty if it has none. */
  readonly project: string;
  /** As the container names it. */
  readonly image: string;
  readonly imageId: string;
  readonly volumes: readonly string[];
  /** The ids of its networks of the swarm. */
  readonly swarmNetworks: readonly string[];
  /** The names of its user-defined networks of this node. */
  readonly localNetworks: readonly string[];
  /** The ids of the containers whose namespaces, volumes or links it uses. */
  readonly needs: readonly string[];
  readonly ports: readonly PublishedPort[];
  readonly stopTimeoutMs: number;
}

export interface PublishedPort {
  readonly port: number;
  readonly protocol: string;
  readonly mode: 'ingress' | 'host';
}

export interface DockerImage {
  readonly id: string;
  /** Its tags and its `name@digest` references. */
  readonly references: readonly string[];
  readonly bytes: number;
}

/** A task whose container runs in Docker. */
export interface DockerTask {
  readonly id: string;
  readonly containerId: string;
  /** The name of its service. */
  readonly service: string;
  readonly imageId: string;
  /** The anonymous ones. One with a driver, options or a second container cannot be kept. */
  readonly volumes: readonly { name: string; target: string; canKeep: boolean }[];
}

export interface DockerTasks {
  readonly tasks: readonly DockerTask[];
  readonly images: readonly DockerImage[];
}

export interface KeptVolume {
  /** The anonymous volume. */
  readonly source: string;
  /** The volume of Docker that gets its data. */
  readonly name: string;
  readonly target: string;
}

/** What a replica ran in Docker. */
export interface Replica {
  readonly serviceId: string;
  /** 0 for a global service. */
  readonly slot: number;
  /** As the service names it. */
  readonly image: string;
  readonly imageId: string;
  readonly volumes: readonly KeptVolume[];
}

/** A task whose container runs in Shoal. */
export interface ShoalTask {
  readonly id: string;
  /** The id of its image in Shoal, and then the digests that may be its id in Docker. */
  readonly imageIds: readonly string[];
  readonly volumes: readonly string[];
}

/** A volume that was created in Shoal, so that Docker does not have its data. */
export interface OwnVolume {
  readonly name: string;
  /** Such as `/data of db.1.TASK`; empty if no container has it. */
  readonly user: string;
  /** Empty for the anonymous volume of a plugin, which cannot be kept. */
  readonly directory: string;
  readonly hasFiles: boolean;
}

export interface InventoryVolume {
  readonly name: string;
  readonly driver: string;
  /** Whether only this node has its data. If absent, that is so for the driver `local`. */
  readonly isNodeBound?: boolean;
}

/** A network of one node that holds the settings of a network of the swarm (`--config-only`). */
export interface NetworkSettings {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
  readonly pools: readonly { subnet: string; range: string; gateway: string }[];
}

/** How long to wait for an inventory. An Engine measures each stand-alone container for it. */
export const inventoryMs = 120_000;

/** What the Engine of one node has, beside the objects of the swarm. */
export interface Inventory {
  readonly nodeId: string;
  readonly hostname: string;
  readonly engineVersion: string;
  /** The Engine's data directory. */
  readonly dataRoot: string;
  readonly containers: readonly StandaloneContainer[];
  readonly tasks: readonly DockerTask[];
  readonly volumes: readonly InventoryVolume[];
  readonly images: readonly DockerImage[];
  readonly networkSettings: readonly NetworkSettings[];
  /** About its containers, volumes, plugins and daemon.json, and the jobs and firewall of its host. */
  readonly findings: readonly Finding[];
}

/** An inventory as a node sends it. */
export interface InventoryJson extends Omit<Inventory, 'findings'> {
  readonly findings: readonly FindingJson[];
  /** Without it, a client of 0.7.0 doubts that the findings cover the host's jobs and firewall. */
  readonly coversHost?: boolean;
}

/** The part of a group that may run on one node. */
export interface Members {
  readonly serviceIds: readonly string[];
  /** Docker's ids of stand-alone containers. */
  readonly containerIds: readonly string[];
}

/** The names of the members' containers that have not ended, in each system. */
export interface Running {
  readonly docker: readonly string[];
  readonly shoal: readonly string[];
}

/** How a stand-alone container was in Docker before its move. */
export interface SavedContainer {
  readonly id: string;
  readonly name: string;
  readonly isRunning: boolean;
  readonly restartPolicy: { readonly Name: string; readonly MaximumRetryCount: number };
}

export interface Containers {
  readonly containers: readonly SavedContainer[];
}

/** One comparison of what runs in Shoal with what ran in Docker. */
export interface Comparison {
  /** For example `volume db_data on w1`. */
  readonly subject: string;
  /** Empty if it is as expected. */
  readonly problem: string;
}

export interface PrepareRequest {
  /** References as services and containers name them. Those that the Engine lacks are left out. */
  readonly images: readonly string[];
}

/** A volume of Docker that Shoal cannot use. */
export interface UnsharedVolume {
  readonly name: string;
  /** Names the volume, and has the remedy. */
  readonly problem: string;
}

export interface ExamineRequest extends Containers {
  readonly volumes: readonly string[];
  readonly ports: readonly PublishedPort[];
}

type Services = Pick<Members, 'serviceIds'>;

export interface KeepRequest extends Services {
  /** All that these services have on the node. */
  readonly replicas: readonly Replica[];
}

export interface OwnVolumesRequest extends Members {
  /** The names of volumes in the specs, which may be templates. */
  readonly sources: readonly string[];
}

export interface NodeSteps {
  inventory(): Promise<Inventory>;
  /** Copies these images into Shoal, and shares all volumes of the Engine in place that it can. */
  prepare(request: PrepareRequest, progress: Progress): Promise<readonly UnsharedVolume[]>;
  /** Rejects if either system cannot tell. */
  running(members: Members): Promise<Running>;
  dockerTasks(): Promise<DockerTasks>;
  /** Gives their anonymous volumes names, and lets their tasks in Shoal inherit these and the images. */
  keepReplicas(request: KeepRequest, progress: Progress): Promise<void>;
  /** Reverses that for the volumes whose tasks are still there. */
  unkeepVolumes(request: Pick<Replica, 'volumes'>): Promise<void>;
  shoalTasks(request: Services): Promise<readonly ShoalTask[]>;
  ownVolumes(request: OwnVolumesRequest): Promise<readonly OwnVolume[]>;
  /** Lets the anonymous volumes of the tasks in Shoal outlast these, and returns them. */
  keepOwnVolumes(request: Services): Promise<readonly OwnVolume[]>;
  /** Changes nothing. */
  describeContainers(request: Pick<Members, 'containerIds'>): Promise<Containers>;
  /** Stops the containers in Docker, so that they stay stopped after a reboot. */
  parkContainers(request: Containers): Promise<void>;
  /** Creates them and their networks in Shoal, and starts those that ran. */
  startContainers(request: Containers): Promise<void>;
  /** Stops and removes them in Shoal. Their volumes stay. */
  removeContainers(request: Containers): Promise<void>;
  /** Gives them their restart policy back in Docker, and starts those that ran. */
  resumeContainers(request: Containers): Promise<void>;
  /** Whether the containers run, the volumes are Docker's directories, and the ports answer. */
  examine(request: ExamineRequest): Promise<readonly Comparison[]>;
  /** Disables the Engine, takes its socket and removes its leftovers. Returns notes for the operator. */
  retire(request: Record<string, never>, progress: Progress): Promise<readonly string[]>;
  /** Makes this node listen on the port that Docker's managers had. */
  takePort(request: { readonly port: number }): Promise<void>;
}
