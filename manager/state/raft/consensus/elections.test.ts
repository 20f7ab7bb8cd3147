import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { electionTicks, Group, heartbeatTicks } from './testing/group.ts';
import type { VoteRequest } from './types.ts';

function requestOf(from: number, term: number): VoteRequest {
  return { kind: 'vote-request', from, to: 3, term, ballot: 'vote', last: { index: 1, term: 1 } };
}

describe('consensus elections', () => {
  it('timeout passes → pre-votes, votes, and an empty first entry everywhere', () => {
    const group = new Group([[], [], []]);
    group.tick(electionTicks - 1, 1);
    assert.deepEqual(group.sent, []);
    group.tick(1, 1);
    assert.deepEqual(
      group.sentOf('vote-request', 2).map(({ ballot }) => ballot),
      ['pre-vote', 'vote'],
    );
    assert.deepEqual(group.roles, ['leader 2', 'follower 2', 'follower 2']);
    assert.equal(group.core(3).log.applied, 2);
    const roles = group.at(1).effects.flatMap((each) => (each.kind === 'role' ? [each.role] : []));
    assert.deepEqual(roles, ['pre-candidate', 'candidate', 'leader']);
  });

  it('leader steps down and campaigns → its followers vote at once', () => {
    const group = Group.led(3);
    group.cutOff(1);
    group.tick(2 * electionTicks, 1);
    group.cutOff();
    group.core(1).campaign();
    group.settle();
    assert.deepEqual(group.roles, ['leader 3', 'follower 3', 'follower 3']);
  });

  it('only voter → leads when its vote is on disk', () => {
    const group = new Group([[]]);
    group.at(1).isDiskHeld = true;
    group.campaign(1);
    assert.deepEqual(group.roles, ['candidate 2']);
    group.at(1).endWrite();
    assert.deepEqual(group.roles, ['leader 2']);
  });

  it('slow disks → neither vote requests nor votes leave before they are written', () => {
    const group = new Group([[], []]);
    group.at(1).isDiskHeld = true;
    group.at(2).isDiskHeld = true;
    group.campaign(1);
    assert.deepEqual(group.roles, ['candidate 2', 'follower 1']);
    group.at(1).endWrite();
    group.settle();
    assert.deepEqual(group.roles, ['candidate 2', 'follower 2']);
    group.at(2).endWrite();
    group.settle();
    assert.equal(group.core(1).role, 'leader');
  });

  it('voter restarts → still refuses a second candidate of the term, and repeats its vote', () => {
    const voter = new Group([[], [], []]).at(3);
    voter.core.receive(requestOf(1, 2));
    voter.run();
    voter.restart();
    voter.core.receive(requestOf(2, 2));
    voter.core.receive(requestOf(1, 2));
    assert.deepEqual(
      voter.run().map(({ kind, to }) => `${kind} ${to}`),
      ['vote-refusal 2', 'vote-grant 1'],
    );
  });

  it('logs differ → the later last term wins, then the longer log', () => {
    const wins = (own: readonly number[], other: readonly number[]): boolean => {
      const group = new Group([own, other]);
      group.campaign(1);
      return group.core(1).role === 'leader';
    };
    assert.equal(wins([2], [1, 1, 1]), true);
    assert.equal(wins([1, 1, 1], [2]), false);
    assert.equal(wins([2], [2, 2]), false);
    assert.equal(wins([2, 2], [2, 2]), true);
  });

  it('two campaign at once and split the votes → the next timeout elects one', () => {
    const group = new Group([[], []]);
    group.core(2).campaign();
    group.campaign(1);
    assert.deepEqual(group.roles, ['follower 2', 'follower 2']);
    group.tick(electionTicks, 2);
    assert.deepEqual(group.roles, ['follower 3', 'leader 3']);
  });

  it('member is cut off for long → raises no term, and returns without an election', () => {
    const group = Group.led(3);
    group.cutOff(3);
    group.tick(5 * electionTicks, 1, 2, 3);
    assert.equal(group.roles[2], 'pre-candidate 2');
    group.cutOff();
    group.tick(heartbeatTicks, 1, 2, 3);
    assert.deepEqual(group.roles, ['leader 2', 'follower 2', 'follower 2']);
  });

  it('one follower loses the leader → ignored, until a majority has lost it', () => {
    const group = Group.led(3);
    group.core(2).campaign();
    group.settle();
    assert.deepEqual(group.roles, ['leader 2', 'pre-candidate 2', 'follower 2']);
    group.campaign(2);
    assert.deepEqual(group.roles, ['follower 3', 'leader 3', 'follower 3']);
  });

  it('leader hears no majority → steps down in its term; a minority may be silent', () => {
    const group = Group.led(3);
    group.cutOff(3);
    group.tick(3 * electionTicks, 1);
    assert.equal(group.roles[0], 'leader 2');
    group.cutOff(1);
    group.tick(electionTicks, 1);
    assert.equal(group.roles[0], 'follower 2');
    assert.equal(group.propose(1, 'a'), 'not-leader');
  });

  it('stale leader returns → its heartbeat deposes it, and its entry is replaced', () => {
    const group = Group.led(3);
    group.cutOff(1);
    group.propose(1, 'lost');
    group.campaign(2);
    group.propose(2, 'kept');
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.equal(group.roles[0], 'follower 3');
    group.tick(heartbeatTicks, 2);
    assert.deepEqual(group.at(1).applied, ['kept']);
  });

  it('deadline → the next heartbeat; for a single member the next check of the quorum', () => {
    assert.equal(Group.led(1).core(1).ticksToDeadline, electionTicks);
    const group = Group.led(2);
    group.tick(1, 1, 2);
    assert.equal(group.core(1).ticksToDeadline, heartbeatTicks - 1);
    assert.equal(group.core(2).ticksToDeadline, heartbeatTicks + 1);
    group.core(2).forgetLeader();
    assert.equal(group.core(2).ticksToDeadline, 1);
  });
});

describe('consensus transfers', () => {
  it('successor lags → proposals are refused, it catches up, and leads without a pre-vote', () => {
    const group = Group.led(3);
    group.cutOff(3);
    group.propose(1, 'a');
    group.cutOff();
    assert.equal(group.core(1).transferTo(3), true);
    assert.equal(group.propose(1, 'b'), 'transferring');
    assert.deepEqual(group.sentOf('campaign-now'), []);
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.roles, ['follower 3', 'follower 3', 'leader 3']);
    assert.deepEqual(
      group.sentOf('vote-request', 2).map(({ ballot }) => ballot),
      ['transfer'],
    );
    assert.deepEqual(group.at(3).applied, ['a']);
  });

  it('order to campaign is lost → repeated with the next heartbeat', () => {
    const group = Group.led(3);
    group.cutOff(2);
    group.core(1).transferTo(2);
    group.settle();
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.equal(group.core(2).role, 'leader');
  });

  it('successor is away → given up after an election timeout', () => {
    const group = Group.led(3);
    group.cutOff(3);
    group.core(1).transferTo(3);
    group.tick(electionTicks - 1, 1);
    assert.equal(group.core(1).successor, 3);
    group.tick(1, 1);
    assert.equal(group.propose(1, 'a'), 3);
  });

  it('to itself, a learner or a stranger, or by a follower → refused', () => {
    const group = Group.led(3);
    group.change(1, 'make-learner', 3);
    for (const to of [1, 3, 9]) assert.equal(group.core(1).transferTo(to), false);
    assert.equal(group.core(2).transferTo(1), false);
  });
});
