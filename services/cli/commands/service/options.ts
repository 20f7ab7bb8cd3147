/** The options of `service create` and `service update`, grouped by topic as their help shows them. */
import { type Command, Option } from 'commander';
import { type Setting, settings, topicOf } from '#proto/model/settings/table';
import { collect } from '../../collect.ts';
import { entryModes } from '../setting-flags.ts';

/** Options that may be repeated. `update` has an `-add` and an `-rm` option for each. */
export const listNames = [
  'env',
  'label',
  'container-label',
  'mount',
  'secret',
  'config',
  'publish',
  'constraint',
  'placement-pref',
  'host',
  'dns',
  'dns-search',
  'dns-option',
  'group',
  'sysctl',
  'ulimit',
  'generic-resource',
  'network',
  settings.devices.listFlag.name,
  settings.route.listFlag.name,
] as const;

export type ListName = (typeof listNames)[number];

interface ListOption {
  readonly name: ListName;
  readonly short?: string;
  /** Docker's word for the value; `list` if absent. */
  readonly value?: string;
  readonly create: string;
  readonly add: string;
  readonly remove: string;
}

interface PlainOption {
  readonly flags: string;
  readonly text: string;
  readonly choices?: readonly string[] | undefined;
  /** What a new service has without the option; `update` leaves the present value. */
  readonly initial?: string | undefined;
  readonly isRepeatable?: boolean;
  /** The only command that has this option; both if absent. */
  readonly only?: 'create' | 'update';
}

interface Group {
  readonly heading: string;
  readonly options: readonly (PlainOption | ListOption)[];
}

/** The options for rows of the table of settings. The help names no default for a switch or a list. */
function optionsOf(...rows: readonly Setting[]): Group['options'] {
  return rows.flatMap((row): Group['options'] => {
    const { flag: flags, help: text, initial, type, listFlag, entryFlags = [] } = row;
    if (listFlag) return [{ ...listFlag, name: listFlag.name as ListName, create: text }];
    if (flags === undefined) {
      return entryFlags.map(({ flag, help }) => ({ flags: flag, text: help, choices: entryModes }));
    }
    if (!flags.includes('<')) return [{ flags, text }];
    if (type.separator !== undefined) return [{ flags, text, isRepeatable: true }];
    return [{ flags, text, choices: type.choices, initial }];
  });
}

const { schedule } = settings;

const general: Group = {
  heading: 'Options:',
  options: [
    { flags: '--name <string>', text: 'Service name', only: 'create' },
    {
      flags: '--mode <string>',
      text: 'Service mode ("replicated", "global", "replicated-job", "global-job")',
      initial: 'replicated',
      only: 'create',
    },
    { flags: '--image <string>', text: 'Service image tag', only: 'update' },
    { flags: '--args <command>', text: 'Service command args', only: 'update' },
    { flags: '--replicas <uint>', text: 'Number of tasks', initial: '1' },
    { flags: '--max-concurrent <uint>', text: 'Number of job tasks to run at the same time' },
    { flags: schedule.flag, text: schedule.help, only: 'create' },
    { flags: schedule.flag, text: `${schedule.help}; "" removes the schedule`, only: 'update' },
    ...optionsOf(...topicOf(schedule).filter((row) => row !== schedule)),
    {
      name: 'label',
      short: '-l',
      create: 'Service labels',
      add: 'Add or update a service label',
      remove: 'Remove a label by its key',
    },
    { flags: '--force', text: 'Replace all tasks even if nothing changed', only: 'update' },
    { flags: '--rollback', text: 'Rollback to previous specification', only: 'update' },
    { flags: '--no-resolve-image', text: "Do not replace the image's tag with its digest" },
    { flags: '-d, --detach', text: 'Do not wait for the service to converge' },
    { flags: '-q, --quiet', text: 'Suppress progress output' },
  ],
};

const container: Group = {
  heading: 'Container options:',
  options: [
    { flags: '--entrypoint <command>', text: 'Overwrite the entrypoint of the image' },
    {
      name: 'env',
      short: '-e',
      create: 'Set environment variables',
      add: 'Add or update an environment variable',
      remove: 'Remove an environment variable',
    },
    {
      flags: '--env-file <list>',
      text: 'Read in a file of environment variables',
      isRepeatable: true,
      only: 'create',
    },
    { flags: '-u, --user <string>', text: 'Username or UID (<name|uid>[:<group|gid>])' },
    {
      name: 'group',
      create: 'Supplementary user groups',
      add: 'Add a supplementary user group',
      remove: 'Remove a supplementary user group',
    },
    { flags: '-w, --workdir <string>', text: 'Working directory inside the container' },
    { flags: '--hostname <string>', text: 'Container hostname' },
    {
      name: 'container-label',
      create: 'Container labels',
      add: 'Add or update a container label',
      remove: 'Remove a container label by its key',
    },
    {
      name: 'mount',
      value: 'mount',
      create: 'Attach a filesystem mount',
      add: 'Add or update a mount',
      remove: 'Remove a mount by its target path',
    },
    {
      name: 'secret',
      value: 'secret',
      create: 'Specify secrets to expose to the service',
      add: 'Add or update a secret on a service',
      remove: 'Remove a secret',
    },
    {
      name: 'config',
      value: 'config',
      create: 'Specify configurations to expose to the service',
      add: 'Add or update a config file on a service',
      remove: 'Remove a configuration file',
    },
    { flags: '--shm-size <bytes>', text: 'Size of /dev/shm (0 = 64m)' },
    { flags: '--read-only', text: 'Mount the root filesystem as read only' },
    { flags: '--init', text: 'Use an init to forward signals and reap processes' },
    { flags: '-t, --tty', text: 'Allocate a pseudo-TTY' },
    { flags: '--stop-signal <string>', text: 'Signal to stop the container' },
    {
      flags: '--stop-grace-period <duration>',
      text: 'Time to wait before force killing a container',
      initial: '10s',
    },
    { flags: '--cap-add <list>', text: 'Add Linux capabilities', isRepeatable: true },
    { flags: '--cap-drop <list>', text: 'Drop Linux capabilities', isRepeatable: true },
    {
      name: 'sysctl',
      create: 'Sysctl options',
      add: 'Add or update a sysctl option',
      remove: 'Remove a sysctl option',
    },
    {
      name: 'ulimit',
      value: 'ulimit',
      create: 'Ulimit options (nofile=1024:2048)',
      add: 'Add or update a ulimit option',
      remove: 'Remove a ulimit option',
    },
    {
      flags: '--log-driver <string>',
      text: 'Logging driver (json-file, local, none, syslog, gelf, fluentd, journald)',
    },
    { flags: '--log-opt <list>', text: 'Logging driver options', isRepeatable: true },
  ],
};

const hostAccess: Group = {
  heading: 'Host access options (see "swarm update --allow"):',
  options: optionsOf(...topicOf(settings.privileged)),
};

const networking: Group = {
  heading: 'Network options:',
  options: [
    {
      name: 'publish',
      short: '-p',
      value: 'port',
      create: 'Publish a port on every node',
      add: 'Add or update a published port',
      remove: 'Remove a published port by its target port',
    },
    {
      name: 'network',
      value: 'network',
      create: 'Network attachments',
      add: 'Add a network',
      remove: 'Remove a network',
    },
    {
      flags: '--endpoint-mode <string>',
      text: 'Endpoint mode',
      choices: ['vip', 'dnsrr'],
      initial: 'vip',
    },
    ...optionsOf(...topicOf(settings.affinity)),
    {
      name: 'host',
      create: 'Custom host-to-IP mappings (host:ip)',
      add: 'Add a custom host-to-IP mapping (host:ip)',
      remove: 'Remove a custom host-to-IP mapping (host:ip)',
    },
    {
      name: 'dns',
      create: 'Set custom DNS servers',
      add: 'Add a custom DNS server',
      remove: 'Remove a custom DNS server',
    },
    {
      name: 'dns-search',
      create: 'Set custom DNS search domains',
      add: 'Add a custom DNS search domain',
      remove: 'Remove a DNS search domain',
    },
    {
      name: 'dns-option',
      create: 'Set DNS options',
      add: 'Add a DNS option',
      remove: 'Remove a DNS option',
    },
  ],
};

const routes: Group = {
  heading: 'Route options (see "route ls"):',
  options: optionsOf(...topicOf(settings.route)),
};

const placement: Group = {
  heading: 'Placement and resource options:',
  options: [
    {
      name: 'constraint',
      create: 'Placement constraints (node.role==worker)',
      add: 'Add a placement constraint',
      remove: 'Remove a constraint',
    },
    {
      name: 'placement-pref',
      value: 'pref',
      create: 'Placement preferences (spread=node.labels.zone)',
      add: 'Add a placement preference',
      remove: 'Remove a placement preference',
    },
    {
      flags: '--replicas-max-per-node <uint>',
      text: 'Maximum number of tasks per node (0 = unlimited)',
    },
    { flags: '--limit-cpu <decimal>', text: 'Limit CPUs' },
    { flags: '--limit-memory <bytes>', text: 'Limit memory' },
    { flags: '--limit-pids <int>', text: 'Limit number of processes (0 = unlimited)' },
    {
      flags: '--memory-swap <bytes>',
      text: 'Swap in addition to --limit-memory (0 = none, -1 = unlimited)',
    },
    {
      flags: '--memory-swappiness <int>',
      text: "Swappiness on nodes with cgroup v1 (0 to 100, -1 = the node's)",
    },
    { flags: '--reserve-cpu <decimal>', text: 'Reserve CPUs' },
    { flags: '--reserve-memory <bytes>', text: 'Reserve memory' },
    {
      name: 'generic-resource',
      create: 'Reserve user defined resources (kind=count)',
      add: 'Add a generic resource',
      remove: 'Remove a generic resource',
    },
    { flags: '--oom-score-adj <int>', text: "Tune host's OOM preferences (-1000 to 1000)" },
  ],
};

const scaling: Group = {
  heading: 'Scaling options:',
  options: [
    ...optionsOf(...topicOf(settings.scaleMax)),
    { flags: '--no-autoscale', text: 'Stop autoscaling and keep the replicas', only: 'update' },
    ...optionsOf(...topicOf(settings.rebalance)),
  ],
};

const restartAndHealth: Group = {
  heading: 'Restart and health check options:',
  options: [
    {
      flags: '--restart-condition <string>',
      text: 'Restart when condition is met',
      choices: ['none', 'on-failure', 'any'],
      initial: 'any',
    },
    {
      flags: '--restart-delay <duration>',
      text: 'Delay between restart attempts',
      initial: '5s',
    },
    {
      flags: '--restart-max-attempts <uint>',
      text: 'Maximum number of restarts before giving up',
    },
    {
      flags: '--restart-window <duration>',
      text: 'Window used to evaluate the restart policy',
    },
    { flags: '--health-cmd <string>', text: 'Command to run to check health' },
    { flags: '--health-interval <duration>', text: 'Time between running the check' },
    { flags: '--health-timeout <duration>', text: 'Maximum time to allow one check to run' },
    {
      flags: '--health-retries <int>',
      text: 'Consecutive failures needed to report unhealthy',
    },
    {
      flags: '--health-start-period <duration>',
      text: 'Start period in which failures do not count',
    },
    {
      flags: '--health-start-interval <duration>',
      text: 'Time between running the check during the start period',
    },
    { flags: '--no-healthcheck', text: 'Disable the health check of the image' },
  ],
};

const { release, imageFollow } = settings;

const releases: Group = {
  heading: 'Release options (see "service promote" and "service abort"):',
  options: [
    { flags: release.flag, text: release.help, only: 'create' },
    { flags: release.flag, text: `${release.help}; "none" turns it off`, only: 'update' },
    ...optionsOf(...topicOf(release).filter((row) => row !== release)),
    { flags: imageFollow.flag, text: imageFollow.help, only: 'create' },
    { flags: imageFollow.flag, text: `${imageFollow.help}; "none" turns it off`, only: 'update' },
  ],
};

function rollout(kind: 'update' | 'rollback', failureActions: readonly string[]): Group {
  return {
    heading: `${kind === 'update' ? 'Update' : 'Rollback'} options:`,
    options: [
      {
        flags: `--${kind}-parallelism <uint>`,
        text: 'Tasks to replace simultaneously (0 = all)',
        initial: '1',
      },
      { flags: `--${kind}-delay <duration>`, text: 'Delay between tasks', initial: '0s' },
      {
        flags: `--${kind}-monitor <duration>`,
        text: 'Time to monitor each new task for failure',
        initial: '5s',
      },
      {
        flags: `--${kind}-max-failure-ratio <float>`,
        text: 'Failure rate to tolerate (0 to 1)',
        initial: '0',
      },
      {
        flags: `--${kind}-failure-action <string>`,
        text: 'Action on failure',
        choices: failureActions,
        initial: 'pause',
      },
      {
        flags: `--${kind}-order <string>`,
        text: 'Order in which a task is replaced; with routes, start-first if possible',
        choices: ['start-first', 'stop-first'],
        initial: 'stop-first',
      },
    ],
  };
}

const groups: readonly Group[] = [
  general,
  container,
  hostAccess,
  networking,
  routes,
  placement,
  scaling,
  restartAndHealth,
  rollout('update', ['pause', 'continue', 'rollback']),
  rollout('rollback', ['pause', 'continue']),
  releases,
];

/** The name of the option that adds values to a list. */
export function listFlagName(name: ListName, isUpdate: boolean): string {
  return isUpdate ? `${name}-add` : name;
}

function listOptions(option: ListOption, isUpdate: boolean): Option[] {
  const { name, short, value = 'list', create, add, remove } = option;
  const flags = `--${listFlagName(name, isUpdate)} <${value}>`;
  if (isUpdate) return [new Option(flags, add), new Option(`--${name}-rm <list>`, remove)];
  return [new Option(short === undefined ? flags : `${short}, ${flags}`, create)];
}

function plainOption(settings: PlainOption, isUpdate: boolean): Option {
  const { flags, text, choices, initial, isRepeatable } = settings;
  const option = new Option(flags, text);
  if (choices !== undefined) option.choices(choices);
  if (isRepeatable === true) option.argParser(collect);
  // Only named in the help: the manager fills in what a spec leaves out.
  if (initial !== undefined && !isUpdate) option.default(undefined, initial);
  return option;
}

export function addServiceOptions(command: Command, isUpdate: boolean): void {
  const absent = isUpdate ? 'create' : 'update';
  for (const { heading, options } of groups) {
    command.optionsGroup(heading);
    for (const option of options) {
      if ('name' in option) {
        const added = listOptions(option, isUpdate);
        for (const list of added) command.addOption(list.argParser(collect));
      } else if (option.only !== absent) {
        command.addOption(plainOption(option, isUpdate));
      }
    }
  }
}
