/** Tests reads, proposals and shutdown in `LocalApplication`. */
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import { fakeEngine } from '../../test/fake-engine.ts';
import { sealBatch } from '../codec/batch.ts';
import { defaultLimits, defaultSlowThresholds, defaultTimings } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { LocalApplication } from './local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';

const clock: Clock = { nowMs: () => 0, wallMs: () => 0, everyMs: () => () => {}, defer() {} };
const sink = { result() {}, error() {} };

const batch = sealBatch(0, { configuration: 1, round: 1, proposer: 1 }, []);

class FailingMachine extends DigestMachine {
  fails = false;

  override execute(...args: Parameters<DigestMachine['execute']>): void {
    if (this.fails) throw new Error('broken');
    super.execute(...args);
  }
}

function setUp(machine = new FailingMachine()) {
  const settings = { slow: defaultSlowThresholds, limits: defaultLimits, timings: defaultTimings };
  const application = new LocalApplication(
    {
      group: 'tested',
      self: 1,
      runId: 1,
      limits: defaultLimits,
      skip: new Set<number>(),
      clock,
      logger: silentLogger,
      stateMachine: machine,
      metrics: createInstrumentation(settings, clock, silentLogger).metrics,
      emit: () => undefined,
    },
    fakeEngine,
  );
  return { application, engine: application.engine, machine };
}

test('resolves a read at a slot once that slot has executed (Q3)', async () => {
  const { application } = setUp();
  const resolved: number[] = [];
  const read = Promise.resolve(application.scheduler.barrier({ atLeast: 2 }, 1e9, {})).then(
    (slot) => resolved.push(slot),
  );
  application.execute(1, batch);
  application.execute(2, batch);
  await Promise.race([read, new Promise((resolve) => setImmediate(resolve))]);
  expect(resolved).toEqual([2]);
});

test('does not resolve a read at a slot whose execution fails (Q3)', async () => {
  // If it resolved early, the caller would read a state that does not include the slot.
  const { application, machine } = setUp();
  const read = application.scheduler.barrier({ atLeast: 1 }, 1e9, {});
  machine.fails = true;
  expect(() => application.execute(1, batch)).toThrowError('broken');
  application.close(undefined);
  await expect(read).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('wakes the engine on a proposal, and rejects proposals on low disk space (S5)', () => {
  const { application, engine } = setUp();
  application.scheduler.propose([Uint8Array.of(1)], sink, 1e9);
  expect(engine.wakes).toBe(1);
  engine.isBlockedByFullLog = true;
  expect(() => application.scheduler.propose([Uint8Array.of(2)], sink, 1e9)).toThrowError(
    expect.objectContaining({ code: 'RSL_STORAGE_FULL' }) as Error,
  );
  expect(application.commands.pending).toMatchObject({ count: 1, bytes: 1 });
});

test('rejects pending and new calls with RSL_CLOSED after a close', async () => {
  const { application } = setUp();
  const pending = application.scheduler.barrier('linearizable', 1e9, {});
  application.close(undefined);
  await expect(pending).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  expect(() => application.scheduler.propose([], sink, 1e9)).toThrowError(
    expect.objectContaining({ code: 'RSL_CLOSED' }) as Error,
  );
});

test('fails sent and unsent commands with different outcomes on close', () => {
  const { application } = setUp();
  const codes: string[] = [];
  const commands = [Uint8Array.of(1), Uint8Array.of(2)];
  application.scheduler.propose(
    commands,
    { ...sink, error: (_, { code }) => codes.push(code) },
    1e9,
  );
  application.commands.takeSubBatch({ configuration: 1, round: 1, proposer: 1 }, 1, 1_000);
  application.close(undefined);
  expect(codes).toEqual(['RSL_OUTCOME_UNKNOWN', 'RSL_CLOSED']);
});

test('delays reads until a snapshot has loaded completely', async () => {
  const source = setUp().application;
  for (let slot = 1; slot <= 3; slot += 1) source.execute(slot, batch);
  const pieces: Uint8Array[] = [];
  for await (const piece of source.state.save()) pieces.push(piece);
  const { application } = setUp();
  application.execute(1, batch);
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  async function* pausedImage(): AsyncGenerator<Uint8Array> {
    yield* pieces.slice(0, 1);
    await resumed;
    yield* pieces.slice(1);
  }
  const loading = application.state.load(3, pausedImage());
  const resolved: string[] = [];
  const reads = [0, 1, 3].map(async (slot) => {
    resolved.push(`${slot} at ${await application.scheduler.barrier({ atLeast: slot }, 1e9, {})}`);
  });
  // The engine can hold a read that was ready before the load, and release it during the load.
  reads.push(
    Promise.resolve(application.scheduler.barrier('linearizable', 1e9, {})).then(
      (slot) => void resolved.push(`latest at ${slot}`),
    ),
  );
  application.onReadReady(application.takeReadRequest() as number);
  await new Promise((resolve) => setImmediate(resolve));
  expect(resolved).toEqual([]);
  resume();
  await loading;
  application.onSnapshotInstalled(3);
  await Promise.all(reads);
  expect(resolved).toEqual(['latest at 3', '0 at 3', '1 at 3', '3 at 3']);
});

test('saves equal bytes for a comparison, whether or not the machine is persistent', async () => {
  const persistent = Object.assign(new FailingMachine(), { open: async () => 0 });
  const images = [new FailingMachine(), persistent].map(async (machine) => {
    const { application } = setUp(machine);
    application.execute(1, batch);
    const pieces: Uint8Array[] = [];
    for await (const piece of application.state.save('comparison')) pieces.push(piece);
    return Buffer.concat(pieces);
  });
  expect(await images[0]).toEqual(await images[1]);
});
