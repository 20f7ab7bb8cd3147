/** `/shoal/v1/takeover`: the records of a takeover, and the changes that Docker makes meanwhile. */
import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';
import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import { readAtMost } from '#lib/read-at-most';
import { type JsonLimits, parseNestedJson } from '#lib/text/nested-json';
import { groupPlacesMax, validateGroup } from '#model/takeover/records';
import {
  type StoreSnapshot,
  Takeover,
  TakeoverGroup,
  type TakeoverPart,
  type TakeoverPlace,
  type TakeoverResult,
} from '#proto/gen/swarm';
import { invalidJson } from '../../convert/codec.ts';
import { type Reader, readerOf } from '../../convert/reader.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import { requiredJson } from '../body.ts';
import { callOptions } from '../cluster/control.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { decodeState, firstPart, partsOf } from './parts.ts';

const MiB = 1024 * 1024;
/** The state is held in memory. A thousand services with their secrets take a few MiB. */
const stateBytesMax = 256 * MiB;
/** The specs of a group as JSON: 32 KiB each for a thousand services. */
const groupBytesMax = 32 * MiB;
/** A spec is one value. A volume of one node has three, and a container about ten. */
const groupJsonLimits: JsonLimits = { valuesMax: 1_000_000, entriesMax: 100_000 };

/** The type keeps web pages from sending the request: a browser must ask the server first. */
async function readBytes(request: ApiRequest, type: string, bytesMax: number): Promise<Buffer> {
  if (request.header('content-type').split(';')[0]?.trim() !== type) {
    throw new HttpError(400, `unsupported Content-Type header: must be '${type}'`);
  }
  const bytes = await readAtMost(request.body, bytesMax);
  if (bytes !== undefined) return bytes;
  const message = `request body is larger than ${bytesMax} bytes`;
  throw new HttpError(413, message, { connection: 'close' });
}

async function read({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const stored = await backend.swarm.control().getTakeover({}, callOptions(request));
  const groups: unknown[] = [];
  for (const { details, phase, version } of stored.groups) {
    const text = await promisify(inflateRaw)(details, { maxOutputLength: groupBytesMax });
    groups.push({ value: { ...JSON.parse(text.toString()), phase }, version });
  }
  const { takeover, dockerServiceIds: held } = stored;
  const value: unknown = takeover && JSON.parse(takeover.details);
  return json({ takeover: takeover && { value, version: takeover.version }, groups, held });
}

async function save({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const version = versionParam(request, 'takeover');
  const record = await requiredJson(request);
  const body = readerOf(record, '');
  if (body.text('nodeId') === '') throw invalidJson('nodeId', 'want the id of a node');
  const details = JSON.stringify(record);
  const takeover = Takeover.create({ phase: body.text('phase'), details, version });
  return json(await control.saveTakeover({ takeover }, callOptions(request)));
}

function parseRecord(bytes: Buffer): Readonly<Record<string, unknown>> {
  try {
    const record = parseNestedJson(bytes.toString(), groupJsonLimits);
    if (isObject(record)) return record;
  } catch (error) {
    // The message of this error may quote a spec.
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new ShoalError('invalid_argument', 'the request body is not a JSON object');
}

/** Reads the fields that only commands use, so that they find the types that they expect. */
function checkDetails(body: Reader): void {
  const group = body.object('group');
  for (const list of ['containers', 'volumes', 'ports']) group.objects(list);
  group.texts('images');
  const [specs, containers] = [body.object('specs'), body.object('containers')];
  for (const id of specs.names) specs.text(id);
  for (const id of containers.names) containers.objects(id);
}

function placesOf(body: Reader): TakeoverPlace[] {
  if (body.text('phase') !== 'entering-shoal') return [];
  const services = body.object('formerNodes');
  const places = services.names.flatMap((serviceId) => {
    const slots = services.object(serviceId);
    return slots.names.map((slot) => ({ serviceId, slot: Number(slot), nodeId: slots.text(slot) }));
  });
  return places.slice(0, groupPlacesMax);
}

async function saveGroup({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const version = versionParam(request, 'group');
  const record = parseRecord(await readBytes(request, 'application/json', groupBytesMax));
  const body = readerOf(record, '');
  checkDetails(body);
  const members = body.object('group');
  const group = TakeoverGroup.create({
    name: members.text('name'),
    phase: body.text('phase'),
    serviceIds: members.objects('services').map((service) => service.text('id')),
    networks: members.texts('networks'),
    places: placesOf(body),
    // Without the phase, the details of a group are written only once.
    details: await promisify(deflateRaw)(JSON.stringify({ ...record, phase: undefined })),
    version,
  });
  validateGroup(group);
  return json(await control.saveTakeoverGroup({ group }, callOptions(request)));
}

async function removeGroup({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const query = { name: request.text('name'), version: versionParam(request, 'group') };
  await backend.swarm.control().removeTakeoverGroup(query, callOptions(request));
  return empty(204);
}

async function readState(request: ApiRequest): Promise<StoreSnapshot> {
  return decodeState(await readBytes(request, 'application/x-protobuf', stateBytesMax));
}

async function send(
  parts: Iterable<TakeoverPart>,
  call: (part: TakeoverPart) => Promise<{ readonly results: readonly TakeoverResult[] }>,
): Promise<Answer> {
  const results: (readonly TakeoverResult[])[] = [];
  for (const part of parts) results.push((await call(part)).results);
  return json(results.flat());
}

async function sync({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const state = await readState(request);
  const options = callOptions(request);
  await control.syncTakeover(firstPart(state), options);
  const { groups } = await control.getTakeover({}, options);
  const moved = new Set(groups.flatMap(({ serviceIds }) => serviceIds));
  return send(partsOf(state, moved), (part) => control.syncTakeover(part, options));
}

async function compare({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const state = { ...(await readState(request)), services: [], tasks: [], resources: [] };
  const options = callOptions(request);
  return send(partsOf(state, new Set()), (part) => control.compareTakeover(part, options));
}

export const takeoverRecordRoutes: Routes = [
  route('GET', '/shoal/v1/takeover', read, {
    role: 'admin',
    description: 'Returns the records of the takeover of a Docker Swarm, and the held services.',
  }),
  route('PUT', '/shoal/v1/takeover', save, {
    role: 'admin',
    description: 'Saves the phase of the takeover.',
  }),
  route('PUT', '/shoal/v1/takeover/group', saveGroup, {
    role: 'admin',
    description: 'Saves the record of a group, which holds or releases its services.',
  }),
  route('DELETE', '/shoal/v1/takeover/group', removeGroup, {
    role: 'admin',
    description: 'Removes the record of a group that has returned to Docker.',
  }),
  route('POST', '/shoal/v1/takeover/sync', sync, {
    role: 'admin',
    description:
      "Brings in the changes of Docker's state, and lists the objects that it cannot take.",
  }),
  route('POST', '/shoal/v1/takeover/compare', compare, {
    role: 'admin',
    description: "Compares secrets, configs, networks and nodes with those of Docker's state.",
  }),
];
