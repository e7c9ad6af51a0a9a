import { expect, test } from 'vitest';
import type { RslError } from '../errors/errors.ts';
import type { EngineStatus } from '../boundary.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';
import { defaultLimits, defaultSlowThresholds, defaultTimings } from '../limits.ts';
import { noOp } from '../paxos/value.ts';
import { sealBatch } from '../codec/batch.ts';
import { silentLogger } from '../ports/logger.ts';
import { DigestMachine } from '../testing/digest-machine.ts';
import { MachineClock, ProcessClock, SimWorld } from '../simulator/world.ts';
import { allocateSharedStatus, type StatusUpdate } from './shared-status.ts';
import { writeSlot } from './ring-records.ts';
import { RemoteEngine } from './remote-engine.ts';
import { allocateRing, RingWriter } from './ring.ts';
import { type WorkerRequest, type WorkerResponse, slotRecordKind } from './messages.ts';

class Machine extends DigestMachine {
  onExecute: () => void = () => undefined;

  override execute(...given: Parameters<DigestMachine['execute']>): void {
    this.onExecute();
    super.execute(...given);
  }
}

/** Somebody looks at the board, or writes on it. */
const lockWord = 5;

function stage() {
  const world = new SimWorld();
  const clock = new ProcessClock(world, new MachineClock(world));
  const machine = new Machine();
  const events: string[] = [];
  const orders: WorkerRequest['kind'][] = [];
  const failures: RslError[] = [];
  const sizes = { slow: defaultSlowThresholds, limits: defaultLimits, timings: defaultTimings };
  const { counters, metrics } = createInstrumentation(sizes, clock, silentLogger);
  const application: LocalApplication = new LocalApplication({
    self: 1,
    epoch: 7,
    limits: defaultLimits,
    skip: new Set(),
    clock,
    stateMachine: machine,
    metrics,
    emit: (event) => void events.push(event),
    engine: () => engine,
  });
  const shared = {
    slots: allocateRing(65_536),
    commands: allocateRing(65_536),
    status: allocateSharedStatus(3),
    staged: new SharedArrayBuffer(4),
  };
  const slots = new RingWriter(shared.slots, () => engine.onMessage({ kind: 'wake' }));
  const engine: RemoteEngine = new RemoteEngine(
    {
      self: 1,
      application,
      shared,
      limits: defaultLimits,
      timings: defaultTimings,
      clock,
      logger: silentLogger,
      counters,
      send: ({ kind }) => void orders.push(kind),
      onFailure: (error) => void failures.push(error),
    },
    0,
  );
  const decide = (slot: number, value = noOp): boolean =>
    slots.tryWrite(slotRecordKind, writeSlot({ slot, live: true, value }));
  const happened = (report: Extract<WorkerResponse, { kind: 'events' }>['events']): void =>
    engine.onMessage({ kind: 'events', events: report });
  const board = new Int32Array(shared.status);
  const parts = { application, board, clock, engine, machine, world };
  return { ...parts, decide, events, failures, happened, orders };
}

const batch = sealBatch(0, { configuration: 1, round: 1, proposer: 1 }, []);

test('a state machine that fails ends the replica, and its engine with it', async () => {
  // The engine would lead on for an application that answers nobody.
  const { decide, engine, events, failures, machine, orders, world } = stage();
  machine.onExecute = () => {
    throw new Error('broken');
  };
  decide(1, batch);
  await world.run(world.nowMs + 20);
  expect(failures).toMatchObject([{ code: 'RSL_STATE_MACHINE_FAILED' }]);
  expect(engine.hasEnded).toBe(true);
  expect(orders).toEqual(['begin', 'close']);
  expect(events).toEqual(['stopped']);
});

test('an engine that runs has a status, also while it writes a newer one', () => {
  // On a busy machine its thread may stand still in the middle of that for long.
  const { board, engine } = stage();
  board[lockWord] = 1;
  expect(() => engine.status()).toThrow('has not started');
  const status = { state: 'leader', counters: { sleeps: 3 } } as unknown as EngineStatus;
  engine.onMessage({ kind: 'running', update: { status, resetCount: 0 } as StatusUpdate });
  expect(engine.status()).toMatchObject({ state: 'leader', counters: { sleeps: 3 } });
});

test('slots that take long leave others their turn', async () => {
  const { application, clock, decide, machine, world } = stage();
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

test('who leads hears of it, and when it ends; after the end nobody hears of anything', () => {
  const { engine, events, happened, orders } = stage();
  const ballot = { configuration: 1, round: 1, proposer: 1 };
  happened([{ kind: 'leading', ballot }]);
  happened([{ kind: 'recovered', ballot }]);
  happened([{ kind: 'leadership-ended' }, { kind: 'following', payload: { leader: 2 } }]);
  engine.end(undefined);
  happened([{ kind: 'peer', payload: { id: 2, up: true } }]);
  expect(events).toEqual(['leading', 'recovered', 'following', 'stopped']);
  expect(orders.filter((kind) => kind === 'events-ack')).toHaveLength(4);
});
