import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseNftRuleset } from '#machine/network/firewall/parse-nft';
import type { RouteJson } from '#services/shared/api-types/edge';
import { checkPeers } from './checks/connections.ts';
import { checkProblems } from './checks/problems.ts';
import { checkRoutes } from './checks/routes.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import { ufwRules } from './testing/rulesets.ts';
import type { Facts, Finding, Listed, Machine } from './types.ts';

const route = { Host: 'a.test', Path: '' } as RouteJson;

/** `edgeNode` is the id of the node that should serve; this node is `n1`. */
function check(machine: Partial<Machine>, Routes?: RouteJson[], edgeNode = 'n1'): Finding[] {
  return checkRoutes({
    machine: { ...healthyMachine, ...machine },
    info: { ...idleInfo, Swarm: { ...idleInfo.Swarm, NodeID: 'n1' } },
    routes: Routes && { Routes, Nodes: [{ ID: edgeNode, Hostname: '' }] },
    settings: undefined,
    registries: [],
    peers: [],
  });
}

const levelsOf = (findings: readonly Finding[]): string => findings.map((f) => f.Kind).join();

test('doctor: no HAProxy and a taken port → problems only on a node that should serve', () => {
  const takenPorts = [{ port: 80, owner: 'nginx (process 7)' }];
  const edge = { hasHaproxy: false, isRunning: false, takenPorts };
  const findings = check({ edge }, [route]);
  assert.equal(levelsOf(findings), 'problem,problem');
  assert.equal(findings[0]?.Remedy, 'apt-get install haproxy');
  assert.match(findings[1]?.Text ?? '', /^port 80\/tcp is taken by nginx \(process 7\)/);
  assert.equal(levelsOf(check({ edge }, [])), 'advice,advice');
  assert.equal(levelsOf(check({ edge }, [route], 'n2')), '');
});

test('doctor: a worker serves routes behind a firewall → the commands that open both ports', () => {
  const edge = { ...healthyMachine.edge, isRunning: true };
  const findings = check({ edge, firewallTables: parseNftRuleset(ufwRules, 'up0') });
  assert.deepEqual(
    findings.map(({ Kind, Remedy }) => `${Kind} ${Remedy}`),
    ['problem ufw allow 80/tcp', 'problem ufw allow 443/tcp'],
  );
});

test('doctor: HAProxy without filters → says that requests may run twice', () => {
  const [finding] = check({ edge: { ...healthyMachine.edge, lacksFilters: true } }, []);
  assert.match(finding?.Text ?? '', /clients may repeat a request.*install HAProxy 2.6/);
});

test('doctor: HAProxy runs and does not answer → a problem', () => {
  const findings = check({ edge: { ...healthyMachine.edge, isRunning: true, silentPids: [7] } });
  assert.equal(levelsOf(findings), 'problem');
  assert.match(findings[0]?.Text ?? '', /^HAProxy \(process 7\) does not answer/);
});

test('doctor: the leader advises doctor → repeated only for other nodes', () => {
  const listed = ['n1', 'n2'].map(
    (NodeID) => ({ NodeID, Object: { Type: 'node' }, Command: 'shoal doctor' }) as Listed,
  );
  const facts: Partial<Facts> = {
    listed,
    info: { ...idleInfo, Swarm: { ...idleInfo.Swarm, NodeID: 'n1' } },
  };
  assert.deepEqual(
    checkProblems(facts as Facts).map(({ Remedy }) => Remedy),
    ['journalctl -u shoald', 'shoal doctor'],
  );
});

test('doctor: a manager does not reach its own address → doctor is advised only for others', () => {
  const Swarm = {
    ...idleInfo.Swarm,
    NodeID: 'n1',
    RemoteManagers: [{ NodeID: 'n1', Addr: 'a:1' }],
  };
  const peers = ['a:1', 'b:1'].map((address) => ({ address, problem: 'timed out' }));
  const findings = checkPeers({ machine: healthyMachine, info: { ...idleInfo, Swarm }, peers });
  assert.deepEqual(
    findings.map(({ Text }) => Text.includes('doctor')),
    [false, true],
  );
});
