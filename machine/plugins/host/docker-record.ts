/** Reads the file in which a Docker Engine keeps an installed plugin: plugins/ID/config.json. */
import { isDeepStrictEqual } from 'node:util';
import { type PluginConfig, parseDocument, readConfig } from '../config.ts';
import type { Fields } from '../fields.ts';
import { pluginName } from '../names.ts';
import type { Override } from '../settings.ts';
import type { DockerPlugin } from '../types.ts';

/**
 * Docker writes a changed mount or device into the config itself, so its default is lost. Each one
 * that can be set therefore counts as set, and survives an upgrade.
 */
function overridesOf(config: PluginConfig, settings: Fields): Override[] {
  const defaults = new Set(config.Env.map(({ Name, Value }) => `${Name}=${Value}`));
  const variables = settings.texts('Env').filter((text) => /^[^=]+=/.test(text));
  const env = variables
    .filter((text) => !defaults.has(text))
    .map((text): Override => {
      const at = text.indexOf('=');
      return { kind: 'env', name: text.slice(0, at), values: [text.slice(at + 1)] };
    });
  const mounts = config.Mounts.flatMap(({ Name, Settable, Source }): Override[] =>
    Settable.includes('source') && Source ? [{ kind: 'mount', name: Name, values: [Source] }] : [],
  );
  const devices = settings.objects('Devices').flatMap((device): Override[] => {
    const [name, path] = [device.text('Name'), device.text('Path')];
    const isSet = device.texts('Settable').includes('path') && path !== '';
    return isSet ? [{ kind: 'device', name, values: [path] }] : [];
  });
  const values = settings.texts('Args');
  const args: Override[] = isDeepStrictEqual(values, config.Args.Value)
    ? []
    : [{ kind: 'args', name: config.Args.Name, values }];
  return [...env, ...mounts, ...devices, ...args];
}

/** Errors: those of `readConfig`. */
export function parseDockerRecord(bytes: Uint8Array, id: string): Omit<DockerPlugin, 'copy'> {
  const plugin = parseDocument(bytes, `Docker's plugin ${id}`).object('plugin');
  const name = pluginName(plugin.text('Name'));
  const config = readConfig(plugin.object('Config'), `plugin ${name}`);
  return {
    ...{ id, name, config },
    reference: plugin.text('PluginReference') || name,
    isEnabled: plugin.flag('Enabled'),
    overrides: overridesOf(config, plugin.object('Settings')),
  };
}
