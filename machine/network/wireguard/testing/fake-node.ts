/** A node for tests: the model of the kernel, and a WireGuard interface as `wg` shows it. */
import type { RunCommand } from '#lib/process/command';
import { describeOperation } from '../../kernel/describe.ts';
import type { Operation } from '../../kernel/operations.ts';
import { ModelKernel } from '../../kernel/testing/model-kernel.ts';
import { wireguardTable } from '../numbers.ts';

interface Device {
  publicKey: string;
  port: string;
  /** By public key: the allowed addresses and the endpoint. */
  peers: Map<string, { allowed: string; endpoint: string }>;
}

export class FakeNode {
  readonly link: string;
  /** Keywords of the changes, in order. */
  readonly changes: string[] = [];
  /** Command lines of all programs. */
  readonly arguments: string[] = [];
  readonly kernel = new ModelKernel();
  readonly own = this.kernel.namespace(undefined);
  device: Device | undefined;
  /** The error of `wg`, if it is to fail. */
  complaint: string | undefined;
  readonly #publicKey: string;

  constructor(link: string, publicKey: string) {
    this.link = link;
    this.#publicKey = publicKey;
    this.kernel.onApplied = (operation) => this.#onApplied(operation);
  }

  get hasRules(): boolean {
    return this.own.table({ family: 'inet', name: wireguardTable }) !== undefined;
  }

  readonly run: RunCommand = async (program, args, input) => {
    this.arguments.push([program, ...args].join(' '));
    const stdout = args[0] === 'syncconf' ? this.#configure(input) : this.#dump();
    if (stdout === undefined) return { code: 1, stdout: '', stderr: this.complaint ?? 'no such' };
    return { code: 0, stdout, stderr: '' };
  };

  /** Removes the interface with its addresses and routes. */
  loseLink(): void {
    this.device = undefined;
    this.own.apply({ kind: 'delete-link', name: this.link });
  }

  makeLink(): void {
    this.device = { publicKey: '(none)', port: '0', peers: new Map() };
    if (!this.own.state.links.has(this.link)) this.own.addLink({ name: this.link });
  }

  #onApplied(operation: Operation): void {
    if (operation.kind === 'add-link') this.makeLink();
    if (operation.kind === 'delete-link') this.loseLink();
    if (operation.kind.endsWith('-tables')) this.changes.push(this.hasRules ? 'rules' : 'no rules');
    else this.changes.push(describeOperation(operation).split(' ').slice(0, 2).join(' '));
  }

  #configure(text: string): string | undefined {
    if (this.device === undefined || this.complaint !== undefined) return undefined;
    this.changes.push('configuration');
    const [own = '', ...peers] = text.split('[Peer]');
    const value = (section: string, name: string): string =>
      new RegExp(`^${name} = (.*)$`, 'm').exec(section)?.[1] ?? '';
    this.device = {
      publicKey: value(own, 'PrivateKey') === '' ? '(none)' : this.#publicKey,
      port: value(own, 'ListenPort'),
      peers: new Map(
        peers.map((section) => [
          value(section, 'PublicKey'),
          {
            allowed: value(section, 'AllowedIPs').replaceAll(' ', ''),
            endpoint: value(section, 'Endpoint'),
          },
        ]),
      ),
    };
    return '';
  }

  #dump(): string | undefined {
    if (this.device === undefined) return undefined;
    const { publicKey, port, peers } = this.device;
    const lines = [...peers].map(([key, { allowed, endpoint }]) =>
      [key, '(none)', endpoint, allowed, '0', '0', '0', 'off'].join('\t'),
    );
    return [['secret', publicKey, port, 'off'].join('\t'), ...lines, ''].join('\n');
  }
}
