/** Plans the restore of a backup under another name: as a new volume, or into an existing one. Pure. */
import { ShoalError } from '#lib/errors';
import { chooseDestination } from '#manager/tasks/scheduler/volumes/destination';
import { hostnameOf, isLost } from '#model/node/basics';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { reportedVolume } from '#model/volumes/report';
import type { Service } from '#proto/gen/swarm';
import { serviceName } from '../configured.ts';
import { isCalled, type Place, placesOf } from '../places.ts';
import type { Found } from './doubts.ts';
import { lacksRestic, type RestorePlan, restored, wantedNode } from './parts.ts';
import { hasOptions, type RestoreFacts, refusal, type Source } from './source.ts';

function mountingService({ view, request }: RestoreFacts): Service | undefined {
  return view.service
    .all()
    .find(({ spec }) =>
      namedVolumeMounts(spec?.task).some((one) => one.source === request.newName),
    );
}

/** A task that mounts the name would be stopped, or would find other data than it had. */
function refuseTaken(facts: RestoreFacts): void {
  const { view, request, inventory } = facts;
  const { volumeName, newName } = request;
  if (!/^[a-zA-Z0-9][\w.-]{0,254}$/.test(newName)) {
    const rule = 'write up to 255 letters, digits, "_", "." and "-", with a letter or digit first';
    throw new ShoalError('invalid_argument', `the name of the new volume is not valid: ${rule}`);
  }
  const node = view.node.all().find((one) => reportedVolume(one, newName) !== undefined);
  const hostname = node ? hostnameOf(node) : placesOf(view, newName, inventory)[0]?.hostname;
  const user = mountingService(facts);
  const why =
    (hostname && `node ${hostname} has a volume ${newName}`) ||
    (user && `service ${serviceName(user)} mounts a volume ${newName}`) ||
    (newName === volumeName && 'the new volume would have the same name');
  const into = newName === volumeName ? '' : `, or replace its data with --into ${newName}`;
  if (why) throw refusal(facts, `${why}; choose another name with --to${into}`);
}

/** Without `toNodeId`, the scheduler chooses the node. */
function requestOn(
  { view, request }: RestoreFacts,
  backup: Found,
  toNodeId: string | undefined,
): RestorePlan['request'] {
  const wanted = { names: [request.newName], fromNodeId: toNodeId ?? '', toNodeId };
  const { id } = chooseDestination(view, { ...wanted, objection: lacksRestic });
  const volumes = [restored(request.newName, backup)];
  return { volumes, fromNodeId: id, toNodeId: id, isRecovery: false, target: backup.target };
}

/** A new volume gets the backup: on the node of the old one, unless that is lost. */
export function planCopy(facts: RestoreFacts, { place, backup }: Source): RestorePlan {
  refuseTaken(facts);
  const toNodeId = wantedNode(facts) ?? (isLost(place?.node) ? undefined : place?.nodeId);
  return { request: requestOn(facts, backup, toNodeId), notes: [] };
}

function whyAbsent(facts: RestoreFacts, elsewhere: readonly Place[]): string {
  const { newName: name, toNode } = facts.request;
  const hosts = elsewhere.map(({ hostname }) => hostname).join(', ');
  if (hosts !== '') return `volume ${name} is on ${hosts}, and not on ${toNode}`;
  const user = mountingService(facts);
  return user === undefined
    ? `no node has a volume ${name}; --to ${name} creates it`
    : `no node has a volume ${name} yet; let a task of service ${serviceName(user)} start first`;
}

/** The volume whose data is replaced. Of several, the user has to choose one. */
function placeToFill(facts: RestoreFacts): Place {
  const { view, request, inventory } = facts;
  const { newName: name, toNode } = request;
  if (name === request.volumeName) {
    throw refusal(
      facts,
      '--into takes another volume; leave it out, and choose the backup with --id',
    );
  }
  const places = placesOf(view, name, inventory);
  const named = places.filter((place) => toNode === '' || isCalled(place, toNode));
  const present = named.filter(({ node }) => !isLost(node));
  // A new machine may have the host name of a lost one.
  const called = named.filter(
    (place) => present.includes(place) || !present.some((one) => one.hostname === place.hostname),
  );
  const [place, second] = called;
  if (place === undefined) throw refusal(facts, whyAbsent(facts, places));
  if (second !== undefined) {
    const hosts = called.map(({ hostname }) => hostname).join(', ');
    throw refusal(facts, `the nodes ${hosts} each have a volume ${name}; choose one with --node`);
  }
  if (isLost(place.node)) {
    const advice = `bring it back, or first run "shoal volume abandon ${name}"`;
    throw refusal(facts, `volume ${name} is on node ${place.hostname}, which is lost; ${advice}`);
  }
  if (hasOptions(facts, place, name)) {
    const advice = 'restore into a new volume with --to, and then mount that or copy its files';
    throw refusal(
      facts,
      `volume ${name} has driver options, which name a place on its node; ${advice}`,
    );
  }
  return place;
}

/** An existing volume gets the backup on its own node, and keeps its own series of backups. */
export function planInto(facts: RestoreFacts, { backup }: Source): RestorePlan {
  const request = requestOn(facts, backup, placeToFill(facts).nodeId);
  const note = `Passwords that are part of the data, as in a database, will be those of ${backup.volumeName}.`;
  return { request, notes: [note] };
}
