/** A node with running tasks, as managers call it, without a network. Tests play the programs. */
import type { Duplex } from 'node:stream';
import { type Logger, nullLogger } from '#lib/log';
import { LocalLink } from '#lib/rpc/testing/local-link';
import type { Client } from '#lib/rpc/types';
import type { FakeClock } from '#lib/testing/fake-clock';
import { fileCalls } from '#machine/containers/archive/file-calls';
import { ContainerFiles } from '#machine/containers/container-files';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import type { FakeProcess } from '#machine/runtime/testing/fake-process';
import { requestOf } from '#machine/runtime/testing/runtime-suite';
import { AgentService } from '#proto/gen/shoal';
import { OneOffUsers } from '../../task/executor/one-off-users.ts';
import { portCalls } from '../port-calls.ts';
import { taskCalls } from '../task-calls.ts';

export class TaskNode {
  readonly client: Client<typeof AgentService>;
  /** Break it to lose the connection. */
  readonly link: LocalLink;
  readonly runtime: FakeRuntime;
  /** Plays the processes that managers start. What it throws refuses the start. */
  onProcess: (process: FakeProcess) => void = () => undefined;
  /** The kernel's files, by path. */
  readonly files = new Map<string, string>();
  /** What the node has logged, with its fields as JSON. */
  readonly logged: string[] = [];
  /** The output of ps(1). */
  processList = '';
  readonly oneOffUsers = new OneOffUsers();
  /** Plays the servers in the tasks, by port. */
  readonly ports: Record<number, (connection: Duplex) => void> = {};

  constructor(clock: FakeClock) {
    const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;
    this.link = new LocalLink(peer, clock);
    this.runtime = new FakeRuntime(
      { program: () => ({ process: (process) => this.onProcess(process), ports: this.ports }) },
      { clock },
    );
    this.runtime.addImage('busybox');
    const log: Logger = {
      ...nullLogger,
      info: (message, fields) => void this.logged.push(`${message} ${JSON.stringify(fields)}`),
    };
    const containerIdOf = (taskId: string): string => taskId;
    const files = new ContainerFiles({
      runtime: this.runtime,
      holdVolumes: async () => () => undefined,
    });
    const commands = taskCalls({
      clock,
      log,
      nodeId: 'w1',
      runtime: this.runtime,
      readKernelFile: (path) => this.files.get(path) ?? '',
      runCommand: async () => ({ code: 0, stdout: this.processList, stderr: '' }),
      containerIdOf,
      oneOffUsers: this.oneOffUsers,
      network: { find: () => undefined },
    });
    const ports = portCalls({ clock, log, nodeId: 'w1', runtime: this.runtime, containerIdOf });
    const handlers = { ...commands, ...ports, ...fileCalls({ log, files, containerIdOf }) };
    this.client = this.link.client(AgentService, handlers);
  }

  async addTask(taskId: string): Promise<void> {
    const request = requestOf(taskId, 'busybox', ['sleep'], { netnsPath: '/run/netns/task' });
    await this.runtime.containers.create(request);
    await this.runtime.containers.start(taskId);
  }
}
