/** `POST /networks/create`: creates networks of the swarm and bridge networks of this node. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nameTaken } from '#machine/network/bridge/new-network';
import { networkWarnings } from '#model/checks/warnings';
import { nodeClashes, overlayClaims } from '#model/network/claims';
import { macvlanDriver, networkName, overlayDriver } from '#model/network/network';
import { Driver, IPAMConfigAddressFamily, type NetworkSpec } from '#proto/gen/swarm';
import { type Reader, readerOf } from '../../convert/reader.ts';
import { networkSpec } from '../../convert/spec/network-spec.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { requiredJson } from '../body.ts';
import { callOptions } from '../cluster/control.ts';
import type { RouteDeps } from '../deps.ts';
import { reachableSwarmNetworks } from './find.ts';
import { isPredefinedName } from './local.ts';

const bridgeDriver = 'bridge';
const ipv6Option = 'com.docker.network.enable_ipv6';

export async function createNetwork(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const sent = await requiredJson(request);
  const body = readerOf(sent, '');
  const spec = networkSpec.decode(sent, '');
  refuseUnsupported(body, spec);
  const driver = driverOf(body, spec);
  refuseScope(body, driver);
  const { driverConfig } = spec;
  const options = {
    ...backend.machine().defaults?.networkOptions[driver],
    ...driverConfig?.options,
  };
  const wanted: NetworkSpec = {
    ...spec,
    ipv6Enabled: hasIpv6(body, spec, options),
    driverConfig: Driver.create({ ...driverConfig, name: driver, options }),
  };
  const name = body.text('Name');
  if (backend.bridges.find(name)?.name === name) throw nameTaken(name);
  if (driver === bridgeDriver) {
    const others = await reachableSwarmNetworks(deps, request);
    if (others.some((other) => networkName(other) === name)) throw nameTaken(name);
    return json({ Id: (await backend.bridges.create(wanted)).id, Warning: '' }, 201);
  }
  const control = backend.swarm.control();
  const query = { spec: wanted };
  const { network } = await control.createNetwork(query, callOptions(request));
  const created = must(network, 'control returns the created network');
  const clashes = nodeClashes(backend.swarm.localStore().view, overlayClaims(created)).map(
    ({ node, cause }) => `node ${node.description?.hostname || node.id} ${cause}`,
  );
  return json(
    { Id: created.id, Warning: [...networkWarnings(wanted), ...clashes].join('; ') },
    201,
  );
}

/**
 * Unless the client says otherwise, a driver option turns IPv6 on, and so does an IPv6 subnet:
 * stack files have no key for it.
 */
function hasIpv6(
  body: Reader,
  { ipv6Enabled, ipam }: NetworkSpec,
  options: Driver['options'],
): boolean {
  if (body.raw('EnableIPv6') !== undefined) return ipv6Enabled;
  if (/^(1|t|true)$/i.test(options[ipv6Option] ?? '')) return true;
  return ipam?.configs.some(({ family }) => family === IPAMConfigAddressFamily.IPV6) ?? false;
}

/** Why a network with this driver cannot be created, and what to do instead. */
function unsupportedDriver(name: string, driver: string): ShoalError {
  switch (driver) {
    case 'ipvlan':
      return new ShoalError(
        'unimplemented',
        `network ${name}: ipvlan networks are not available: use --driver macvlan if a port ` +
          'of the LAN may have several MAC addresses, or else --driver overlay and published ports',
      );
    case 'bridge':
      return new ShoalError(
        'unimplemented',
        `network ${name}: a bridge network belongs to one node: use --driver overlay for a ` +
          'network of the swarm',
      );
    case 'host':
    case 'null': {
      const own = driver === 'null' ? 'none' : driver;
      return new ShoalError(
        'permission_denied',
        `network ${name}: only one instance of "${driver}" network is allowed: use --network ${own}`,
      );
    }
    default:
      return new ShoalError(
        'not_found',
        `network ${name}: plugin "${driver}" not found: use bridge, overlay or macvlan`,
      );
  }
}

/** Docker's clients send `bridge` if the user names no driver. */
function driverOf(body: Reader, spec: NetworkSpec): string {
  const named = spec.driverConfig?.name ?? '';
  const isOfSwarm = body.text('Scope') === 'swarm' || spec.ingress;
  const driver = named || (isOfSwarm ? overlayDriver : bridgeDriver);
  if (driver === bridgeDriver && !isOfSwarm) return driver;
  if (driver === overlayDriver || driver === macvlanDriver) return driver;
  const { code, message } = unsupportedDriver(body.text('Name'), driver);
  throw new ShoalError(code, message, { details: { field: 'Driver' } });
}

/** In Docker, macvlan networks are local unless requested otherwise; here they are the swarm's. */
function refuseScope(body: Reader, driver: string): void {
  const scope = body.text('Scope');
  const own = driver === bridgeDriver ? 'local' : 'swarm';
  if (scope === '' || scope === own) return;
  const instead =
    driver === macvlanDriver
      ? ': leave out --scope, and restrict services to nodes with constraints'
      : '';
  throw new ShoalError(
    'invalid_argument',
    `network ${body.text('Name')}: a network with driver ${driver} has scope ${own}, ` +
      `not ${scope}${instead}`,
  );
}

function refuseUnsupported(body: Reader, spec: NetworkSpec): void {
  const name = body.text('Name');
  if (isPredefinedName(name) || (name === 'default' && driverOf(body, spec) === bridgeDriver)) {
    throw new ShoalError(
      'permission_denied',
      `operation is not permitted on predefined ${name} network`,
    );
  }
  if (body.flag('ConfigOnly')) {
    throw new ShoalError(
      'unimplemented',
      `network ${name}: config-only networks are not available, nor needed: managers assign ` +
        'addresses for the whole cluster, so one network with all settings is enough',
    );
  }
  if (spec.network !== undefined) {
    throw new ShoalError(
      'unimplemented',
      `network ${name}: settings cannot be copied from another network (${spec.network}): put ` +
        'them into this one and leave out --config-from',
    );
  }
  const hasIpv4 = body.raw('EnableIPv4') === undefined || body.flag('EnableIPv4');
  if (!hasIpv4) {
    throw new ShoalError(
      'unimplemented',
      `network ${name}: networks always have IPv4: leave out --ipv4=false`,
    );
  }
}
