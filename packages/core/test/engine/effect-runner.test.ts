import { expect, test } from 'vitest';
import { EffectRunner, type EffectRunnerContext } from '../../src/engine/effect-runner.ts';
import { GroupCommit } from '../../src/engine/group-commit.ts';
import type { LogStore } from '../../src/ports/log-store.ts';
import { batch } from '../paxos/fixture.ts';

function stage() {
  const writes: (() => void)[] = [];
  const did: string[] = [];
  const log = {
    append: (records, done) => {
      for (const { kind } of records) did.push(`append ${kind}`);
      writes.push(done);
    },
    truncate: (before) => void did.push(`truncate ${before}`),
  } as Partial<LogStore> as LogStore;
  const commit = new GroupCommit(
    log,
    () => {},
    () => {},
  );
  const serving = { serve: () => did.push('serve') };
  const application = { execute: (slot: number) => did.push(`execute ${slot}`) };
  let isStopped = false;
  const parts = {
    application,
    commit,
    log,
    catchUpServer: serving,
    isStopped: () => isStopped,
    layers: new Map([[16, {}]]),
    self: 1,
    deliverLayerMessage: (channel: number) => did.push(`hear ${channel}`),
    metrics: { onDecided() {} },
  };
  const effects = new EffectRunner(parts as unknown as EffectRunnerContext);
  const flush = (): void => {
    commit.flush();
    for (const done of writes.splice(0)) done();
  };
  return { effects, commit, did, flush, stop: () => (isStopped = true) };
}

const decided = { kind: 'decided', slot: 4, value: batch('v4') } as const;
const served = { fromSlot: 1, through: 4, bytesMax: 100, firstSlot: 1, decidedThrough: 4 };

test('slots are cut before anything is appended that knows them to be decided (P11)', () => {
  // After an install the log has a hole there, or votes that nothing proves. Where it begins says
  // itself that everything before is decided.
  const { effects, did, flush } = stage();
  effects.perform({ kind: 'truncate-log', before: 5 });
  effects.perform({
    kind: 'persist',
    records: [{ kind: 'decided-through', slot: 4 }],
    then: [],
  });
  flush();
  expect(did).toEqual(['truncate 5', 'append decided-through']);
});

test('what a layer reveals to itself it hears once that is durable (P2)', () => {
  const { effects, did, flush } = stage();
  effects.perform({ kind: 'persist', records: [decided], then: [] });
  effects.perform({ kind: 'layer-send-durable', channel: 16, to: 1, message: {} });
  expect(did).toEqual([]);
  flush();
  expect(did).toEqual(['append decided', 'hear 16']);
});

test('the log is read for others once what was released is in it (R1)', () => {
  const { effects, did, flush } = stage();
  effects.perform({ kind: 'persist', records: [decided], then: [] });
  effects.perform({ kind: 'serve', to: 2, ...served });
  expect(did).toEqual([]);
  flush();
  expect(did).toEqual(['append decided', 'serve']);
});

test('nothing is begun once the replica has stopped', () => {
  const { effects, did, flush, stop } = stage();
  effects.perform({ kind: 'serve', to: 2, ...served });
  stop();
  flush();
  expect(did).toEqual([]);
});
