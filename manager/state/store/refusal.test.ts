import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { Annotations, Service, ServiceSpec } from '#proto/gen/swarm';
import { MemoryStore, type Proposer } from './store.ts';
import { createHeldStore } from './testing/test-store.ts';

/** Histories with refusals that the simulator found: profile store, seeds 2 and later. */

function service(id: string): Service {
  const spec = ServiceSpec.create({ annotations: Annotations.create({ name: id }) });
  return Service.create({ id, spec });
}

/** Starts to create a service. `told` is the answer that the caller has got so far. */
function creating(store: MemoryStore, id: string): { told: string } {
  const call = { told: 'nothing' };
  store
    .update((tx) => tx.create('service', service(id)))
    .then(
      () => {
        call.told = 'created';
      },
      (error: unknown) => {
        call.told = isShoalError(error) ? error.code : 'a bug';
      },
    );
  return call;
}

/** A leading store that confirms its leadership with a quorum before it refuses. */
function askingStore(): { store: MemoryStore; asked: PromiseWithResolvers<void>[] } {
  const asked: PromiseWithResolvers<void>[] = [];
  const proposer: Proposer = {
    propose: () => Promise.resolve(),
    confirm: () => {
      const question = Promise.withResolvers<void>();
      asked.push(question);
      return question.promise;
    },
  };
  const store = new MemoryStore({}, { clock: new FakeClock(), proposer, log: nullLogger });
  store.leadershipChanged(true);
  return { store, asked };
}

describe('store: refusals', () => {
  it('based on an uncommitted change → reported once that change is committed', async () => {
    const { store, proposer } = createHeldStore();
    const first = creating(store, 'a');
    const second = creating(store, 'a');
    await settle();
    assert.deepEqual([first.told, second.told], ['nothing', 'nothing']);
    proposer.commit();
    await settle();
    assert.deepEqual([first.told, second.told], ['created', 'already_exists']);
  });

  it('based on a change that is lost with the leadership → unavailable, no reason', async () => {
    const { store } = createHeldStore();
    const first = creating(store, 'a');
    const second = creating(store, 'a');
    await settle();
    store.leadershipChanged(false);
    await settle();
    assert.deepEqual([first.told, second.told], ['unknown', 'unavailable']);
  });

  it('based on committed state → reported once a quorum has confirmed the leader', async () => {
    const { store, asked } = askingStore();
    const update = store.update((tx) => tx.remove('service', 'gone'));
    let isTold = false;
    const told = assert
      .rejects(update, (error) => isShoalError(error, 'not_found'))
      .then(() => {
        isTold = true;
      });
    await settle();
    assert.deepEqual([isTold, asked.length], [false, 1]);
    asked[0]?.resolve();
    await told;
  });

  it('leadership lost before the quorum answers → unavailable', async () => {
    const { store, asked } = askingStore();
    const update = store.update((tx) => tx.remove('service', 'gone'));
    store.leadershipChanged(false);
    asked[0]?.resolve();
    await assert.rejects(update, (error) => isShoalError(error, 'unavailable'));
  });

  it('waiting for another change → counts against the limit until that is committed', async () => {
    const { store, proposer } = createHeldStore(new FakeClock(), {
      limits: { waitingTransactionsMax: 2 },
    });
    creating(store, 'a');
    creating(store, 'a');
    await settle();
    await assert.rejects(
      store.update(() => undefined),
      (error) => isShoalError(error, 'resource_exhausted'),
    );
    proposer.commit();
    await settle();
    assert.equal(creating(store, 'b').told, 'nothing');
    await settle();
    proposer.commit();
    await settle();
    assert.equal(store.view.service.size, 2);
  });
});
