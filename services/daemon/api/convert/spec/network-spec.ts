/**
 * Converts the body of `POST /networks/create` to a network spec. Docker shows networks in a
 * different JSON format; see convert/network.ts for that direction.
 */
import {
  Driver,
  IPAMConfigAddressFamily as Family,
  IPAMConfig,
  IPAMOptions,
  NetworkSpec,
} from '#proto/gen/swarm';
import { type Field, fieldsOf, record } from '../record.ts';
import { flag, list, optional, text, textMap } from '../values.ts';
import { annotationFields } from './common.ts';

const ofPool = fieldsOf<IPAMConfig>();
const poolFields = record(IPAMConfig, [
  ofPool.field('Subnet', 'subnet', text),
  ofPool.field('IPRange', 'range', text),
  ofPool.field('Gateway', 'gateway', text),
  ofPool.field('AuxiliaryAddresses', 'reserved', textMap),
]);

/** The message has a field for the address family, which follows from the subnet. */
export const ipamConfig: typeof poolFields = {
  ...poolFields,
  decode: (value, path) => {
    const pool = poolFields.decode(value, path);
    const family = pool.subnet.includes(':')
      ? Family.IPV6
      : pool.subnet === ''
        ? Family.UNKNOWN
        : Family.IPV4;
    return { ...pool, family };
  },
};

/** A driver whose name and options are fields of the surrounding object. */
function driverFields<M>(key: keyof M): Field<M, { Driver?: string; Options?: Driver['options'] }> {
  return {
    decode: (input, into) => {
      const driver = Driver.create({
        name: input.text('Driver'),
        options: input.get('Options', textMap, {}),
      });
      if (driver.name === '' && Object.keys(driver.options).length === 0) return;
      into[key] = driver as M[keyof M];
    },
    encode: (message, into) => {
      const driver = message[key] as Driver | undefined;
      if (driver === undefined) return;
      into.Driver = driver.name;
      if (!textMap.isEmpty(driver.options)) into.Options = driver.options;
    },
  };
}

const ofIpam = fieldsOf<IPAMOptions>();
export const ipamOptions = record(IPAMOptions, [
  driverFields<IPAMOptions>('driver'),
  ofIpam.field('Config', 'configs', list(ipamConfig)),
]);

/** `ConfigFrom.Network`. An empty name means none. */
const configFrom: Field<NetworkSpec, { ConfigFrom?: { Network: string } }> = {
  decode: (input, into) => {
    const network = input.object('ConfigFrom').text('Network');
    if (network !== '') into.network = network;
  },
  encode: ({ network }, into) => {
    if (network !== undefined) into.ConfigFrom = { Network: network };
  },
};

const of = fieldsOf<NetworkSpec>();
export const networkSpec = record(NetworkSpec, [
  annotationFields<NetworkSpec>(),
  driverFields<NetworkSpec>('driverConfig'),
  of.field('EnableIPv6', 'ipv6Enabled', flag),
  of.field('Internal', 'internal', flag),
  of.field('Attachable', 'attachable', flag),
  of.field('Ingress', 'ingress', flag),
  of.field('IPAM', 'ipam', optional(ipamOptions)),
  configFrom,
]);
