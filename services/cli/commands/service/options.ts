/** The options of `service create` and `service update`, grouped by topic as their help shows them. */
import { type Command, Option } from 'commander';
import { type Setting, settings, topicOf } from '#model/settings/table';
import { collect } from '../../collect.ts';
import { entryModes } from '../setting-flags.ts';

/** Options that may be repeated. `update` has an `-add` and an `-rm` option for each. */
export const listNames = [
  'env',
  'label',
  'container-label',
  'mount',
  'secret',
  settings.secretEnv.listFlag.name,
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
  /** The same as `create` if absent. */
  readonly add?: string;
  readonly remove: string;
}

interface PlainOption {
  readonly flags: string;
  readonly text: string;
  readonly choices?: readonly string[] | undefined;
  /** Rewrites other spellings of the choices. */
  readonly plain?: Setting['type']['plain'];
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
    return [{ flags, text, choices: type.choices, plain: type.plain, initial }];
  });
}

const { schedule } = settings;

const general: Group = {
  heading: 'Options:',
  options: [
    { flags: '--name <string>', text: 'Name of the service', only: 'create' },
    {
      flags: '--mode <string>',
      text: '"replicated", "global" (a task on each node), "replicated-job" or "global-job"',
      initial: 'replicated',
      only: 'create',
    },
    { flags: '--image <string>', text: 'Image that the tasks run', only: 'update' },
    {
      flags: '--args <command>',
      text: "Arguments for the entrypoint, in place of the image's CMD",
      only: 'update',
    },
    { flags: '--replicas <uint>', text: 'How many tasks to run', initial: '1' },
    { flags: '--max-concurrent <uint>', text: 'How many tasks of a job may run at once' },
    { flags: schedule.flag, text: schedule.help, only: 'create' },
    { flags: schedule.flag, text: `${schedule.help}; "" removes the schedule`, only: 'update' },
    ...optionsOf(...topicOf(schedule).filter((row) => row !== schedule)),
    {
      name: 'label',
      short: '-l',
      create: 'Set a label on the service (KEY=VALUE)',
      remove: "Remove the service's label with this key",
    },
    { flags: '--force', text: 'Replace all tasks even if nothing changed', only: 'update' },
    { flags: '--rollback', text: 'Undo the last update, like "service rollback"', only: 'update' },
    { flags: '--no-resolve-image', text: "Do not replace the image's tag with its digest" },
    { flags: '--with-registry-auth', text: 'Send your login for the registry to the nodes' },
    { flags: '-d, --detach', text: 'Do not wait for the service to converge' },
    { flags: '-q, --quiet', text: 'Do not show progress' },
    { flags: '-y, --yes', text: 'Go on even if that risks data or opens access' },
  ],
};

const container: Group = {
  heading: 'Container options:',
  options: [
    { flags: '--entrypoint <command>', text: "Program to run in place of the image's ENTRYPOINT" },
    {
      name: 'env',
      short: '-e',
      create: 'Set a variable in the environment (NAME=VALUE)',
      remove: 'Remove the variable with this name',
    },
    {
      flags: '--env-file <list>',
      text: 'Set the variables in this file, one NAME=VALUE on each line',
      isRepeatable: true,
      only: 'create',
    },
    { flags: '-u, --user <string>', text: 'Run as this user (USER[:GROUP], names or numbers)' },
    {
      name: 'group',
      create: 'Make the user a member of this group too',
      remove: 'Take the user out of this added group',
    },
    { flags: '-w, --workdir <string>', text: 'Directory in which the command starts' },
    { flags: '--hostname <string>', text: 'Hostname that the container sees' },
    {
      name: 'container-label',
      create: 'Set a label on each container (KEY=VALUE)',
      remove: "Remove the containers' label with this key",
    },
    {
      name: 'mount',
      value: 'mount',
      create: 'Mount a volume, a path of the node or a tmpfs (type=volume,src=data,dst=/data)',
      add: 'Add a mount, or replace the one with the same target',
      remove: 'Remove the mount at this path in the container',
    },
    {
      name: 'secret',
      value: 'secret',
      create: 'Give the tasks a secret as a file, by default in /run/secrets',
      add: 'Add a secret, or replace the one with the same target',
      remove: 'Take the secret with this name from the tasks',
    },
    ...optionsOf(settings.secretEnv),
    {
      name: 'config',
      value: 'config',
      create: 'Give the tasks a config as a file, by default in /',
      add: 'Add a config, or replace the one with the same target',
      remove: 'Take the config with this name from the tasks',
    },
    { flags: '--shm-size <bytes>', text: 'Shared memory in /dev/shm (0 = 64m)' },
    {
      flags: '--read-only',
      text: "Forbid writes to the container's own files; mounts are not affected",
    },
    {
      flags: '--init',
      text: 'Run the command under a small init, which passes on signals and collects zombies',
    },
    { flags: '-t, --tty', text: 'Give the command a terminal' },
    { flags: '--stop-signal <string>', text: 'Signal that asks a task to stop' },
    {
      flags: '--stop-grace-period <duration>',
      text: 'How long a task may take to stop before it is killed',
      initial: '10s',
    },
    { flags: '--cap-add <list>', text: 'Grant a capability (NET_ADMIN)', isRepeatable: true },
    { flags: '--cap-drop <list>', text: 'Withhold a capability, or ALL', isRepeatable: true },
    {
      name: 'sysctl',
      create: 'Set a kernel parameter (NAME=VALUE)',
      remove: 'Stop setting this kernel parameter',
    },
    {
      name: 'ulimit',
      value: 'ulimit',
      create: 'Set a ulimit (nofile=1024:2048)',
      remove: 'Stop setting the ulimit with this name',
    },
    ...optionsOf(settings.runtime, settings.userns),
    {
      flags: '--log-driver <string>',
      text: 'Logging driver (json-file, local, none, syslog, gelf, fluentd, journald)',
    },
    {
      flags: '--log-opt <list>',
      text: 'Set an option of the logging driver (KEY=VALUE)',
      isRepeatable: true,
    },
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
      create: 'Publish a port on every node (8080:80)',
      remove: 'Stop publishing a port of the container (80, or 8080:80)',
    },
    {
      name: 'network',
      value: 'network',
      create: 'Connect the tasks to this network',
      remove: 'Disconnect the tasks from this network',
    },
    {
      flags: '--endpoint-mode <string>',
      text: "Whether the service's name resolves to one virtual IP or to its tasks",
      choices: ['vip', 'dnsrr'],
      initial: 'vip',
    },
    ...optionsOf(...topicOf(settings.affinity)),
    {
      name: 'host',
      create: 'Add a line to /etc/hosts (NAME:IP)',
      remove: 'Remove added lines from /etc/hosts (NAME[:IP])',
    },
    {
      name: 'dns',
      create: 'Ask this DNS server for outside names',
      remove: 'Stop asking this DNS server',
    },
    {
      name: 'dns-search',
      create: 'Look up short names in this domain',
      remove: 'Stop looking up short names in this domain',
    },
    {
      name: 'dns-option',
      create: 'Add an option to resolv.conf (ndots:2)',
      remove: 'Remove this option from resolv.conf',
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
      create: 'Use only nodes that meet this constraint (node.role==worker)',
      remove: 'Lift this constraint',
    },
    {
      name: 'placement-pref',
      value: 'pref',
      create: 'Spread tasks over the values of a label (spread=node.labels.zone)',
      remove: 'Stop spreading by this label (spread=node.labels.zone)',
    },
    {
      flags: '--replicas-max-per-node <uint>',
      text: 'Most replicas on one node (0 = no limit)',
    },
    { flags: '--limit-cpu <decimal>', text: 'Most CPUs that a task may use (0.5)' },
    { flags: '--limit-memory <bytes>', text: 'Most memory that a task may use (512m)' },
    { flags: '--limit-pids <int>', text: 'Most processes that a task may have (0 = no limit)' },
    {
      flags: '--memory-swap <bytes>',
      text: 'Swap in addition to --limit-memory (0 = none, -1 = no limit)',
    },
    {
      flags: '--memory-swappiness <int>',
      text: "Swappiness on nodes with cgroup v1 (0 to 100, -1 = the node's)",
    },
    { flags: '--reserve-cpu <decimal>', text: 'CPUs to set aside for each task on its node' },
    { flags: '--reserve-memory <bytes>', text: 'Memory to set aside for each task on its node' },
    {
      name: 'generic-resource',
      create: 'Generic resources to set aside for each task (KIND=COUNT)',
      remove: 'Stop setting aside resources of this kind',
    },
    {
      flags: '--oom-score-adj <int>',
      text: 'How readily a task is killed when memory runs out, from -1000 (never) to 1000',
    },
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
      text: 'When an ended task is replaced',
      choices: ['none', 'on-failure', 'any'],
      initial: 'any',
    },
    {
      flags: '--restart-delay <duration>',
      text: 'How long to wait before an ended task is replaced',
      initial: '5s',
    },
    {
      flags: '--restart-max-attempts <uint>',
      text: 'How often a replica may be restarted (0 = no limit)',
    },
    {
      flags: '--restart-window <duration>',
      text: 'Count only the restarts within this time for --restart-max-attempts',
    },
    {
      flags: '--health-cmd <string>',
      text: 'Shell command that succeeds while the task is healthy',
    },
    ...optionsOf(settings.healthHttp),
    {
      flags: '--health-interval <duration>',
      text: 'How long to wait from one health check to the next',
    },
    {
      flags: '--health-timeout <duration>',
      text: 'How long a health check may take before it counts as failed',
    },
    {
      flags: '--health-retries <int>',
      text: 'How many checks in a row must fail to make a task unhealthy',
    },
    {
      flags: '--health-start-period <duration>',
      text: 'How long a new task may fail its checks without harm',
    },
    {
      flags: '--health-start-interval <duration>',
      text: 'Replaces --health-interval within --health-start-period',
    },
    { flags: '--no-healthcheck', text: 'Run no health check, even if the image has one' },
    ...optionsOf(...topicOf(settings.primaryHttp)),
    ...optionsOf(...topicOf(settings.readyHttp), settings.readyTimeout, settings.holdRoutes),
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
        text: 'How many tasks to replace at once (0 = all)',
        initial: '1',
      },
      {
        flags: `--${kind}-delay <duration>`,
        text: 'How long to wait before the next tasks are replaced',
        initial: '0s',
      },
      {
        flags: `--${kind}-monitor <duration>`,
        text: 'How long to watch each new task for a failure',
        initial: '5s',
      },
      {
        flags: `--${kind}-max-failure-ratio <float>`,
        text: 'Share of the new tasks that may fail (0 to 1)',
        initial: '0',
      },
      {
        flags: `--${kind}-failure-action <string>`,
        text:
          kind === 'update'
            ? 'What to do when too many new tasks fail; by default pause, or roll back if no task is left'
            : 'What to do when too many new tasks fail',
        choices: failureActions,
        ...(kind === 'rollback' && { initial: 'pause' }),
      },
      {
        flags: `--${kind}-order <string>`,
        text:
          kind === 'update'
            ? 'Order in which a task is replaced; with or behind routes, start-first if possible'
            : 'Order in which a task is replaced; that of updates by default',
        choices: ['start-first', 'stop-first'],
        ...(kind === 'update' && { initial: 'stop-first' }),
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
  const { name, short, value = 'list', create, add = create, remove } = option;
  const flags = `--${listFlagName(name, isUpdate)} <${value}>`;
  if (isUpdate) return [new Option(flags, add), new Option(`--${name}-rm <list>`, remove)];
  return [new Option(short === undefined ? flags : `${short}, ${flags}`, create)];
}

function plainOption(settings: PlainOption, isUpdate: boolean): Option {
  const { flags, text, choices, plain, initial, isRepeatable } = settings;
  const option = new Option(flags, text);
  if (choices !== undefined) option.choices(choices);
  const check = option.parseArg;
  if (check && plain) {
    // An empty default is no choice, but takes the setting back.
    option.argParser((value, previous) =>
      value === initial ? value : check(plain(value), previous),
    );
  }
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
