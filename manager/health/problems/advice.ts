/** Finds what is not wrong yet, but would make the next failure worse. Pure. */

import { backupCoverage } from '#manager/data/backups/coverage';
import { tiedReplicas } from '#manager/data/volumes/folders';
import { splitOf } from '#manager/data/volumes/split';
import { type Hint, hint } from '#manager/health/explain/finding';
import type { Voter } from '#manager/model/voters';
import type { ReadTx } from '#manager/state/store/types';
import { hasUnknownResult } from '#manager/tasks/orchestrator/depends-on/conditions';
import { listed } from '#manager/traffic/edge/publication';
import { gapOf } from '#model/access/pipeline-gaps';
import { rulesOf } from '#model/access/trust';
import { secretNameOf, swarmLabels } from '#model/alerts/records';
import { unmetConstraint } from '#model/base/constraint';
import { splitRemedy } from '#model/checks/split-volumes';
import { isLeavingEdge } from '#model/edge/edge-settings';
import { floatingPolicyOf } from '#model/edge/floating';
import { bypassedPortsOf } from '#model/edge/named-routes';
import { coveredImagesOf, isAdmitted, rulesIn } from '#model/images/signatures';
import { nodeClashes, otherClaims } from '#model/network/claims';
import { clashKind } from '#model/network/clashes';
import { hostnameOf } from '#model/node/basics';
import { hasPrimaryCheck } from '#model/probes/primary';
import type { AdviceKind } from '#model/problems/kinds';
import { isGlobal } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { lostExitCode } from '#model/service/runtimes';
import { settings } from '#model/settings/table';
import { overlappingKinds } from '#model/updates/order';
import { isDrained } from '#model/volumes/drain';
import { dataText, localDataOf, staysTogether } from '#model/volumes/local-data';
import {
  type Node,
  type Problem,
  ProblemSeverity,
  type Service,
  VolumeBackupStatusState as State,
  type VolumeBackupStatus,
} from '#proto/gen/swarm';
import { hostPortGaps } from './host-ports.ts';
import { isAway, isRetired } from './nodes.ts';
import { ofNode, ofService, type ProblemObject, problemOf, theSwarm } from './symptom.ts';

function advice(kind: AdviceKind, object: ProblemObject, cause: string, help: Hint): Problem {
  const id = [kind, object.serviceId ?? object.nodeId ?? []].flat().join('/');
  return problemOf(id, object, { kind, severity: ProblemSeverity.ADVICE, cause, hints: [help] });
}

function aboutManagers(view: ReadTx, { length }: readonly Voter[]): Problem[] {
  if (length > 2) return [];
  const cause =
    length === 1
      ? 'has a single manager: while it is away, no task is replaced'
      : 'has two managers: if either fails, the swarm has no leader';
  const text =
    view.node.all().length < 3
      ? 'Add machines until there are three, and then run'
      : 'Promote nodes until there are three managers';
  return [advice('few-managers', theSwarm, cause, hint(text, 'node', 'promote', 'NODE'))];
}

function aboutNeededNodes(view: ReadTx, nodeIds: readonly string[]): Problem[] {
  const names = nodeIds.flatMap((id) => view.node.get(id) ?? []).map(hostnameOf);
  if (names.length === 0) return [];
  const cause = `has a single point of failure in ${listed(names)}`;
  const help = hint('See what would stop', 'status', '--without', 'any');
  return [advice('node-needed', theSwarm, cause, help)];
}

function aboutNode(node: Node): Problem[] {
  const object = ofNode(node);
  if (isRetired(node)) {
    const help = hint('If it will not return, remove it', 'node', 'rm', object.objectName);
    return [advice('node-retired', object, 'is drained and down', help)];
  }
  if (!node.description?.conditions.some(({ type }) => type === 'reboot-required')) return [];
  const help = hint('Reboot the nodes in turn', 'node', 'reboot', '--all', '--if-required');
  return [advice('reboot-required', object, 'needs a reboot after an update', help)];
}

function aboutDrain(node: Node): Problem[] {
  if (!isDrained(node) || isRetired(node) || isAway(node)) return [];
  const object = ofNode(node);
  const words = ['node', 'update', '--availability', 'active', object.objectName];
  const help = hint('Unless it should stay empty, end the drain', ...words);
  return [advice('node-drained', object, 'is drained, so it gets no tasks', help)];
}

function aboutHealthLabel(node: Node): Problem[] {
  if (!isLeavingEdge(node) || isDrained(node) || isAway(node)) return [];
  const object = ofNode(node);
  const words = ['node', 'update', '--label-rm', settings.edgeHealth.name, object.objectName];
  const cause = 'has a label that keeps balancers and the floating address away';
  return [advice('node-avoided', object, cause, hint('After maintenance, remove it', ...words))];
}

function backupHint({ spec }: Service, nodeCount: number): Hint {
  if (hasPrimaryCheck(spec?.task))
    return hint(
      'Back up a dump instead, because a backup that freezes the primary can cause a failover',
    );
  const text = `Give the volume the label ${settings.backupSchedule.name}`;
  if (nodeCount === 1) return hint(text);
  return hint(
    `${text}. If the replicas form a cluster, back up a dump instead, because a backup freezes them`,
  );
}

/** A schedule whose backups fail is a problem already. */
function lacksBackups({ state, schedule, warning }: VolumeBackupStatus): boolean {
  if (schedule !== '') return state === State.MISSING && warning === '';
  return state === State.MISSING || state === State.UNSCHEDULED;
}

/** Names the worst volume of each service. One that will never get a backup is worse. */
function aboutVolumes(view: ReadTx, nowMs: number): Problem[] {
  const lacking = backupCoverage(view, nowMs).volumes.filter(lacksBackups);
  return [...Map.groupBy(lacking, ({ users }) => users[0]?.serviceId ?? '')].flatMap(
    ([id, all]) => {
      const service = view.service.get(id);
      if (service === undefined) return [];
      const unscheduled = all.filter(({ schedule }) => schedule === '');
      const volumes = (unscheduled.length > 0 ? unscheduled : all).flatMap(
        (one) => one.volume ?? [],
      );
      const [first = '', ...others] = new Set(volumes.map(({ name }) => name));
      const names =
        others.length === 0
          ? `volume ${first} has`
          : `volume ${first} and ${others.length} more have`;
      if (unscheduled.length === 0) {
        const help = hint('Make the first one now', 'backup', 'run', first, ...others);
        return advice('no-backup', ofService(service), `${names} no backup yet`, help);
      }
      const help = backupHint(service, new Set(volumes.map(({ nodeId }) => nodeId)).size);
      return advice('no-backup', ofService(service), `${names} no scheduled backup`, help);
    },
  );
}

function aboutSplitData(view: ReadTx): Problem[] {
  return view.service.all().flatMap((service) => {
    const split = splitOf(view, service);
    if (split === undefined) return [];
    const help = hint(`Give all replicas the same files; ${splitRemedy(split.mount)}`);
    return advice('split-data', ofService(service), split.cause, help);
  });
}

function aboutOverlap(service: Service): Problem[] {
  const { spec } = service;
  const [mount] = localDataOf(spec?.task, spec).filter(({ readonly }) => !readonly);
  const kinds = overlappingKinds(spec);
  if (mount === undefined || kinds.length === 0) return [];
  const object = ofService(service);
  const cause = `starts its new task first, so two tasks write to ${dataText(mount)} at once`;
  const text = `If the program can share its files, add the label ${settings.volumesTogether.name}=true. Otherwise run`;
  const flags = kinds.flatMap((kind) => [`--${kind}-order`, 'stop-first']);
  const help = hint(text, 'service', 'update', ...flags, object.objectName);
  return [advice('data-overlap', object, cause, help)];
}

function aboutBypass(service: Service): Problem[] {
  const [port] = bypassedPortsOf(service.spec);
  if (port === undefined) return [];
  const object = ofService(service);
  const cause = `publishes port ${port}, whose clients pass none of the protections of its routes`;
  const words = ['service', 'update', '--publish-rm', String(port), object.objectName];
  return [advice('route-bypassed', object, cause, hint('Close the port', ...words))];
}

/** Names the services that could run on other nodes, and would wait for one instead. */
function aboutFolders(view: ReadTx): Problem[] {
  const tied = tiedReplicas(view).filter(({ mayLeave }) => !mayLeave);
  return [...Map.groupBy(tied, ({ service }) => service)].flatMap(([service, replicas]) => {
    const constraints = service.spec?.task?.placement?.constraints ?? [];
    const allowed = view.node.all().filter((node) => !unmetConstraint(constraints, node));
    if (allowed.length < 2 || staysTogether(service.spec)) return [];
    const places = replicas.map(({ place }) => `folder ${place.name} of node ${place.hostname}`);
    const cause = `keeps data in ${listed([...new Set(places)].sort())}, and waits if that node is away`;
    const help = hint(
      'Use a named volume, which can move and gets backups, or pin the service with a constraint. ' +
        `If the folder has no data, add its target to the label ${settings.volumesShared.name}`,
    );
    return advice('data-in-folder', ofService(service), cause, help);
  });
}

function aboutResults(view: ReadTx): Problem[] {
  return view.service.all().flatMap((service) => {
    if (!isJob(service.spec)) return [];
    if (!hasUnknownResult({ service, tasks: view.task.where('service', service.id) })) return [];
    const object = ofService(service);
    const help = hint('Read its output', 'service', 'logs', object.objectName);
    const cause = `has ended, but may have failed: ${lostExitCode}`;
    return advice('result-unknown', object, cause, help);
  });
}

function aboutSignatures(view: ReadTx): Problem[] {
  const rules = rulesIn(view);
  if (rules.size === 0) return [];
  return view.service.all().flatMap((service) => {
    const image = coveredImagesOf(rules, service.spec?.task).find((one) => !isAdmitted(view, one));
    if (image === undefined) return [];
    const cause = `has no verified signature for ${image.name}: its next tasks may be refused`;
    const object = ofService(service);
    const words = ['service', 'update', '--force', object.objectName];
    const help = hint(`Sign the image with a key of ${image.prefix}, and then run`, ...words);
    return advice('not-signed', object, cause, help);
  });
}

function aboutAlerts(view: ReadTx): Problem[] {
  const [cluster] = view.cluster.all();
  if (!cluster || secretNameOf(swarmLabels(view), 'receiver') !== '') return [];
  const help = hint('Send alerts to a chat, a phone or a mailbox, as shown by', 'alert', '--help');
  return [
    advice('no-alerts', theSwarm, 'has no receiver of alerts: problems are not announced', help),
  ];
}

function aboutAddressJob(view: ReadTx): Problem[] {
  const [service] = view.service.where('name', floatingPolicyOf(view.cluster.all()[0])?.job ?? '');
  if (service === undefined || isGlobal(service)) return [];
  const cause = 'moves the floating address, but a node may have to pull its image first';
  const help = hint('Make it a global job that does nothing without SHOAL_NODE');
  return [advice('address-job-image', ofService(service), cause, help)];
}

function aboutHostPorts(view: ReadTx): Problem[] {
  return hostPortGaps(view).map(({ service, ports, nodes }) => {
    const cause =
      `has port ${ports.join(', ')} with mode: host, but no task on ${listed(nodes.map(hostnameOf).sort())}: ` +
      'the floating address refuses that port while it is there';
    const everywhere = isGlobal(service)
      ? 'Let it run on all these nodes'
      : 'Run it in global mode';
    const help = hint(`${everywhere}, or publish the port through the mesh with mode: ingress`);
    return advice('address-host-port', ofService(service), cause, help);
  });
}

function aboutClashes(view: ReadTx): Problem[] {
  return nodeClashes(view, otherClaims(view)).map(({ node, claim, cause, remedy }) => ({
    ...advice(clashKind, ofNode(node), cause, hint(remedy)),
    id: `${clashKind}/${claim.kind}/${claim.subnet}`,
  }));
}

function aboutPipelines(view: ReadTx): Problem[] {
  return rulesOf(view).flatMap(({ id, spec, trust }) => {
    const gap = gapOf(trust);
    if (gap === undefined) return [];
    const object = { objectType: 'rule', objectName: spec.name };
    const help = hint(gap.remedy, 'user', 'update', spec.name, '--claim-add', gap.claim);
    return { ...advice('rule-too-wide', object, gap.cause, help), id: `rule-too-wide/${id}` };
  });
}

export function adviceOf(
  view: ReadTx,
  nowMs: number,
  voters: readonly Voter[],
  neededNodeIds: readonly string[] = [],
): Problem[] {
  return [
    // These come first, because `shoal status` shortens the list.
    ...aboutPipelines(view),
    ...[aboutBypass, aboutOverlap].flatMap((about) => view.service.all().flatMap(about)),
    ...aboutManagers(view, voters),
    ...aboutNeededNodes(view, neededNodeIds),
    ...aboutHostPorts(view),
    ...aboutAlerts(view),
    ...[aboutNode, aboutDrain, aboutHealthLabel].flatMap((about) => view.node.all().flatMap(about)),
    ...aboutClashes(view),
    ...aboutAddressJob(view),
    ...aboutVolumes(view, nowMs),
    ...aboutFolders(view),
    ...aboutSplitData(view),
    ...aboutResults(view),
    ...aboutSignatures(view),
  ];
}
