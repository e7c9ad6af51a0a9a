/** Tests sequence numbering, acknowledgement, keep-alives and closing in `LocalSession`. */
import { expect, test } from 'vitest';
import type { ResultListener, SessionRelay } from '../../api/api.ts';
import { OverloadedError, RslError } from '../../errors/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import { silentLogger } from '../../system/silent-logger.ts';
import { sessionLimits } from '../../sessions/session-limits.ts';
import { ProposalApi, type ProposalSink } from '../../proposals/proposal-api.ts';
import { LocalSession } from './local-session.ts';
import type { SessionRef } from '../../proposals/proposal-ring.ts';

const { sessionWindowMax } = sessionLimits;
const ttlMs = 6_000;
const bytes = (n: number): Uint8Array => Uint8Array.of(n);
const errorWithCode = (name: string): Error => expect.objectContaining({ code: name }) as Error;

/** One call to the proposal sink. */
interface SinkCall {
  readonly count: number;
  readonly firstSequence: number;
  readonly sink: ResultListener;
}

/** A session on top of a fake replica. */
class Fixture {
  readonly sent: SinkCall[] = [];
  readonly controls: string[] = [];
  ref: SessionRef | undefined;
  /** If set, the sink throws this instead of accepting commands. */
  refusal: RslError | undefined;
  /** The outcomes of the next control commands: an error, or undefined for success. */
  readonly controlOutcomes: (RslError | undefined)[] = [];
  nowMs = 0;
  tick: (() => void) | undefined;
  periodMs = 0;
  readonly session: LocalSession<number, number>;

  constructor() {
    const target = {
      propose: (
        commands: readonly Uint8Array[],
        sink: ResultListener,
        _: number,
        {
          session: ref,
          firstSessionSequence,
        }: { session: SessionRef; firstSessionSequence: number },
      ): number => {
        if (this.refusal !== undefined) throw this.refusal;
        this.ref = ref;
        this.sent.push({ count: commands.length, firstSequence: firstSessionSequence, sink });
        return this.sent.length;
      },
      cancel: () => undefined,
    } as ProposalSink;
    const clock: Clock = {
      nowMs: () => this.nowMs,
      wallMs: () => this.nowMs,
      everyMs: (periodMs, tick) => {
        this.periodMs = periodMs;
        this.tick = tick;
        return () => {
          this.tick = undefined;
        };
      },
      defer: (run) => run(),
    };
    const codec = {
      encodeCommand: (n: number) => {
        if (n < 0) throw new RangeError('no such command');
        return bytes(n);
      },
      decodeResult: ([n = 0]: Uint8Array) => n,
    };
    const api = new ProposalApi<number, number>({
      target,
      codec,
      clock,
      logger: silentLogger,
      source: { group: 'tested', replica: 1 },
    });
    const recordControl = async (control: string): Promise<void> => {
      this.controls.push(control);
      const error = this.controlOutcomes.shift();
      if (error !== undefined) throw error;
    };
    const relay = {
      keepAlive: (id, acknowledged) => recordControl(`keep-alive ${id} ${acknowledged}`),
      close: (id) => recordControl(`close ${id}`),
    } as Partial<SessionRelay> as SessionRelay;
    this.session = new LocalSession('4.2', ttlMs, api, relay, clock);
  }

  advance(ms: number): void {
    for (let remainingMs = ms; remainingMs > 0; remainingMs -= this.periodMs) {
      this.nowMs += Math.min(remainingMs, this.periodMs);
      this.tick?.();
    }
  }

  /** Delivers a result for call `i`. */
  async resolve(i: number, index = 0): Promise<void> {
    this.sent[i]?.sink.result(index, bytes(i));
    await nextTurn();
  }

  get acknowledged(): number | undefined {
    return this.ref?.acknowledged;
  }
}

const nextTurn = (): Promise<unknown> => new Promise((resolve) => setImmediate(resolve));

test('numbers commands consecutively from 1 across propose and proposeMany', async () => {
  const { sent, session, ref } = await withPendingCommands();
  expect(sent.map(({ firstSequence, count }) => [firstSequence, count])).toEqual([
    [1, 1],
    [2, 3],
    [5, 1],
  ]);
  expect(ref).toMatchObject({ slot: 4, offset: 2 });
  expect(session.id).toBe('4.2');
});

async function withPendingCommands(): Promise<Fixture> {
  const fixture = new Fixture();
  void fixture.session.propose(1);
  fixture.session.proposeMany([1, 2, 3].map(bytes), { result: () => {}, error: () => {} });
  void fixture.session.propose(1);
  await nextTurn();
  return fixture;
}

test('acknowledges only the contiguous prefix of finished commands', async () => {
  const fixture = await withPendingCommands();
  expect(fixture.acknowledged).toBe(0);
  await fixture.resolve(1, 0);
  await fixture.resolve(2);
  expect(fixture.acknowledged, 'the first is missing').toBe(0);
  await fixture.resolve(0);
  expect(fixture.acknowledged).toBe(2);
  await fixture.resolve(1, 2);
  expect(fixture.acknowledged).toBe(2);
  await fixture.resolve(1, 1);
  expect(fixture.acknowledged).toBe(5);
});

test('acknowledges a command that failed', async () => {
  const fixture = new Fixture();
  const first = fixture.session.propose(1);
  await nextTurn();
  fixture.sent[0]?.sink.error(0, new RslError('RSL_OUTCOME_UNKNOWN', 'timed out'));
  await expect(first).rejects.toThrowError(errorWithCode('RSL_OUTCOME_UNKNOWN'));
  expect(fixture.acknowledged).toBe(1);
  expect(fixture.session.ended.aborted).toBe(false);
});

test('a command that is never sent leaves no gap in the acknowledged sequences', async () => {
  const fixture = new Fixture();
  await expect(fixture.session.propose(-1)).rejects.toThrowError(RangeError);
  await expect(fixture.session.propose(1, { timeoutMs: 0 })).rejects.toThrowError(
    errorWithCode('RSL_INVALID_OPTION'),
  );
  fixture.refusal = new OverloadedError('pendingCommandsMax', 'full');
  await expect(fixture.session.propose(1)).rejects.toThrowError(errorWithCode('RSL_OVERLOADED'));
  const noListener = { result: () => {}, error: () => {} };
  expect(() => fixture.session.proposeMany([1, 2].map(bytes), noListener)).toThrowError(
    errorWithCode('RSL_OVERLOADED'),
  );
  fixture.refusal = undefined;
  const next = fixture.session.propose(9);
  await nextTurn();
  const [{ firstSequence } = { firstSequence: 0 }] = fixture.sent;
  expect(fixture.acknowledged).toBe(firstSequence - 1);
  await fixture.resolve(0);
  expect(await next).toBe(0);
  expect(fixture.acknowledged).toBe(firstSequence);
});

test('allows at most sessionWindowMax commands, counted from the oldest pending one', async () => {
  const fixture = new Fixture();
  const noListener = { result: () => {}, error: () => {} };
  fixture.session.proposeMany(new Array<Uint8Array>(sessionWindowMax).fill(bytes(0)), noListener);
  expect(() => fixture.session.proposeMany([bytes(0)], noListener)).toThrowError(
    errorWithCode('RSL_OVERLOADED'),
  );
  await expect(fixture.session.propose(1)).rejects.toThrowError(errorWithCode('RSL_OVERLOADED'));
  // Finishing the second command does not advance the window while the first is pending.
  await fixture.resolve(0, 1);
  await expect(fixture.session.propose(1)).rejects.toThrowError(errorWithCode('RSL_OVERLOADED'));
  await fixture.resolve(0, 0);
  expect(() => fixture.session.proposeMany([1, 2, 3].map(bytes), noListener)).toThrowError(
    errorWithCode('RSL_OVERLOADED'),
  );
  fixture.session.proposeMany([1, 2].map(bytes), noListener);
  expect(fixture.sent.at(-1)).toMatchObject({ firstSequence: sessionWindowMax + 1, count: 2 });
});

test('sends keep-alives with the acknowledged sequence while idle', async () => {
  const fixture = new Fixture();
  const first = fixture.session.propose(1);
  await nextTurn();
  await fixture.resolve(0);
  await first;
  fixture.advance(ttlMs / 3 - 1);
  expect(fixture.controls).toEqual([]);
  fixture.advance(ttlMs);
  expect(fixture.controls.length).toBeGreaterThanOrEqual(2);
  expect(new Set(fixture.controls)).toEqual(new Set(['keep-alive 4.2 1']));
});

test('sends keep-alives at most half a TTL apart', async () => {
  const fixture = new Fixture();
  const keepAliveTimes: number[] = [0];
  for (let i = 0; i < 60; i += 1) {
    const before = fixture.controls.length;
    fixture.advance(fixture.periodMs);
    if (fixture.controls.length > before) keepAliveTimes.push(fixture.nowMs);
  }
  const gaps = keepAliveTimes.slice(1).map((ms, i) => ms - (keepAliveTimes[i] as number));
  expect(gaps.length).toBeGreaterThan(5);
  expect(Math.max(...gaps)).toBeLessThanOrEqual(ttlMs / 2);
});

test('sends no keep-alive while commands are being proposed', async () => {
  const fixture = new Fixture();
  for (let i = 0; i < 30; i += 1) {
    fixture.advance(fixture.periodMs);
    const done = fixture.session.propose(1);
    await nextTurn();
    await fixture.resolve(i);
    await done;
  }
  expect(fixture.controls).toEqual([]);
});

test('stays open and retries if a keep-alive fails for a reason other than expiry', async () => {
  const fixture = new Fixture();
  fixture.controlOutcomes.push(
    new RslError('RSL_OUTCOME_UNKNOWN', 'no leader'),
    new RslError('RSL_OUTCOME_UNKNOWN', 'no leader'),
  );
  fixture.advance(3 * ttlMs);
  await nextTurn();
  expect(fixture.controls.length).toBeGreaterThan(2);
  expect(fixture.session.ended.aborted).toBe(false);
});

test('ends when a keep-alive reports that the session has expired', async () => {
  const fixture = new Fixture();
  fixture.controlOutcomes.push(new RslError('RSL_SESSION_EXPIRED', 'ended'));
  fixture.advance(ttlMs);
  await nextTurn();
  expect(fixture.session.ended.aborted).toBe(true);
  expect(fixture.session.ended.reason).toMatchObject({ code: 'RSL_SESSION_EXPIRED' });
  expect(fixture.tick).toBeUndefined();
  await expect(fixture.session.propose(1)).rejects.toThrowError(
    errorWithCode('RSL_SESSION_EXPIRED'),
  );
  expect(fixture.sent, 'nothing was sent').toEqual([]);
});

test.each(['propose', 'proposeMany'] as const)(
  'ends when a command reports that the session has expired: %s',
  async (method) => {
    const fixture = new Fixture();
    const received: string[] = [];
    const error = (_: number, { code: errorCode }: RslError): void => void received.push(errorCode);
    if (method === 'proposeMany')
      fixture.session.proposeMany([bytes(1)], { result: () => {}, error });
    else fixture.session.propose(1).catch((e: RslError) => error(0, e));
    await nextTurn();
    fixture.sent[0]?.sink.error(0, new RslError('RSL_SESSION_EXPIRED', 'ended'));
    await nextTurn();
    expect(received).toEqual(['RSL_SESSION_EXPIRED']);
    expect(fixture.session.ended.aborted).toBe(true);
    const noListener = { result: () => {}, error: () => {} };
    expect(() => fixture.session.proposeMany([bytes(1)], noListener)).toThrowError(
      errorWithCode('RSL_SESSION_EXPIRED'),
    );
  },
);

test('concurrent close calls share one close command', async () => {
  const fixture = new Fixture();
  await Promise.all([fixture.session.close(), fixture.session.close()]);
  expect(fixture.controls).toEqual(['close 4.2']);
  expect(fixture.session.ended.aborted).toBe(true);
  await fixture.session.close();
  expect(fixture.controls).toEqual(['close 4.2']);
  expect(fixture.tick).toBeUndefined();
});

test('allows a close with an unknown outcome to be retried', async () => {
  const fixture = new Fixture();
  fixture.controlOutcomes.push(
    new RslError('RSL_OUTCOME_UNKNOWN', 'the deadline passed'),
    new RslError('RSL_SESSION_EXPIRED', 'ended'),
  );
  await expect(fixture.session.close()).rejects.toThrowError(errorWithCode('RSL_OUTCOME_UNKNOWN'));
  expect(fixture.session.ended.aborted).toBe(false);
  // The first close took effect, so the expiry error means success.
  await fixture.session.close();
  expect(fixture.session.ended.aborted).toBe(true);
});

test('ends with the given reason when the replica stops', async () => {
  const fixture = new Fixture();
  fixture.session.end(new RslError('RSL_CLOSED', 'the replica has ended'));
  expect(fixture.session.ended.reason).toMatchObject({ code: 'RSL_CLOSED' });
  await fixture.session.close();
  expect(fixture.controls).toEqual([]);
});

test('delivers later results after a result handler throws', async () => {
  const fixture = new Fixture();
  const received: number[] = [];
  const results: ResultListener = {
    result: (i) => {
      received.push(i);
      throw new Error('handler failed');
    },
    error: () => {},
  };
  fixture.session.proposeMany([1, 2].map(bytes), results);
  await fixture.resolve(0, 0);
  await fixture.resolve(0, 1);
  expect(received).toEqual([0, 1]);
  expect(fixture.acknowledged).toBe(2);
});
