/** Tests of the linearizability checker, against a register and a list. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  checkLinearizability,
  explainViolation,
  type LinearizabilityResult,
  type Operation,
  type SequentialModel,
} from '../../../src/checkers/linearizability.ts';

type RegisterInput =
  | { readonly kind: 'get' }
  | { readonly kind: 'set'; readonly value: number }
  | { readonly kind: 'incr' }
  | { readonly kind: 'cas'; readonly from: number | null; readonly to: number };

/** `get` and `incr` return the value, `cas` whether it succeeded, and `set` returns true. */
type RegisterOutput = number | boolean | null;

/** A numeric register that starts as null, which `incr` treats as 0. */
const registerModel: SequentialModel<number | null, RegisterInput, RegisterOutput> = {
  initial: null,
  step(state, input, output) {
    switch (input.kind) {
      case 'get':
        return { ok: matchesOutput(output, state), state };
      case 'set':
        return { ok: matchesOutput(output, true), state: input.value };
      case 'incr': {
        const next = (state ?? 0) + 1;
        return { ok: matchesOutput(output, next), state: next };
      }
      case 'cas': {
        const isMatch = state === input.from;
        return { ok: matchesOutput(output, isMatch), state: isMatch ? input.to : state };
      }
    }
  },
  overwrites: ({ kind }) => kind === 'set',
  isRead: ({ kind }, output) => kind === 'get' || (kind === 'cas' && output === false),
  inputKey: (input) => JSON.stringify(input),
};

type ListInput =
  | { readonly kind: 'append'; readonly value: string }
  | { readonly kind: 'length' }
  | { readonly kind: 'read' };

/** `append` and `length` return the length; `read` returns all values. */
type ListOutput = number | readonly string[];

/** An append-only list. */
const listModel: SequentialModel<readonly string[], ListInput, ListOutput> = {
  initial: [],
  step(state, input, output) {
    switch (input.kind) {
      case 'append':
        return { ok: matchesOutput(output, state.length + 1), state: [...state, input.value] };
      case 'length':
        return { ok: matchesOutput(output, state.length), state };
      case 'read':
        return { ok: output === undefined || isSameList(output, state), state };
    }
  },
  isRead: ({ kind }) => kind !== 'append',
  key: (state) => JSON.stringify(state),
  inputKey: (input) => JSON.stringify(input),
};

/** An unknown output matches anything. */
const matchesOutput = (output: unknown, expected: unknown): boolean =>
  output === undefined || output === expected;

const isSameList = (output: ListOutput, state: readonly string[]): boolean =>
  typeof output !== 'number' &&
  output.length === state.length &&
  output.every((value, i) => value === state[i]);

type Call = Operation<RegisterInput, RegisterOutput>;

const get: RegisterInput = { kind: 'get' };
const incr: RegisterInput = { kind: 'incr' };
const set = (value: number): RegisterInput => ({ kind: 'set', value });
const cas = (from: number | null, to: number): RegisterInput => ({ kind: 'cas', from, to });

/** A completed call from its own client. `times` is `[start, end]`. */
function call(
  times: readonly [number, number],
  input: RegisterInput,
  output: RegisterOutput,
): Call {
  return { client: `${times[0]}`, input, output, startMs: times[0], endMs: times[1] };
}

function unknown(startMs: number, input: RegisterInput): Call {
  return { client: `${startMs}`, input, output: undefined, startMs, endMs: undefined };
}

const check = (
  ...history: Call[]
): LinearizabilityResult<number | null, RegisterInput, RegisterOutput> =>
  checkLinearizability(registerModel, history);
const verdict = (...history: Call[]): string => check(...history).verdict;

describe('a history is linearizable when', () => {
  test('it is empty', () => {
    expect(verdict()).toBe('linearizable');
  });

  test('a read follows a write and returns its value', () => {
    expect(verdict(call([0, 1], set(5), true), call([2, 3], get, 5))).toBe('linearizable');
  });

  test('a read that overlaps a write returns the old or the new value', () => {
    const write = call([0, 10], set(5), true);
    expect(verdict(write, call([1, 2], get, 5))).toBe('linearizable');
    expect(verdict(write, call([1, 2], get, null))).toBe('linearizable');
  });

  test('operations that touch at one instant take effect in reverse order', () => {
    expect(verdict(call([0, 1], set(5), true), call([1, 2], get, null))).toBe('linearizable');
  });

  test('a write with an unknown outcome takes effect much later', () => {
    expect(
      verdict(
        unknown(0, set(7)),
        call([1, 2], set(5), true),
        call([3, 4], get, 5),
        call([5, 6], get, 7),
      ),
    ).toBe('linearizable');
  });

  test('a write with an unknown outcome never takes effect', () => {
    expect(verdict(unknown(0, set(7)), call([1, 2], get, null), call([3, 4], get, null))).toBe(
      'linearizable',
    );
  });

  test('a write that would be a no-op at its start takes effect later', () => {
    const calls = [call([0, 1], incr, 1), call([0, 9], set(1), true), call([2, 3], incr, 2)];
    expect(verdict(...calls, call([4, 5], incr, 2))).toBe('linearizable');
  });

  test('every outcome is unknown', () => {
    expect(verdict(unknown(0, incr), unknown(0, set(3)))).toBe('linearizable');
  });

  test('only some of forty increments with unknown outcomes take effect', () => {
    // The increments are interchangeable. Trying every subset would never finish.
    const increments = Array.from({ length: 40 }, (_, i) => unknown(i, incr));
    const calls = [...increments, call([50, 51], incr, 21), call([52, 53], incr, 22)];
    expect(verdict(...calls)).toBe('linearizable');
    expect(verdict(...calls, call([54, 55], get, 21))).toBe('violation');
  });
});

test('many writes with unknown outcomes do not hide a violation', () => {
  // Each could precede any later write; only those whose value was read matter.
  const history: Call[] = [];
  for (let i = 0; i < 30; i += 1) {
    history.push(unknown(10 * i, set(1_000 + i)), call([10 * i + 1, 10 * i + 2], set(i), true));
    if (i % 7 === 6) history.push(call([10 * i + 3, 10 * i + 4], get, 1_000 + i - 3));
  }
  expect(verdict(...history)).toBe('linearizable');
  expect(verdict(...history, call([400, 401], get, 5))).toBe('violation');
});

describe('detects', () => {
  test('a stale read', () => {
    const history = [call([0, 1], set(1), true), call([2, 3], set(2), true)];
    expect(verdict(...history, call([4, 5], get, 1))).toBe('violation');
  });

  test('a read that returns an older value than an earlier read', () => {
    const write = call([0, 10], set(1), true);
    expect(verdict(write, call([1, 2], get, 1), call([3, 4], get, null))).toBe('violation');
  });

  test('an acknowledged write that is lost', () => {
    expect(verdict(call([0, 1], set(1), true), call([2, 3], get, null))).toBe('violation');
  });

  test('a read of a value that was never written', () => {
    expect(verdict(call([0, 1], set(1), true), call([0, 5], get, 2))).toBe('violation');
  });

  test('a non-atomic increment that gives two callers the same number', () => {
    expect(verdict(call([0, 5], incr, 1), call([0, 5], incr, 1))).toBe('violation');
  });

  test('an increment that is executed twice', () => {
    expect(verdict(call([0, 1], incr, 1), call([2, 3], get, 2))).toBe('violation');
  });

  test('an increment with an unknown outcome that is executed twice', () => {
    expect(verdict(unknown(0, incr), call([2, 3], get, 2))).toBe('violation');
  });

  test('a write that takes effect before it was sent', () => {
    expect(verdict(call([0, 1], get, 7), unknown(2, set(7)))).toBe('violation');
  });

  test('concurrent writes that readers observe in different orders', () => {
    const writes = [call([0, 20], set(1), true), call([0, 20], set(2), true)];
    const firstReader = [call([1, 2], get, 1), call([3, 4], get, 2)];
    const other = [call([5, 6], get, 1)];
    expect(verdict(...writes, ...firstReader)).toBe('linearizable');
    expect(verdict(...writes, ...firstReader, ...other)).toBe('violation');
  });

  test('two successful compare-and-sets from the same value', () => {
    const history = [call([0, 1], set(1), true), call([2, 5], cas(1, 2), true)];
    expect(verdict(...history, call([2, 5], cas(1, 3), false))).toBe('linearizable');
    expect(verdict(...history, call([2, 5], cas(1, 3), true))).toBe('violation');
  });
});

test('a violation reports the longest valid order and what cannot follow it', () => {
  const result = check(
    call([0, 1], set(1), true),
    call([2, 3], set(2), true),
    call([4, 5], get, 1),
    call([6, 7], get, 2),
  );
  if (result.verdict !== 'violation') throw new Error('expected a violation');
  expect(result.linearized.map(({ input }) => input)).toEqual([set(1), set(2)]);
  expect(result.state).toBe(2);
  expect(result.impossible).toEqual([call([4, 5], get, 1)]);
  expect(explainViolation(result)).toContain('✗ [4.000 … 5.000] 4: {"kind":"get"} → 1');
});

test('checks objects independently and names the one that fails', () => {
  type Input = RegisterInput & { readonly object: string };
  const on = (object: string, { input, ...rest }: Call): Operation<Input, RegisterOutput> => ({
    ...rest,
    input: { ...input, object },
  });
  const history = [
    on('a', call([0, 1], set(1), true)),
    on('b', call([2, 3], get, null)),
    on('a', call([4, 5], get, 1)),
  ];
  const options = { objectOf: ({ object }: Input) => object };
  expect(checkLinearizability(registerModel, history, options).verdict).toBe('linearizable');
  const stale = [...history, on('b', call([6, 7], get, 1))];
  expect(checkLinearizability(registerModel, stale, options)).toMatchObject({
    verdict: 'violation',
    object: 'b',
  });
});

test('returns unknown instead of linearizable when it exceeds stepsMax', () => {
  const history = Array.from({ length: 12 }, (_, i) => call([0, 100], set(i), true));
  const impossible = [...history, call([101, 102], get, 99)];
  const result = checkLinearizability(registerModel, impossible, { stepsMax: 50 });
  expect(result).toMatchObject({ verdict: 'unknown', objects: [''] });
  // A violation in another object is still reported.
  const objectOf = (input: RegisterInput): string => (input.kind === 'incr' ? 'b' : 'a');
  const both = [...impossible, call([0, 1], incr, 2)];
  expect(checkLinearizability(registerModel, both, { stepsMax: 50, objectOf })).toMatchObject({
    verdict: 'violation',
    object: 'b',
  });
});

test('rejects an operation that has an output but no valid end time', () => {
  const bad: Call = { client: 1, input: get, output: 1, startMs: 5, endMs: undefined };
  expect(() => check(bad)).toThrow(RangeError);
  expect(() => check({ ...bad, endMs: 4 })).toThrow(RangeError);
});

test('checks a long concurrent history in few steps', () => {
  const history: Call[] = [];
  for (let i = 0; i < 20_000; i += 1) history.push(call([i, i + 8.5], incr, i + 1));
  const result = check(...history);
  expect(result.verdict).toBe('linearizable');
  expect(result.verdict === 'linearizable' && result.steps).toBeLessThan(400_000);
});

describe('a list model', () => {
  const on = (
    startMs: number,
    input: ListInput,
    output: ListOutput | undefined,
  ): Operation<ListInput, ListOutput> => ({
    client: 1,
    input,
    output,
    startMs,
    endMs: startMs + 5,
  });
  const append = (value: string): ListInput => ({ kind: 'append', value });
  const listVerdict = (...history: Operation<ListInput, ListOutput>[]): string =>
    checkLinearizability(listModel, history).verdict;

  test('requires one order for concurrent appends', () => {
    const appends = [on(0, append('a'), 2), on(0, append('b'), 1)];
    expect(listVerdict(...appends, on(10, { kind: 'read' }, ['b', 'a']))).toBe('linearizable');
    expect(listVerdict(...appends, on(10, { kind: 'read' }, ['a', 'b']))).toBe('violation');
    expect(listVerdict(...appends, on(10, { kind: 'length' }, 1))).toBe('violation');
  });

  test('applies an append with an unknown outcome at most once', () => {
    const history = [on(0, append('a'), undefined), on(10, append('b'), 2)];
    expect(listVerdict(...history, on(20, { kind: 'read' }, ['a', 'b']))).toBe('linearizable');
    expect(listVerdict(...history, on(20, { kind: 'read' }, ['b', 'a']))).toBe('violation');
    expect(listVerdict(on(0, append('a'), undefined), on(9, { kind: 'length' }, 2))).toBe(
      'violation',
    );
  });
});

const arbitraryInput: fc.Arbitrary<RegisterInput> = fc.oneof(
  fc.constant(get),
  fc.constant(incr),
  fc.integer({ min: 0, max: 3 }).map(set),
  fc.record({
    kind: fc.constant('cas' as const),
    from: fc.constantFrom(null, 0, 1, 2),
    to: fc.integer({ min: 0, max: 3 }),
  }),
);

/** A call to an atomic register. One with an unknown outcome may take effect late, or never. */
const arbitraryPlan = fc.record({
  input: arbitraryInput,
  startMs: fc.integer({ min: 0, max: 30 }),
  untilEffectMs: fc.integer({ min: 0, max: 12 }),
  untilEndMs: fc.integer({ min: 0, max: 12 }),
  fate: fc.constantFrom('known', 'known', 'known', 'late', 'never'),
});

const arbitraryHistory = (lengthMax: number): fc.Arbitrary<Call[]> =>
  fc.array(arbitraryPlan, { minLength: 1, maxLength: lengthMax }).map((plans) => {
    let state = registerModel.initial;
    const effects = plans
      .map((plan, client) => {
        const lateMs = plan.fate === 'late' ? 3 * plan.untilEndMs : 0;
        return { ...plan, client, effectMs: plan.startMs + plan.untilEffectMs + lateMs };
      })
      .toSorted((a, b) => a.effectMs - b.effectMs);
    return effects.map(({ client, input, startMs, effectMs, untilEndMs, fate }) => {
      const output = outputOf(state, input);
      if (fate !== 'never') state = registerModel.step(state, input, output).state;
      return fate === 'known'
        ? { client, input, output, startMs, endMs: effectMs + untilEndMs }
        : { client, input, output: undefined, startMs, endMs: undefined };
    });
  });

function outputOf(state: number | null, input: RegisterInput): RegisterOutput {
  switch (input.kind) {
    case 'get':
      return state;
    case 'set':
      return true;
    case 'incr':
      return (state ?? 0) + 1;
    case 'cas':
      return state === input.from;
  }
}

/** Tries every order of every subset that omits only operations with unknown outcomes. */
function isLinearizableByBruteForce(history: readonly Call[], state: number | null): boolean {
  if (history.every(({ output }) => output === undefined)) return true;
  return history.some((operation) => {
    const others = history.filter((other) => other !== operation);
    const isEarly = others.some(
      ({ output, endMs = 0 }) => output !== undefined && endMs < operation.startMs,
    );
    const { ok, state: after } = registerModel.step(state, operation.input, operation.output);
    return !isEarly && ok && isLinearizableByBruteForce(others, after);
  });
}

describe('random histories', () => {
  test('of an atomic register are linearizable', async () => {
    await fc.assert(
      fc.property(arbitraryHistory(40), (history) => {
        expect(verdict(...history)).toBe('linearizable');
      }),
      { numRuns: 500 },
    );
  });

  test('with one changed output get the same verdict as from brute force', async () => {
    let rejected = 0;
    const arbitraryChange = fc.record({
      at: fc.nat(),
      to: fc.constantFrom(null, 0, 1, 2, 3, true, false),
    });
    await fc.assert(
      fc.property(arbitraryHistory(6), arbitraryChange, (history, { at, to }) => {
        const known = history.filter(({ output }) => output !== undefined);
        const changed = known[at % Math.max(1, known.length)];
        const corrupted = history.map((operation) =>
          operation === changed ? { ...operation, output: to } : operation,
        );
        const isLinearizable = isLinearizableByBruteForce(corrupted, registerModel.initial);
        if (!isLinearizable) rejected += 1;
        expect(verdict(...corrupted)).toBe(isLinearizable ? 'linearizable' : 'violation');
      }),
      { numRuns: 2_000 },
    );
    // Guard against a vacuous test.
    expect(rejected).toBeGreaterThan(200);
  });
});
