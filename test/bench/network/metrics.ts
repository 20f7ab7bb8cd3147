/** The metrics of the suite and their goals. */
import { type Goal, ratioAtMost, valueAtMost } from '../../measure/goal.ts';
import type { Metric } from '../../measure/report.ts';
import { sameRoundMetric } from '../../measure/same-round.ts';

const tunnelCpuRatioMax = 1.2;
const addressCpuRatioMax = 1;
const portGoal = ratioAtMost(1.4);
const nameGoal = ratioAtMost(1);
const changeGoal = valueAtMost(3);

function withGoal(metric: Metric, goal: Goal): readonly Metric[] {
  return [{ ...metric, goal }, sameRoundMetric(metric.id, goal)];
}

function bulk(id: string, what: string): readonly Metric[] {
  const goal = ratioAtMost(tunnelCpuRatioMax);
  return [
    { id, what, unit: 'Gbit/s' },
    ...withGoal({ id: `${id}Cpu`, what: '  CPU per Gbit', unit: 'ms' }, goal),
    { id: `${id}Kernel`, what: "  the kernel's part of it", unit: 'ms' },
  ];
}

function connections(id: string, what: string, goal?: Goal): readonly Metric[] {
  const cpu = { id: `${id}Cpu`, what: '  CPU per connection', unit: 'µs' };
  const kernel = { id: `${id}Kernel`, what: "  the kernel's part of it", unit: 'µs' };
  return [
    { id, what, unit: '/s' },
    ...(goal === undefined ? [cpu, kernel] : [...withGoal(cpu, goal), ...withGoal(kernel, goal)]),
  ];
}

function questions(id: string, what: string, goal?: Goal): readonly Metric[] {
  const cpu = { id: `${id}Cpu`, what: '  CPU of the resolver per question', unit: 'µs' };
  return [
    { id, what, unit: '/s' },
    { id: `${id}P50`, what: '  p50', unit: 'ms' },
    { id: `${id}P99`, what: '  p99', unit: 'ms' },
    ...(goal === undefined ? [cpu] : withGoal(cpu, goal)),
  ];
}

function change(id: string, what: string, goal?: Goal): readonly Metric[] {
  return [
    { id: `${id}Cpu`, what: `  ${what}`, unit: 'ms', ...(goal && { goal }) },
    { id: `${id}Kernel`, what: "    the kernel's part of it", unit: 'ms' },
  ];
}

export const metrics: readonly Metric[] = [
  ...bulk('bulk', 'bytes, tunnel | node to node'),
  ...bulk('wire', 'bytes like on a wire, tunnel | node to node'),
  { id: 'tripP50', what: 'round trip, tunnel | node to node, p50', unit: 'ms' },
  { id: 'tripP99', what: '  p99', unit: 'ms' },
  ...connections('vip', 'connections, virtual | own address', ratioAtMost(addressCpuRatioMax)),
  ...connections('vipFar', '  with the backend on the other node', ratioAtMost(addressCpuRatioMax)),
  ...connections('mesh', 'connections, published port | process of the node', portGoal),
  ...connections('meshFar', '  with the backend on the other node'),
  { id: 'applied', what: 'table row → in the kernels of both nodes', unit: 'ms' },
  { id: 'reachable', what: '  → reached from both nodes', unit: 'ms' },
  { id: 'reachableMax', what: '  the slowest of a round', unit: 'ms' },
  { id: 'changeCpu', what: 'an endpoint changes, CPU per node: among 1,000 services', unit: 'ms' },
  ...change('change10', 'among 10 tasks'),
  ...change('change5000', 'among 5,000 tasks of 500 services', changeGoal),
  ...change('changeServices', 'among 5,000 services of one task', changeGoal),
  ...change('changeReplicas', 'among 1,000 replicas of its own service'),
  ...questions('names', 'names by 127.0.0.11'),
  ...questions('socket', 'names at the socket | dnsmasq', nameGoal),
];
