/** Says what keeps a stand-alone container from moving, and what is different after its move. Pure. */

import { checkName } from '#machine/containers/standalone/names';
import { refuseBridgeSettings } from '#machine/containers/standalone/on-bridges';
import { newNetwork } from '#machine/network/bridge/new-network';
import { nameOption } from '#machine/network/bridge/options';
import { hostLink } from '#machine/network/names';
import { isSocketDirectory, isSocketPath, isVolumesPath } from '#machine/volumes/node-paths';
import type { Harm } from '#model/base/finding';
import { refusalOf } from '#model/base/validate';
import { defaultGatewayRange } from '#model/network/gateway-range';
import { isContainerFilesPath } from '#model/volumes/engine-paths';
import { Reader } from '#services/daemon/api/convert/reader';
import { createRequestOf } from '#services/daemon/api/convert/run/create';
import { type Peer, peerNamesOf } from '#services/daemon/api/convert/run/peers';
import { obsoleteLimits } from '#services/daemon/api/convert/run/resources';
import { ignoredSecurityOptions } from '#services/daemon/api/convert/run/security';
import { networkSpec } from '#services/daemon/api/convert/spec/network-spec';
import type { Finding } from '../finding.ts';
import { pruneNotes } from '../pruning.ts';
import { type Container, composeLabels, type Network, nameOf } from './docker-json.ts';
import { type Attachment, attachmentsOf, isLocal, networkCreationOf } from './networks.ts';
import { creationOf, findPeer, ownersOf, type Source } from './translate.ts';

/** A finding without its object. */
export type Note = Omit<Finding, 'Kind' | 'Name'>;

export function differs(problem: string, remedy: string, harm: Harm = 'none'): Note {
  return { Text: problem, Remedy: remedy, Harm: harm };
}

export function blocks(problem: string, remedy: string): Note {
  return { ...differs(problem, remedy), Refuses: true };
}

const recreate = 'Create it again in Docker without that, or remove it.';

function validateContainer(container: Container, source: Source): void {
  const body = creationOf(container, source);
  const peers = new Map<string, Peer>(
    peerNamesOf(body).map((name) => [name, { id: name, hostname: '', mounts: [] }]),
  );
  // Shoal accepts every label that comes from the image.
  const ofImage = source.images.get(container.Image)?.Config?.Labels ?? {};
  const labels = Object.entries(container.Config.Labels ?? {}).filter(
    ([key]) => !Object.hasOwn(ofImage, key),
  );
  const sent = { ...body, Labels: Object.fromEntries(labels) };
  checkName(nameOf(container));
  const { place } = createRequestOf(sent, '', { image: undefined, cgroupVersion: '2', peers });
  const local = source.networks.filter(isLocal).map(({ Name }) => Name);
  place.networks.filter(({ target }) => !local.includes(target)).forEach(refuseBridgeSettings);
}

function validateNetwork(network: Network): void {
  const spec = networkSpec.decode(networkCreationOf(network), '');
  const host = {
    links: [],
    routes: [{ destination: defaultGatewayRange, device: hostLink, isAutomatic: false }],
  };
  const node = { networks: [], host, localBlock: '', needed: [] };
  newNetwork(spec, { id: network.Id, createdAtMs: 0 }, node);
}

function networkNotes(network: Network): Note[] {
  const { Name: name, Driver: driver } = network;
  if (driver !== 'bridge') {
    const problem = `its network ${name} has the driver ${driver}, and only bridge networks of a node move`;
    return [
      blocks(problem, 'Put it on a bridge network, or on an attachable network of the swarm.'),
    ];
  }
  const refusal =
    network.EnableIPv4 === false
      ? 'networks always have IPv4'
      : [...refusalOf(() => validateNetwork(network))][0]?.message;
  if (refusal !== undefined) {
    return [blocks(`Shoal refuses its network ${name}: ${refusal}`, 'Put it on another network.')];
  }
  const device = network.Options?.[nameOption];
  if (device === undefined) return [];
  const problem = `the interface of its network ${name} gets another name, because Docker has ${device}`;
  return [
    differs(problem, 'If firewall rules need the name, create the network again after "finish".'),
  ];
}

/** A fixed address needs a fixed subnet, which only the takeover may share with Docker's bridge. */
function fixedSubnetNotes({ name, network, endpoint }: Attachment): Note[] {
  const isOfCompose = isLocal(network) && network.Labels?.[composeLabels.project] !== undefined;
  if (!isOfCompose || !endpoint.IPAMConfig?.IPv4Address) return [];
  const problem = `Compose cannot create its network ${name} again while Docker has the subnet`;
  return [differs(problem, 'Until "finish", use "docker compose stop" instead of "down".')];
}

function stateNotes({ State: state, HostConfig: host }: Container): Note[] {
  if (state.Running && host.AutoRemove === true) {
    const problem = 'it runs with --rm: a stop would delete it and its anonymous volumes';
    return [blocks(problem, 'Wait until it has ended, or create it again without --rm.')];
  }
  if (state.Paused === true) {
    return [blocks('it is paused, and a move would run it', 'Unpause it or stop it in Docker.')];
  }
  if (state.Restarting !== true) return [];
  return [differs('it keeps restarting, so its move may fail', 'Repair it or stop it in Docker.')];
}

function ownerNotes(container: Container, source: Source): Note[] {
  return [...new Set(ownersOf(container))].flatMap((reference) => {
    const owner = findPeer(source, reference);
    if (owner === undefined) {
      const problem = `it needs the container ${reference}, which is a task or was removed`;
      return blocks(problem, recreate);
    }
    if (owner.State.Running || !container.State.Running) return [];
    const problem = `it needs the container ${nameOf(owner)}, which is stopped, to start again`;
    return blocks(problem, 'Start that container, or stop this one.');
  });
}

function mountNotes({ Mounts }: Container, dockerRoot: string): Note[] {
  return (Mounts ?? []).flatMap(({ Type, Source }) => {
    if (Type !== 'bind') return [];
    if (isSocketPath(Source)) {
      const problem = `it mounts ${Source}, and gets Shoal's socket: it sees only what has moved`;
      return differs(problem, 'Move it right after the containers that it serves.');
    }
    if (isSocketDirectory(Source)) {
      const problem = `it mounts ${Source}, where docker.sock leads to Docker until "finish"`;
      return differs(problem, 'If it uses the socket, move it last or mount only the socket.');
    }
    if (isVolumesPath(Source) || isVolumesPath(Source, dockerRoot || undefined)) {
      const problem =
        'it mounts all volumes. After its move it sees the new ones of Shoal, but those that ' +
        'Docker creates only after the next move and a restart';
      return differs(problem, 'Move it last; "finish" tells if it needs a restart.');
    }
    if (dockerRoot === '' || !isContainerFilesPath(Source, dockerRoot)) return [];
    const problem = `it mounts ${Source}, which has no logs or other files of Shoal's containers`;
    return differs(problem, 'Let it use the API, or set a log driver.');
  });
}

function settingNotes({ State, HostConfig: host }: Container): Note[] {
  const reader = new Reader(host, 'HostConfig');
  const remedy = 'Make sure that it can do without.';
  const notes = [
    ...obsoleteLimits(reader).map((problem) => differs(problem, remedy)),
    ...ignoredSecurityOptions(reader, true).map((problem) => differs(problem, remedy, 'access')),
  ];
  const isChosen = Object.values(host.PortBindings ?? {}).some(
    (bindings) =>
      !bindings?.length || bindings.some((each) => !/^[1-9]\d*$/.test(each.HostPort ?? '')),
  );
  if (!State.Running || !(isChosen || host.PublishAllPorts === true)) return notes;
  const problem = 'ports that Docker has chosen for it change, as at each restart';
  return [...notes, differs(problem, 'Look them up with "docker port" after the move.')];
}

/** `dockerRoot` is the Engine's data directory; empty if it is not known. */
export function containerNotes(container: Container, source: Source, dockerRoot = ''): Note[] {
  const refusals = [...refusalOf(() => validateContainer(container, source))];
  const attachments = attachmentsOf(container, source.networks);
  const networks = attachments.map(({ network }) => network);
  const hasImage = source.images.has(container.Image);
  const { Image, Entrypoint, Cmd, Env } = container.Config;
  return [
    ...stateNotes(container),
    ...pruneNotes(
      Image,
      [Entrypoint, Cmd, Env].flatMap((words) => words ?? []),
    ),
    ...(hasImage
      ? []
      : [blocks('Docker no longer has its image', 'Create it again, or remove it.')]),
    ...refusals.map(({ message }) => blocks(`Shoal refuses it: ${message}`, recreate)),
    ...ownerNotes(container, source),
    ...networks.filter(isLocal).flatMap(networkNotes),
    ...attachments.flatMap(fixedSubnetNotes),
    ...mountNotes(container, dockerRoot),
    ...settingNotes(container),
  ];
}
