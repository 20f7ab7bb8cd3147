/**
 * Says which areas may import which. An area is a folder that has a row in the layers below, with all
 * its subfolders. It may import the areas of earlier rows, so the areas cannot form a cycle.
 */

/** Folders, lowest first. */
type Layers = readonly (readonly string[])[];

function inside(parent: string, layers: Layers): Layers {
  return layers.map((row) => row.map((folder) => `${parent}/${folder}`));
}

const modelLayers = inside('model', [
  ['base', 'kernel', 'levels'],
  ['settings', 'stored'],
  ['access', 'alerts', 'files', 'git', 'host-access', 'rebuild', 'release'],
  ['images', 'secrets', 'service'],
  ['cluster', 'probes', 'schedule', 'templates', 'userns'],
  ['logging', 'network'],
  ['reasons', 'takeover'],
  ['node'],
  ['copies', 'edge', 'events', 'problems', 'volumes'],
  ['backups', 'dashboard', 'scaling'],
  ['updates'],
  ['checks'],
]);

const managerLayers: Layers = [
  ['manager/model'],
  ...inside('manager/state', [['raft', 'store'], ['loop'], ['history', 'places'], ['events']]),
  ...inside('manager/nodes', [['ca', 'dispatcher', 'membership', 'relay']]),
  ...inside('manager/tasks', [
    ['allocator', 'attachments', 'cron', 'one-off', 'orchestrator', 'scheduler'],
    ['autoscale'],
    ['images', 'releases'],
  ]),
  ...inside('manager/traffic', [
    ['edge', 'network-tables'],
    ['certificates', 'fitness'],
  ]),
  ...inside('manager/data', [['volumes'], ['backups'], ['rebuild'], ['copies']]),
  ...inside('manager/sources', [['git', 'image-tags', 'takeover']]),
  ...inside('manager/health', [['alerts', 'explain', 'forecast', 'roles'], ['problems']]),
  ['manager/control'],
  ['manager'],
];

const machineLayers: Layers = [
  ...inside('machine', [
    ['conditions', 'containerd-client'],
    ['images'],
    ['runtime'],
    ['network', 'oci', 'pipes'],
    ['edge', 'floating', 'logs', 'volumes'],
    ['containerd'],
    ['containers', 'plugins'],
    ['builds'],
  ]),
  ['machine'],
];

const serviceLayers: Layers = [
  ...inside('services/shared', [
    ['api-types', 'host'],
    ['parse', 'service-spec'],
    ['client', 'compose'],
  ]),
  ...inside('services/workflows', [
    ['deploy'],
    ['context'],
    ['build', 'traefik', 'volume-operations'],
    ['drain', 'rebuild', 'stack-files'],
    ['copy', 'git-deploy', 'upkeep'],
  ]),
  ['services/dashboard'],
  ...inside('services/daemon', [
    ['api', 'helpers'],
    ['nats', 'node'],
    ['metrics'],
    ['options', 'usage-history'],
    ['takeover'],
  ]),
  ['services/daemon'],
  ['services/takeover'],
  ['services/cli/doctor', 'services/cli/terminal'],
  ['services/cli'],
];

const allLayers = [modelLayers, managerLayers, machineLayers, serviceLayers];
const listed: ReadonlySet<string> = new Set(allLayers.flat(2));

/** Each subfolder of these is an area. One without a row is cut off from its neighbours. */
const divided =
  /^(proto|model|machine|agent|manager(\/(?!control$|model$)[^/]+)?|services(\/(shared|workflows))?)$/;

/** What a file belongs to: `lib`, `model/base`, `manager/state/store`, `manager` for manager/x.ts … */
export function areaOf(path: string): string {
  const [top = '', ...folders] = path.split('/').slice(0, -1);
  let area = top;
  for (const folder of folders) {
    if (!divided.test(area) && !listed.has(`${area}/${folder}`)) break;
    area = `${area}/${folder}`;
  }
  return area;
}

const portable = ['lib', 'model', 'node'];
const withMessages = [...portable, 'proto/gen'];

/**
 * What an area may import from other top-level folders. The longest key that contains the area counts.
 * `node` stands for the modules of Node.js, and `npm` for packages.
 */
const outside: Readonly<Record<string, readonly string[]>> = {
  lib: ['node', 'npm'],
  'proto/codec': ['lib', 'node', 'npm'],
  'proto/gen': ['lib', 'proto/codec'],
  model: ['lib', 'proto/gen'],
  manager: withMessages,
  'manager/model': ['lib', 'proto/gen', 'model'],
  'manager/state/loop': ['lib'],
  'manager/state/raft': ['lib', 'proto', 'node'],
  'manager/state/store': ['lib', 'proto', 'model'],
  machine: [...withMessages, 'npm'],
  agent: [...withMessages, 'machine', 'agent'],
  'services/shared': portable,
  'services/shared/compose': [...portable, 'npm'],
  'services/workflows': [...portable, 'npm'],
  'services/workflows/deploy': portable,
  'services/dashboard': [...portable, 'npm'],
  'services/daemon': [...withMessages, 'proto', 'manager', 'machine', 'agent', 'npm'],
  'services/daemon/api': [
    ...withMessages,
    'machine',
    'manager/state/events',
    'manager/state/places',
    'manager/state/store',
    'npm',
  ],
  'services/daemon/helpers': [
    'lib',
    'machine/containers',
    'machine/logs',
    'machine/network',
    'node',
  ],
  'services/daemon/nats': [
    ...withMessages,
    'machine',
    'agent/logs',
    'agent/worker',
    'manager/state/events',
    'npm',
  ],
  'services/daemon/node': [...withMessages, 'manager', 'machine', 'agent'],
  'services/daemon/options': [...withMessages, 'machine'],
  'services/daemon/takeover': [...withMessages, 'machine', 'npm'],
  'services/daemon/usage-history': [...withMessages, 'machine', 'agent/worker'],
  // It checks Docker's objects with the rules that the managers will apply to them.
  'services/takeover': [
    ...portable,
    'proto',
    'machine',
    'agent/description',
    'manager/control',
    'manager/sources/takeover',
    'manager/state',
    'manager/tasks',
    'npm',
  ],
  'services/cli': [...portable, 'npm'],
  'services/cli/doctor': [...portable, 'machine'],
};

/** Imports that the layers would allow, by the folder that may not have them. */
const barred: Readonly<Record<string, readonly string[]>> = {
  // The command line runs on any system, and starts fast.
  'services/cli': ['services/daemon', 'services/takeover'],
  // Raft knows nothing of what it replicates.
  'manager/state/raft': ['manager/model'],
};

function isWithin(folder: string, area: string): boolean {
  return area === folder || area.startsWith(`${folder}/`);
}

/** The entry with the longest key that contains the area. */
function entryFor(table: typeof outside, area: string): readonly string[] {
  const keys = Object.keys(table).filter((folder) => isWithin(folder, area));
  return table[keys.sort((a, b) => b.length - a.length)[0] ?? ''] ?? [];
}

function isBelow(layers: Layers, area: string, other: string): boolean {
  const row = layers.findIndex((layer) => layer.includes(area));
  return layers.slice(0, Math.max(0, row)).some((layer) => layer.includes(other));
}

/** `other` is another area, or `node` or `npm`. */
export function mayImport(area: string, other: string): boolean {
  if (area === 'test') return true;
  // They are derived from the server's code, and load none of it.
  if (area === 'services/shared/api-types' && other === 'services/daemon/api') return true;
  const isNamed = (table: typeof outside): boolean =>
    entryFor(table, area).some((folder) => isWithin(folder, other));
  if (isNamed(barred)) return false;
  return isNamed(outside) || allLayers.some((layers) => isBelow(layers, area, other));
}
