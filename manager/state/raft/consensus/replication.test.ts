import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { bytes, electionTicks, Group, heartbeatTicks } from './testing/group.ts';
import { type Append, EntryType, noBytes, type Position } from './types.ts';

/** An append to member 3, with one entry for each of `terms`. */
function appendOf(from: number, term: number, previous: Position, terms: number[]): Append {
  const entries = terms.map((each, at) => {
    return { type: EntryType.data, term: each, index: previous.index + 1 + at, data: noBytes };
  });
  return { kind: 'append', from, to: 3, term, previous, entries, commit: 1 };
}

function sizesSentTo(group: Group, to: number): number[] {
  return group.sentOf('append', to).map(({ entries }) => entries.length);
}

const start = { index: 1, term: 1 };

describe('consensus replication', () => {
  it('proposals of one turn → one append, and one more that announces the commit', () => {
    const group = Group.led(3);
    group.core(1).propose([bytes('a')]);
    assert.equal(group.propose(1, 'b', 'c'), 4);
    assert.deepEqual(sizesSentTo(group, 2), [3, 0]);
    assert.deepEqual(group.at(2).applied, ['a', 'b', 'c']);
  });

  it('logs conflict over many entries → one mismatch for each term, and equal logs', () => {
    const group = new Group([[1, 3, 3, 3, 5, 5], [1, 2, 2, 2, 2, 4, 4, 4], []]);
    group.campaign(1);
    for (const id of [2, 3]) assert.deepEqual(group.at(id).terms, [1, 3, 3, 3, 5, 5, 6]);
    assert.equal(group.sentOf('mismatch').filter(({ from }) => from === 2).length, 2);
  });

  it('majority stores an entry of an earlier term (figure 8) → not committed, and replaceable', () => {
    const group = new Group([[2], [2], [], [], [3]], { appendBytesMax: 1 });
    group.isDropped = (message) =>
      message.to === 5 ||
      (message.kind === 'append' &&
        message.entries[0]?.term === 3 &&
        group.core(message.to).log.lastIndex > 1);
    group.campaign(1);
    for (const id of [2, 3, 4]) assert.deepEqual(group.at(id).terms, [2]);
    assert.equal(group.core(1).log.commit, 1);
    group.cutOff(1);
    group.campaign(5);
    assert.deepEqual(group.at(2).terms, [3, 4]);
  });

  it('old append arrives late → cuts nothing off, and commits only its own entries', () => {
    const member = new Group([[], [], [2, 2, 2]]).at(3);
    member.core.receive({ ...appendOf(1, 3, start, [2]), commit: 4 });
    assert.deepEqual(member.run(), [
      { kind: 'acknowledgement', from: 3, to: 1, term: 3, index: 2 },
    ]);
    assert.equal(member.core.log.lastIndex, 4);
    assert.equal(member.core.log.commit, 2);
  });

  it('no answers → appends stop at the limit of their number, and go on after a heartbeat', () => {
    const group = Group.led(3, { unansweredAppendsMax: 2 });
    group.isDropped = ({ from }) => from === 3;
    for (const text of 'abcde') group.propose(1, text);
    assert.deepEqual(
      sizesSentTo(group, 3).filter((size) => size > 0),
      [1, 1],
    );
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.at(3).applied, [...'abcde']);
  });

  it('large entries → appends and unanswered bytes keep their limits', () => {
    const group = Group.led(2, { appendBytesMax: 250, unansweredBytesMax: 700 });
    group.cutOff(2);
    group.propose(1, 'x'.repeat(300), ...Array.from({ length: 9 }, () => 'y'.repeat(100)));
    assert.deepEqual(sizesSentTo(group, 2), [1, 2, 2]);
  });

  it('member is unreachable → gets no entries until it answers a heartbeat', () => {
    const group = Group.led(3);
    group.core(1).unreachable(3);
    group.propose(1, 'a');
    assert.deepEqual(sizesSentTo(group, 3), []);
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.at(3).applied, ['a']);
  });

  it('one append of many is lost → one question, and each entry is sent once more', () => {
    const group = Group.led(3, { appendBytesMax: 1 });
    group.isDropped = (message) =>
      message.kind === 'append' &&
      message.to === 3 &&
      message.entries[0]?.index === 4 &&
      group.sentOf('mismatch').length === 0;
    group.propose(1, ...'abcde');
    assert.deepEqual(sizesSentTo(group, 3), [1, 1, 1, 1, 1, 0, 1, 1, 1, 1]);
    assert.deepEqual(group.at(3).applied, [...'abcde']);
  });

  it('new member that has never answered → does not count as keeping up', () => {
    const group = new Group([[1, 1]]);
    group.campaign(1);
    group.change(1, 'make-learner', 2);
    assert.equal(group.core(1).peers[0]?.isKeepingUp, false);
    group.add(2);
    group.at(1).compact();
    group.tick(heartbeatTicks, 1);
    assert.equal(group.core(1).peers[0]?.isKeepingUp, true);
  });

  it('member answers, but stores nothing for a while → caught up only once it has the log', () => {
    const group = Group.led(3);
    const isCaughtUp = () => group.core(1).peers.find(({ id }) => id === 3)?.isCaughtUp;
    group.tick(1, 1);
    group.at(3).isDiskHeld = true;
    group.propose(1, 'a');
    assert.equal(isCaughtUp(), true, 'a recent entry may be under way');
    group.tick(3 * electionTicks, 1);
    assert.equal(isCaughtUp(), false);
    group.propose(1, 'b');
    group.at(3).endWrite();
    group.tick(heartbeatTicks, 1);
    assert.equal(isCaughtUp(), false, 'it has only the old entry');
    group.at(3).isDiskHeld = false;
    group.tick(heartbeatTicks, 1);
    assert.equal(isCaughtUp(), true);
  });

  it('member is always one write behind a busy leader → stays caught up', () => {
    const group = Group.led(3);
    group.at(3).isDiskHeld = true;
    for (let tick = 0; tick < 5 * electionTicks; tick++) {
      if (group.at(3).write !== undefined) group.at(3).endWrite();
      group.propose(1, 'a');
      group.tick(1, 1);
      const peer = group.core(1).peers.find(({ id }) => id === 3);
      assert.ok(peer?.isCaughtUp && peer.match < group.core(1).log.commit);
    }
  });

  it('heartbeat commits beyond the log → the loss is reported, and not answered', () => {
    const member = new Group([[], [], []]).at(3);
    member.core.receive({
      kind: 'heartbeat',
      from: 1,
      to: 3,
      term: 1,
      commit: 5,
      context: noBytes,
    });
    assert.deepEqual(member.run(), []);
    assert.deepEqual(member.effects.at(-1), { kind: 'entries-lost', commit: 5 });
  });
});

describe('consensus writes', () => {
  it('disk of the leader is slow → two followers commit, and it applies after its write', () => {
    const group = Group.led(3);
    group.at(1).isDiskHeld = true;
    group.propose(1, 'a');
    assert.deepEqual(
      [1, 2].map((id) => group.at(id).applied),
      [[], ['a']],
    );
    group.at(1).endWrite();
    group.settle();
    assert.deepEqual(group.at(1).applied, ['a']);
  });

  it('one follower has an entry that the leader has not written → not committed', () => {
    const group = Group.led(3);
    group.cutOff(3);
    group.at(1).isDiskHeld = true;
    group.propose(1, 'a');
    assert.equal(group.core(1).log.commit, 2);
  });

  it('entries are replaced while they are written → the next write has the new ones', () => {
    const member = new Group([[], [], []]).at(3);
    member.isDiskHeld = true;
    member.core.receive(appendOf(1, 2, start, [2, 2, 2]));
    member.run();
    member.core.receive({ ...appendOf(2, 3, { index: 2, term: 2 }, [3]), commit: 3 });
    assert.deepEqual(member.run(), []);
    member.endWrite();
    assert.deepEqual(
      member.run().map(({ to }) => to),
      [1],
    );
    assert.equal(member.core.log.applied, 2);
    member.endWrite();
    assert.deepEqual(
      member.run().map(({ to }) => to),
      [2],
    );
    assert.deepEqual(member.terms, [2, 3]);
  });

  it('append is repeated during its write → both answers wait for that write', () => {
    const member = new Group([[], [], []]).at(3);
    member.isDiskHeld = true;
    for (let count = 0; count < 2; count++) {
      member.core.receive(appendOf(1, 2, start, [2]));
      assert.deepEqual(member.run(), []);
    }
    member.endWrite();
    assert.equal(member.run().length, 2);
    assert.equal(member.write, undefined);
  });

  it('all restart → the last commit is forgotten, and returns with the next leader', () => {
    const group = Group.led(3);
    group.propose(1, 'a');
    group.propose(1, 'b');
    for (const id of [1, 2, 3]) group.at(id).restart();
    group.settle();
    assert.deepEqual(group.at(2).applied, ['a']);
    group.campaign(3);
    assert.deepEqual(group.at(2).applied, ['a', 'b']);
  });
});

describe('consensus snapshots', () => {
  /** Member 3 needs the snapshot at 4. */
  function behind(): Group {
    const group = Group.led(3);
    group.cutOff(3);
    group.propose(1, 'a', 'b');
    group.at(1).compact();
    group.propose(1, 'c');
    group.cutOff();
    return group;
  }

  it('member is behind the log → acknowledges the snapshot when written, then gets entries', () => {
    const group = behind();
    group.at(3).isDiskHeld = true;
    group.tick(3 * heartbeatTicks, 1);
    assert.equal(group.sentOf('snapshot').length, 1);
    assert.equal(group.core(3).canCampaign, false);
    const { match, neededAfter } = group.core(1).peers[1] ?? assert.fail();
    assert.deepEqual({ match, neededAfter }, { match: 2, neededAfter: 4 });
    group.at(3).isDiskHeld = false;
    group.settle();
    assert.deepEqual(group.at(3).applied, ['c']);
  });

  it('transfer fails → repeated after a heartbeat', () => {
    const group = behind();
    group.isDropped = ({ kind }) => kind === 'snapshot';
    group.tick(heartbeatTicks, 1);
    group.core(1).snapshotSent(3);
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.at(3).applied, ['c']);
  });

  it('acknowledgement is lost → an append follows, and no second snapshot', () => {
    const group = behind();
    group.isDropped = ({ kind }) => kind === 'acknowledgement';
    group.tick(heartbeatTicks, 1);
    group.core(1).snapshotSent(3);
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.at(3).applied, ['c']);
    assert.equal(group.sentOf('snapshot').length, 1);
  });

  it('refusal of an earlier append arrives behind the snapshot → no second snapshot', () => {
    const group = behind();
    group.at(3).isDiskHeld = true;
    group.tick(heartbeatTicks, 1);
    group.core(1).snapshotSent(3);
    const hint = { index: 2, term: 2 };
    group.core(1).receive({ kind: 'mismatch', from: 3, to: 1, term: 2, index: 3, hint });
    group.settle();
    assert.equal(group.sentOf('snapshot').length, 1);
  });

  it('member is silent while its entries are compacted → gets the snapshot when it answers', () => {
    const group = Group.led(3, { unansweredAppendsMax: 1 });
    group.cutOff(3);
    for (const text of 'ab') group.propose(1, text);
    group.tick(electionTicks, 1);
    group.at(1).compact();
    group.settle();
    assert.deepEqual(group.sentOf('snapshot'), []);
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.equal(group.core(3).log.applied, 4);
  });

  it('log reaches the snapshot → only commits; a snapshot without the member → ignored', () => {
    const { core } = new Group([[], [], [2, 2, 2]]).at(3);
    const offer = (index: number, voters: readonly number[]): void => {
      const snapshot = { index, term: 2, configuration: { voters, learners: [] }, data: noBytes };
      core.receive({ kind: 'snapshot', from: 1, to: 3, term: 2, snapshot });
    };
    offer(3, [1, 2, 3]);
    offer(9, [1, 2]);
    assert.equal(core.log.commit, 3);
    assert.equal(core.log.lastIndex, 4);
  });

  it('own snapshot is saved after a newer one has arrived → the newer one stays', () => {
    const group = behind();
    const { log, configuration } = group.core(3);
    const own = { ...log.positionAt(log.applied), configuration, data: noBytes };
    group.tick(heartbeatTicks, 1);
    group.core(3).snapshotSaved(own);
    assert.equal(log.snapshot?.index, 4);
  });

  it('snapshot is older than a new member → a new one is asked for, and sent at once', () => {
    const group = Group.led(1);
    group.add(2);
    group.change(1, 'make-learner', 2);
    assert.deepEqual(group.at(1).effects.at(-1), { kind: 'make-snapshot' });
    assert.deepEqual(group.sentOf('snapshot'), []);
    group.at(1).compact();
    group.settle();
    assert.deepEqual(group.core(2).configuration, { voters: [1], learners: [2] });
  });
});

describe('consensus reads', () => {
  it('on the leader, a follower, or the only voter → the commit index', () => {
    const group = Group.led(3);
    group.propose(1, 'a');
    for (const id of [1, 2]) {
      group.read(id);
      assert.deepEqual(group.at(id).reads, [3]);
    }
    const single = Group.led(1);
    single.read(1);
    assert.deepEqual(single.at(1).reads, [2]);
  });

  it('heartbeats are lost → the next regular one confirms the read', () => {
    const group = Group.led(3);
    group.cutOff(1);
    group.read(1);
    assert.deepEqual(group.at(1).reads, []);
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.at(1).reads, [2]);
  });

  it('deposed leader gets late answers to an earlier read → serves nothing', () => {
    const group = Group.led(3);
    group.read(1);
    const answers = group.sentOf('heartbeat-answer');
    group.cutOff(1);
    group.campaign(2);
    group.read(1);
    for (const answer of answers) group.core(1).receive(answer);
    group.settle();
    assert.deepEqual(group.at(1).reads, [2]);
  });

  it('answer names a round that has not begun → confirms no read', () => {
    const group = Group.led(3);
    const context = Uint8Array.of(9);
    group.core(1).receive({ kind: 'heartbeat-answer', from: 2, to: 1, term: 2, context });
    group.cutOff(1);
    group.read(1);
    assert.deepEqual(group.at(1).reads, []);
  });

  it('first entry of the term is not committed → the read waits for it', () => {
    const group = new Group([[1], [1], [1]]);
    group.isDropped = ({ kind }) => kind === 'append';
    group.campaign(1);
    group.read(1);
    assert.deepEqual(group.at(1).reads, []);
    group.cutOff();
    group.tick(heartbeatTicks, 1);
    assert.deepEqual(group.at(1).reads, [3]);
  });
});
