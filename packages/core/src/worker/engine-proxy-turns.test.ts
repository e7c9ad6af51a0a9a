/** Tests EngineProxy on a simulated clock, with the test acting as the engine thread. */
import { HostClock, ProcessClock, SimWorld } from '@rsl/simulator/src/system/world.ts';
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import { DivergedError, type RslError } from '../errors/errors.ts';
import type { EngineStatus } from '../boundary.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import { defaultLimits, defaultSlowThresholds, defaultTimings } from '../limits.ts';
import { noOp } from '../paxos/value.ts';
import { sealBatch } from '../codec/batch.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { serializeError } from './serialized-error.ts';
import { allocateSharedStatus, SharedStatusWriter, type StatusUpdate } from './shared-status.ts';
import { encodeSlotRecord } from './ring-records.ts';
import { EngineProxy } from './engine-proxy.ts';
import { allocateRing, RingWriter } from './ring.ts';
import { type MessageToEngine, type MessageFromEngine, slotRecordKind } from './messages.ts';

class Machine extends DigestMachine {
  onExecute: () => void = () => undefined;

  override execute(...args: Parameters<DigestMachine['execute']>): void {
    this.onExecute();
    super.execute(...args);
  }
}

/** The index of the lock in the shared status memory. */
const lockWord = 5;

function createFixture() {
  const world = new SimWorld();
  const clock = new ProcessClock(world, new HostClock(world));
  const machine = new Machine();
  const events: string[] = [];
  const requests: MessageToEngine['kind'][] = [];
  const failures: RslError[] = [];
  const options = { slow: defaultSlowThresholds, limits: defaultLimits, timings: defaultTimings };
  const { counters, metrics } = createInstrumentation(options, clock, silentLogger);
  const shared = {
    slots: allocateRing(65_536),
    commands: allocateRing(65_536),
    status: allocateSharedStatus(3),
    releasedBytes: new SharedArrayBuffer(4),
  };
  const application = new LocalApplication(
    {
      group: 'tested',
      self: 1,
      runId: 7,
      limits: defaultLimits,
      skip: new Set(),
      clock,
      logger: silentLogger,
      stateMachine: machine,
      metrics,
      emit: (event) => void events.push(event),
    },
    (created) =>
      new EngineProxy({
        self: 1,
        application: created,
        shared,
        limits: defaultLimits,
        timings: defaultTimings,
        clock,
        logger: silentLogger,
        counters,
        send: ({ kind }) => void requests.push(kind),
        onFailure: (error) => void failures.push(error),
      }),
  );
  const { engine } = application;
  const slots = new RingWriter(shared.slots, () => engine.onMessage({ kind: 'wake' }));
  engine.start();
  const decide = (slot: number, value = noOp): boolean =>
    slots.tryWrite(
      slotRecordKind,
      encodeSlotRecord({
        slot,
        live: true,
        isHeld: false,
        peersExecutedThrough: 0,
        skips: [],
        value,
      }),
    );
  const deliverEvents = (
    engineEvents: Extract<MessageFromEngine, { kind: 'events' }>['events'],
  ): void => engine.onMessage({ kind: 'events', events: engineEvents });
  const statusWords = new Int32Array(shared.status);
  const components = { application, shared, statusWords, clock, engine, machine, world };
  return { ...components, decide, events, failures, deliverEvents, requests };
}

const statusWith = (fields: Partial<EngineStatus>): EngineStatus =>
  ({ members: [], peers: [], ...fields }) as EngineStatus;

const batch = sealBatch(0, { configuration: 1, round: 1, proposer: 1 }, []);

test('stops the replica and closes the engine when the state machine throws', async () => {
  // Otherwise the engine would stay leader for an application that cannot respond.
  const { decide, engine, events, failures, machine, requests, world } = createFixture();
  machine.onExecute = () => {
    throw new Error('broken');
  };
  decide(1, batch);
  await world.run(world.nowMs + 50);
  expect(failures).toMatchObject([{ code: 'RSL_STATE_MACHINE_FAILED' }]);
  expect(engine.isStopped).toBe(true);
  expect(requests).toEqual(['state-restored', 'start', 'close']);
  expect(events).toEqual(['stopped']);
});

test('returns a status while the engine thread holds the lock', () => {
  // On a busy machine, that thread may stall for a long time in the middle of a write.
  const { statusWords, engine } = createFixture();
  statusWords[lockWord] = 1;
  expect(() => engine.status()).toThrow('has not started');
  const status = statusWith({ state: 'leader', counters: { quiescences: 3 } });
  engine.onMessage({ kind: 'running', update: { status, resetCount: 0 } as StatusUpdate });
  expect(engine.status()).toMatchObject({ state: 'leader', counters: { quiescences: 3 } });
});

test('refuses calls once its status shows a failure whose message has not arrived', () => {
  const { application, engine, events, shared } = createFixture();
  const error = new DivergedError({
    slot: 7,
    subject: 'outcomes',
    verdict: 'this-replica',
    others: [2],
  });
  const status = statusWith({ state: 'stopped' });
  const update = { status, failure: serializeError(error) } as StatusUpdate;
  new SharedStatusWriter(shared.status).tryWriteStatus(update);
  expect(engine.status().state).toBe('stopped');
  expect(() => application.scheduler.refusals.throwIfClosed()).toThrow(
    expect.objectContaining({ cause: expect.objectContaining({ code: 'RSL_DIVERGED', slot: 7 }) }),
  );
  engine.onMessage({ kind: 'stopped', error: serializeError(error) });
  expect(events).toEqual(['stopped']);
});

test('yields to the event loop between slow slots', async () => {
  const { application, clock, decide, machine, world } = createFixture();
  let turns = 0;
  machine.onExecute = () => clock.pause(10);
  for (let slot = 1; slot <= 5; slot += 1) decide(slot, batch);
  const count = (): void => {
    turns += 1;
    if (application.progress.executedThrough < 5) clock.schedule(1, count);
  };
  clock.schedule(1, count);
  await world.run(world.nowMs + 200);
  expect(application.progress.executedThrough).toBe(5);
  expect(turns).toBeGreaterThan(4);
});

test('forwards leadership events, and no events after the replica has stopped', () => {
  const { engine, events, deliverEvents, requests } = createFixture();
  const ballot = { configuration: 1, round: 1, proposer: 1 };
  deliverEvents([{ kind: 'leading', ballot, initialSlot: 0 }]);
  deliverEvents([{ kind: 'recovered', ballot }]);
  deliverEvents([{ kind: 'leadership-ended' }, { kind: 'following', payload: { leader: 2 } }]);
  engine.stopWith(undefined);
  deliverEvents([{ kind: 'peer', payload: { id: 2, up: true } }]);
  expect(events).toEqual(['leading', 'recovered', 'following', 'stopped']);
  expect(requests.filter((kind) => kind === 'events-ack')).toHaveLength(4);
});
