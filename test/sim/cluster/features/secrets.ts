/**
 * Secrets and configs: users create, replace, read and remove them, and give them to services.
 * `SecretWatch` has the invariants.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  Annotations,
  type Config,
  ConfigReference,
  ConfigSpec,
  CreateConfigRequest,
  CreateSecretRequest,
  Driver,
  FileTarget,
  GetSecretRequest,
  ListSecretsRequest,
  RemoveConfigRequest,
  RemoveSecretRequest,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Secret,
  SecretReference,
  SecretSpec,
  TaskState,
  UpdateSecretRequest,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { Control, SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { nodeChangesSince } from '../support/members.ts';
import { type DataKind, SecretWatch, template } from '../support/secret-watch.ts';
import {
  deploy,
  nameOf,
  remove,
  removeAll,
  runningContainers,
  serviceNameOf,
  servicesNamed,
  specOf,
} from '../support/services.ts';

const prefix = 'vault';
/** The containers of the job end by themselves, also while no daemon runs. */
const job = 'vault-job';
const services = ['vault1', 'vault2', job];
const names = { secret: ['vault-key1', 'vault-key2'], config: ['vault-conf'] };
const kinds = ['secret', 'config'] as const;
/** After a reboot, an agent waits 20 s for a manager before it starts its containers alone. */
const aloneMs = 24_000;
/** Faults that do not keep a node from starting its containers alone. */
const harmless = new Set(['blip', 'clock', 'one-way cut', 'partition', 'reset', 'slow link']);

function dataNameOf({ spec }: Secret | Config): string {
  return spec?.annotations?.name ?? '';
}

class Users {
  readonly #cluster: SimCluster;
  readonly #watch: SecretWatch;

  constructor(cluster: SimCluster, watch: SecretWatch) {
    this.#cluster = cluster;
    this.#watch = watch;
  }

  /** Replaced versions included. */
  stored(kind: DataKind): (Secret | Config)[] {
    return this.#cluster.view[kind].all().filter((each) => dataNameOf(each).startsWith(prefix));
  }

  /** Creates an object, or gives it a new value and keeps the old one as a version. */
  async store(random: Random, kind: DataKind): Promise<void> {
    const name = pick(random, names[kind]);
    const value = this.#watch.newValue(kind);
    const isTemplate = kind === 'config' && random.integer(2) === 0;
    const spec = {
      annotations: Annotations.create({ name }),
      data: Buffer.from(isTemplate ? value + template : value),
      templating: isTemplate ? Driver.create({ name: 'golang' }) : undefined,
    };
    const replace = random.integer(5) > 0;
    await this.#ask(random, `${replace ? 'update' : 'create'} ${name} with ${value}`, (control) =>
      kind === 'secret'
        ? control.createSecret(
            CreateSecretRequest.create({ spec: SecretSpec.create(spec), replace }),
          )
        : control.createConfig(
            CreateConfigRequest.create({ spec: ConfigSpec.create(spec), replace }),
          ),
    );
  }

  /** Deploys a service with any version of a secret, and perhaps with a config. */
  async use(random: Random): Promise<void> {
    for (const kind of kinds) if (this.stored(kind).length === 0) await this.store(random, kind);
    const [secret, config] = kinds.map((kind) => {
      const all = this.stored(kind);
      return all[random.integer(all.length + (kind === 'config' ? 1 : 0) || 1)];
    });
    if (secret === undefined) return;
    const fileOf = (name: string): FileTarget =>
      FileTarget.create({ name, uid: '0', gid: '0', mode: pick(random, [0o400, 0o444]) });
    const secrets = [
      SecretReference.create({
        secretId: secret.id,
        secretName: dataNameOf(secret),
        file: fileOf('key'),
      }),
    ];
    const configs = (config === undefined ? [] : [config]).map((each) =>
      ConfigReference.create({
        configId: each.id,
        configName: dataNameOf(each),
        file: fileOf('conf'),
      }),
    );
    const condition = RestartPolicyRestartCondition.ANY;
    const name = pick(random, services);
    const replicatedJob = ReplicatedJob.create({ maxConcurrent: 2, totalCompletions: 4 });
    const spec = specOf(name, {
      ...(name === job
        ? { image: 'vault-job:1', service: { replicatedJob } }
        : { image: 'vault:1' }),
      replicas: 1 + random.integer(2),
      container: { secrets, configs },
      task: { restart: RestartPolicy.create({ condition, delay: durationOfMs(1_000) }) },
    });
    const used = [secret, config].flatMap((each) => (each ? [dataNameOf(each)] : []));
    await deploy(this.#cluster, random, spec, `with ${used.join(' and ')}`);
  }

  /** Makes the requests whose answers contain a secret's object. */
  async inspect(random: Random): Promise<void> {
    const [secret] = this.stored('secret');
    if (secret === undefined) return;
    const { id: secretId, meta } = secret;
    const labels = { ...secret.spec?.annotations?.labels, seen: `${random.integer(9)}` };
    const annotations = Annotations.create({ name: dataNameOf(secret), labels });
    const change = {
      secretId,
      secretVersion: meta?.version,
      spec: SecretSpec.create({ annotations }),
    };
    await this.#ask(random, `list, inspect and label ${dataNameOf(secret)}`, async (control) => [
      await control.listSecrets(ListSecretsRequest.create()),
      await control.getSecret(GetSecretRequest.create({ secretId })),
      await control.updateSecret(UpdateSecretRequest.create(change)),
    ]);
  }

  async remove(random: Random, kind: DataKind, object: Secret | Config): Promise<void> {
    const message = await this.#ask(random, `remove ${dataNameOf(object)}`, (control) =>
      kind === 'secret'
        ? control.removeSecret(RemoveSecretRequest.create({ secretId: object.id }))
        : control.removeConfig(RemoveConfigRequest.create({ configId: object.id })),
    );
    if (message?.includes('is in use')) this.#cluster.count('removals of secrets in use refused');
  }

  /** Returns the message if the request fails. */
  async #ask(
    random: Random,
    what: string,
    request: (control: Control) => Promise<unknown>,
  ): Promise<string | undefined> {
    const { value, error } = await this.#cluster.control(random, what, request);
    this.#watch.refuseIn('an answer', error ?? value);
    return error?.message;
  }
}

/** All managers are away while a node reboots. Its containers with secrets must start again. */
async function rebootAlone(cluster: SimCluster, random: Random): Promise<void> {
  const own = () =>
    runningContainers(cluster).filter((each) => serviceNameOf(each.container).startsWith(prefix));
  const managers = cluster.hosts.filter(({ daemon }) => daemon?.manager !== undefined);
  const sinceMs = cluster.nowMs;
  const candidates = own();
  if (candidates.length === 0 || managers.length === 0) return;
  const { host, container, taskId } = pick(random, candidates);
  const keyOf = (): string | undefined => host.daemon?.swarm?.node?.material.keyPem;
  const key = keyOf();
  // A node saves a task and its secrets while the container starts, which needs a moment.
  await cluster.sleep(2_000);
  const task = cluster.view.task.get(taskId);
  const isWanted =
    task?.desiredState === TaskState.RUNNING && own().some((each) => each.taskId === taskId);
  if (
    !isWanted ||
    cluster.isCalm ||
    managers.some((each) => each === host && managers.length === 1)
  )
    return;
  const away = managers.filter((each) => each !== host);
  const over = cluster.fault('kill', away, aloneMs, { isFixed: true });
  for (const each of away) each.kill();
  const cut = cluster.fault('power cut', [host], 200, { isFixed: true });
  host.powerCut();
  await cut;
  host.start();
  let isAlone = true;
  // Other faults may end and start a manager, also one that was down already.
  const stop = cluster.on('effect', (at) => {
    const isOtherManager = at !== host && at.daemon?.manager !== undefined;
    if (isOtherManager || cluster.leader === host) isAlone = false;
  });
  await over;
  stop();
  const faults = cluster.faultsSince(sinceMs, host).filter(({ kind }) => !harmless.has(kind));
  const isDisturbed = faults.length > 1 || nodeChangesSince(cluster, sinceMs).length > 0;
  // Secrets are encrypted again a moment after a new key is saved: `docs/internals/security.md`.
  const wasRenewed = (keyOf() ?? key) !== key;
  if (own().some((each) => each.taskId === taskId))
    cluster.count('secrets served without a manager');
  else if (isAlone && !isDisturbed && !wasRenewed) {
    const facts = `${container.name} does not run on ${host.name}`;
    cluster.fail('a container starts again after a reboot without a manager', facts);
  }
  for (const each of away) each.start();
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish('vault');
  cluster.publish('vault-job', () => ({ exitAfterMs: 5_000 }));
  const watch = new SecretWatch(cluster);
  const users = new Users(cluster, watch);
  const rotate = async (random: Random): Promise<void> => {
    await users.store(random, pick(random, kinds));
    await users.use(random);
  };
  const reboot = async (random: Random): Promise<void> => {
    if (servicesNamed(cluster, prefix).length === 0) {
      await users.use(random);
      await cluster.sleep(2_000);
    }
    await rebootAlone(cluster, random);
  };
  const removeData = async (random: Random): Promise<void> => {
    const kind = pick(random, kinds);
    const all = users.stored(kind);
    if (all.length > 0) await users.remove(random, kind, pick(random, all));
  };
  return {
    setUp: (random) => users.use(random),
    operations: {
      'rotate a secret': { everyMs: 12_000, run: rotate },
      'inspect secrets': { everyMs: 15_000, run: (random) => users.inspect(random) },
      'remove a secret': { everyMs: 8_000, run: removeData },
      'remove a service with secrets': {
        everyMs: 30_000,
        run: (random) => remove(cluster, random, pick(random, services)),
      },
    },
    faults: {
      'reboot without managers': { everyMs: 15_000, run: reboot },
    },
    unsettled: () => {
      for (const service of servicesNamed(cluster, prefix)) {
        const running = runningContainers(cluster, nameOf(service)).length;
        const wanted = service.spec?.replicated?.replicas ?? 0;
        if (running !== wanted) return `${nameOf(service)} runs ${running} of ${wanted} containers`;
      }
      return watch.misplaced();
    },
    tearDown: async () => {
      await removeAll(cluster, prefix);
      for (const kind of kinds) {
        for (const each of users.stored(kind)) await users.remove(cluster.world.random, kind, each);
      }
    },
    leftover: () => {
      const [object] = kinds.flatMap((kind) => users.stored(kind));
      return object === undefined ? watch.misplaced() : `${dataNameOf(object)} exists`;
    },
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  mustBeSeen: [
    'containers started with secrets',
    'removals of secrets in use refused',
    'secrets and configs sent to nodes',
    'secrets served without a manager',
  ],
  start,
};
