import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ContainerSpec,
  ContainerSpecPullOptions,
  Endpoint,
  EndpointSpec,
  Node,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { matchesSpec } from './revision.ts';

const image = (name: string, auth = ''): TaskSpec =>
  TaskSpec.create({
    container: ContainerSpec.create({
      image: name,
      pullOptions: ContainerSpecPullOptions.create({ registryAuth: auth }),
    }),
  });
const service = (task: TaskSpec, endpoint?: EndpointSpec): Service =>
  Service.create({ specVersion: { index: 9 }, spec: ServiceSpec.create({ task, endpoint }) });
const task = (spec: TaskSpec, version = 5): Task =>
  Task.create({ specVersion: { index: version }, spec });
const node = Node.create({ id: 'n1' });

describe('revision of a task', () => {
  it('same revision → up to date, regardless of other differences', () => {
    assert.ok(matchesSpec(task(image('a'), 9), service(image('b')), undefined));
  });

  it('older revision → up to date if the container would be the same', () => {
    assert.ok(matchesSpec(task(image('a')), service(image('a')), undefined));
    assert.ok(matchesSpec(task(image('a', 'x')), service(image('a', 'y')), undefined));
    assert.ok(!matchesSpec(task(image('a')), service(image('b')), undefined));
  });

  it('another placement → outdated only if it excludes the node', () => {
    const placed = (constraint: string): TaskSpec => ({
      ...image('a'),
      placement: Placement.create({ constraints: [constraint] }),
    });
    assert.ok(matchesSpec(task(image('a')), service(placed('node.id==n1')), node));
    assert.ok(!matchesSpec(task(image('a')), service(placed('node.id!=n1')), node));
    assert.ok(!matchesSpec(task(image('a')), service(placed('node.id==n1')), undefined));
  });

  it('another endpoint → outdated only if the host-mode ports differ', () => {
    const published = (publishMode: PortConfigPublishMode): EndpointSpec =>
      EndpointSpec.create({ ports: [PortConfig.create({ targetPort: 80, publishMode })] });
    const { HOST, INGRESS } = PortConfigPublishMode;
    const old = { ...task(image('a')), endpoint: Endpoint.create({ spec: published(HOST) }) };
    assert.ok(matchesSpec(old, service(image('a'), published(HOST)), node));
    assert.ok(!matchesSpec(old, service(image('a'), published(INGRESS)), node));
    assert.ok(matchesSpec(task(image('a')), service(image('a'), published(INGRESS)), node));
  });
});
