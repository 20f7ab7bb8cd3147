import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import type {
  ContainerSpecJson,
  PortJson,
  ServiceSpecJson,
} from '#services/shared/api-types/specs';
import {
  refuseFileWithoutFallback,
  stackFileAdvice,
} from '#services/workflows/deploy/routes/fallback-file';
import { settingsFilesOf } from '#services/workflows/deploy/routes/traefik';
import { portsBehind, type Step, stepsFor, trustingEdge } from './plan.ts';

const edge = ['169.254.0.0/16', '10.240.0.0/12'];
const Args = ['--entrypoints.Web.address', ':8000', '--entryPoints.tls.address=0.0.0.0:443/tcp'];
const Env = ['TRAEFIK_ENTRYPOINTS_A_ADDRESS=:8000', 'TRAEFIK_ENTRYPOINTS_B_ADDRESS=:443'];

function proxy(
  container: Partial<ContainerSpecJson>,
  port: Partial<PortJson> = {},
): ServiceSpecJson {
  const common = { Protocol: 'tcp', PublishMode: 'ingress', ...port } as const;
  const Ports: PortJson[] = [
    { ...common, PublishedPort: 80, TargetPort: 8000 },
    { ...common, PublishedPort: 443, TargetPort: 443 },
    { ...common, PublishedPort: 443, TargetPort: 443, Protocol: 'udp' },
  ];
  const ContainerSpec = { Image: 'traefik', ...container };
  return { Name: 'proxy', TaskTemplate: { ContainerSpec }, EndpointSpec: { Ports } };
}

function trusting(spec: ServiceSpecJson): ContainerSpecJson | undefined {
  return trustingEdge(spec.TaskTemplate.ContainerSpec, portsBehind(spec), edge);
}

function plan(spec: ServiceSpecJson): Step[] {
  return stepsFor(spec, must(trusting(spec), 'it is a Traefik'));
}

test('route fallback: arguments, variables, both or neither → the setting goes where Traefik reads it', () => {
  const both = must(trusting(proxy({ Args, Env })), 'it has arguments');
  assert.deepEqual(
    [both.Args?.slice(Args.length), both.Env],
    [['web', 'tls'].map((name) => `--entryPoints.${name}.proxyProtocol.trustedIPs=${edge}`), Env],
  );
  assert.equal(trusting(proxy(both))?.Args, both.Args);
  assert.equal(
    trusting(proxy({ Env, Args: ['traefik'] }))?.Env?.at(-1),
    `TRAEFIK_ENTRYPOINTS_B_PROXYPROTOCOL_TRUSTEDIPS=${edge}`,
  );
  assert.equal(trusting(proxy({ Env, Args: ['--api'] })), undefined);
  assert.equal(trusting(proxy({ Command: ['sh', '-c', `traefik ${Args.join(' ')}`] })), undefined);
  const files = settingsFilesOf({ Image: '', Dir: '/srv', Args: ['--configFile=my.yml'] });
  assert.deepEqual(files.slice(0, 2), ['/srv/my.yml', '/etc/traefik/traefik.toml']);
});

test('route fallback: either mode of ports → one restart; other ports stay', () => {
  const restarts = (steps: Step[]): boolean[] => steps.map((step) => step.replacesTasks);
  const steps = plan(proxy({ Args }));
  assert.deepEqual(restarts(steps), [true, false]);
  assert.deepEqual(
    steps.map(({ spec }) => [spec.EndpointSpec?.Ports?.length, spec.Labels]),
    [
      [3, undefined],
      [1, { 'shoal.route.fallback': '8000,443' }],
    ],
  );
  assert.deepEqual(restarts(plan(must(steps[0], 'checked').spec)), [false]);
  assert.deepEqual(restarts(plan(proxy({ Args }, { PublishMode: 'host' }))), [true]);
});

test('route fallback: it would lose certificates, open a port or break a balancer → refused', () => {
  const acme = [...Args, '--certificatesresolvers.le.acme.storage=/data/acme.json'];
  const mounted = (Target: string): ServiceSpecJson =>
    proxy({ Args: acme, Mounts: [{ Type: 'volume', Source: 'acme', Target }] });
  assert.throws(() => plan(mounted('/dat')), /would lose its certificates/);
  for (const target of ['/data/', '/data/acme.json']) assert.equal(plan(mounted(target)).length, 2);
  assert.throws(() => plan(proxy({ Args }, { HostIP: '127.0.0.1' })), /only on 127.0.0.1/);
  assert.throws(() => plan(proxy({ Args }, { Protocol: 'udp' })), /not publish TCP port 80/);
  const balanced = [...Args, '--entrypoints.tls.proxyprotocol.trustedips=192.0.2.1'];
  assert.throws(() => plan(proxy({ Args: balanced })), /from 192.0.2.1/);
});

test('stack deploy: the file of a fallback lacks a part → refused with the lines to add', () => {
  const old = proxy({ Args });
  const { spec } = must(plan(old).at(-1), 'there are steps');
  const halves = [
    { ...spec, TaskTemplate: old.TaskTemplate },
    { ...spec, Labels: {} },
    { ...old, ...spec, EndpointSpec: { ...old.EndpointSpec } },
  ];
  for (const next of [old, ...halves]) {
    const hasAdvice = ({ message }: Error): boolean => message.includes(stackFileAdvice(spec));
    assert.throws(() => refuseFileWithoutFallback(spec, next), hasAdvice);
  }
  refuseFileWithoutFallback(spec, spec);
  refuseFileWithoutFallback(spec, { ...old, Labels: { 'shoal.route.fallback': 'false' } });
});
