/** Leaves out the fields that API 1.52 has removed, for clients that ask for that version. */
import type { containerJson } from './container.ts';
import type { imageJson } from './image-details.ts';

type Json = Readonly<Record<string, unknown>>;

function without(json: Json, names: readonly string[]): Json {
  return Object.fromEntries(Object.entries(json).filter(([name]) => !names.includes(name)));
}

function withoutEmpty(json: Json, names: readonly string[]): Json {
  const isEmpty = (value: unknown): boolean => !value || Object.keys(value).length === 0;
  return without(
    json,
    names.filter((name) => isEmpty(json[name])),
  );
}

const keptNetworkSettings = ['SandboxID', 'SandboxKey', 'Ports', 'Networks'];

export function currentContainerJson(container: ReturnType<typeof containerJson>): Json {
  const settings = Object.entries(container.NetworkSettings);
  return {
    ...without(container, ['GraphDriver']),
    Config: withoutEmpty(without(container.Config, ['MacAddress']), ['OnBuild']),
    HostConfig: without(container.HostConfig, ['KernelMemory', 'KernelMemoryTCP']),
    NetworkSettings: Object.fromEntries(
      settings.filter(([name]) => keptNetworkSettings.includes(name)),
    ),
  };
}

const optionalImageFields = ['Parent', 'Comment', 'DockerVersion', 'Author'];

export function currentImageJson(image: ReturnType<typeof imageJson>): Json {
  return {
    ...withoutEmpty(without(image, ['ContainerConfig', 'GraphDriver']), optionalImageFields),
    Config: withoutEmpty(image.Config, Object.keys(image.Config)),
  };
}
