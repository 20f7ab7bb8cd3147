/** A webhook on the switch that receives the swarm's alerts as JSON. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import { switchAddress } from '../../edge/edge-lab.ts';
import { waitFor } from '../../support/wait.ts';
import { type AppsLab, deadlineMs } from '../lab.ts';

export interface Alert {
  readonly ID: string;
  readonly Text: string;
  readonly Begun: readonly SwarmProblemJson[];
  readonly Ended: readonly SwarmProblemJson[];
  readonly Lasting: readonly SwarmProblemJson[];
  readonly Test?: boolean;
}

const port = 9094;
const server = `http.createServer(async (request, response) => {
  console.log(JSON.stringify(await require('node:stream/consumers').json(request)));
  response.end();
}).listen(${port})`;

export class Receiver {
  readonly #lab: AppsLab;

  constructor(lab: AppsLab) {
    this.#lab = lab;
  }

  /** Resolves when a test message has arrived. */
  async start(): Promise<void> {
    const lab = this.#lab;
    await lab.spawn('switch', 'receiver', process.execPath, '--eval', server);
    const file = join(lab.directory, 'hook');
    writeFileSync(file, `http://${switchAddress}:${port}/hook\n`);
    await lab.cli('secret create hook', file);
    await lab.cli('swarm update --alert-secret hook --alert-format json');
    await waitFor('a test message', deadlineMs, () => lab.cli('alert test'));
  }

  /** All but the test messages, also those that were repeated. */
  alerts(): Alert[] {
    const lines = readFileSync(this.#lab.logOf('receiver'), 'utf8').split('\n').slice(0, -1);
    return lines.map((line): Alert => JSON.parse(line)).filter(({ Test }) => Test !== true);
  }
}
