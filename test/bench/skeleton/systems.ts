/** The systems that take turns in the measurements of whole clusters, each in a lab of its own. */
import type { BenchOptions } from '../../measure/options.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { checkout } from '../checkout.ts';
import type { Cluster, Hosts } from '../cluster/cluster.ts';
import { shoalCluster, swarmCluster } from '../cluster/clusters.ts';
import { programsOf, settle } from '../cluster/swarm-api.ts';
import { HttpClient } from '../http.ts';
import { NomadCluster } from '../nomad/nomad-cluster.ts';
import { findNomad } from '../nomad/program.ts';
import { say } from '../output.ts';
import type { Measurement, Setting, Values } from './measurement.ts';

/** More than any measurement has requests in flight on the leader's client. */
const connections = 32;

export type Role = 'own' | 'old' | 'swarm' | 'nomad';

export interface System {
  readonly role: Role;
  readonly hosts: Hosts;
  readonly collector: SampleCollector;
  /** Names the programs of a running swarm, with their versions. */
  programs?(): Promise<string>;
  /** Whether the system is measured in this round. */
  takesPart(measurement: Measurement, round: number): boolean;
  /** Brings the cluster back to an empty, healthy state. */
  settle(): Promise<unknown>;
  /** Settles the cluster and prepares the measurement. Returns the function that runs it. */
  prepare(measurement: Measurement, quick: boolean): Promise<() => Promise<Values>>;
}

function swarmSystem(role: Role, cluster: Cluster): System {
  return {
    role,
    hosts: cluster,
    collector: new SampleCollector(),
    programs: () => programsOf(cluster),
    takesPart: ({ once }, round) =>
      round === 0 || once === undefined || (once === 'peers' && role !== 'swarm'),
    settle: () => settle(cluster),
    async prepare(measurement, quick) {
      const leader = await settle(cluster);
      const inSetting = async <T>(use: (setting: Setting) => T): Promise<Awaited<T>> => {
        const client = new HttpClient(cluster.socket(leader), connections);
        try {
          return await use({ cluster, leader, client, quick });
        } finally {
          client.close();
        }
      };
      await inSetting((setting) => measurement.prepare?.(setting));
      return () => inSetting((setting) => measurement.run(setting));
    },
  };
}

function nomadSystem(cluster: NomadCluster): System {
  return {
    role: 'nomad',
    hosts: cluster,
    collector: new SampleCollector(),
    takesPart: ({ nomad, once }, round) =>
      nomad !== undefined && (round === 0 || once === undefined),
    settle: () => cluster.settle(),
    async prepare(measurement, quick) {
      const leader = await cluster.settle();
      return async () => (await measurement.nomad?.({ cluster, leader, quick })) ?? {};
    },
  };
}

/** This build, the one of `--against`, and the installed peers that have something to measure. */
export async function systemsFor(
  measurements: readonly Measurement[],
  { old, alone }: BenchOptions,
  labSettings: NodeJS.ProcessEnv = {},
): Promise<readonly System[]> {
  const wantsNomad = !alone && measurements.some(({ nomad }) => nomad !== undefined);
  const nomad = wantsNomad ? await findNomad() : undefined;
  if (wantsNomad && nomad === undefined) say('Nomad is not measured: infra/nomad.sh says why');
  const swarm = alone ? undefined : swarmCluster(labSettings);
  if (swarm === undefined && !alone) {
    say('dockerd is not installed: values of Docker Swarm in brackets are from another machine');
  }
  return [
    swarmSystem('own', shoalCluster(checkout, labSettings)),
    ...(old === undefined ? [] : [swarmSystem('old', shoalCluster(old, labSettings))]),
    ...(swarm === undefined ? [] : [swarmSystem('swarm', swarm)]),
    ...(nomad === undefined ? [] : [nomadSystem(new NomadCluster(nomad))]),
  ];
}
