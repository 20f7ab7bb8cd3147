/** Sends the agent's real probes from the namespace of a fake node. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import type { OpenProbe } from '#machine/network/mesh/prober';
import { netnsDirectory } from './fake-hosts.ts';

const source = new URL('../../../machine/network/mesh/probe-socket.ts', import.meta.url);
const program = `${transformSync(readFileSync(source, 'utf8'), { loader: 'ts' }).code}
  const sockets = [];
  process.on('disconnect', () => process.exit());
  process.on('message', ({ id, order, value, source }) => {
    if (order === 'open') sockets[id] = openProbe(value, () => process.send(id), source);
    else sockets[id][order](value);
  });`;

function start(netns: string): ChildProcess {
  const node = [process.execPath, '--input-type=module', '-e', program];
  return spawn('nsenter', [`--net=${netnsDirectory}/${netns}`, ...node], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
}

/** One process holds all sockets: on a busy machine, its start takes longer than a probe waits. */
export function probeFrom(netns: string): OpenProbe {
  const listeners: ((() => void) | undefined)[] = [];
  let child: ChildProcess | undefined;
  return (address, onAnswer, source) => {
    child ??= start(netns).on('message', (id) => listeners[Number(id)]?.());
    child.unref();
    child.channel?.unref();
    const id = listeners.push(onAnswer) - 1;
    child.send({ id, order: 'open', value: address, source });
    return {
      ask: (packetBytes) => child?.send({ id, order: 'ask', value: packetBytes }),
      close: () => {
        // An answer may still be on its way, and a closed socket must not report it.
        listeners[id] = undefined;
        child?.send({ id, order: 'close' });
      },
    };
  };
}
