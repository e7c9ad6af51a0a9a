/** Tests the Redis model, in particular that its pruning never changes a verdict. */
import { checkLinearizability, type Operation } from '@rsl/simulator';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  applyCommand,
  type RedisInput,
  redisModel,
  type RedisOutput,
  type RedisState,
} from '../redis-model.ts';

type RedisOperation = Operation<RedisInput, RedisOutput>;

const modelWithoutPruning = { ...redisModel, isDeadEnd: () => false };

const listCommands = ['LPUSH', 'RPUSH', 'LPOP', 'LRANGE', 'LLEN', 'DEL'] as const;
const stringCommands = [
  'APPEND',
  'APPEND',
  'GET',
  'STRLEN',
  'GET',
  'SET',
  'GETSET',
  'DEL',
] as const;

/** Generates the history of a correct server for one key. Some requests and replies are lost. */
const validHistoriesOf = (
  commands: readonly RedisInput['command'][],
): fc.Arbitrary<RedisOperation[]> =>
  fc
    .array(
      fc.record({
        command: fc.constantFrom(...commands),
        msBefore: fc.nat(30),
        msAfter: fc.nat(30),
        delivery: fc.constantFrom('replied', 'replied', 'replied', 'reply lost', 'request lost'),
      }),
      { maxLength: 14 },
    )
    .map((calls) => {
      let state: RedisState = null;
      return calls.map(({ command, msBefore, msAfter, delivery }, i): RedisOperation => {
        const value = /PUSH|APPEND|SET/.test(command) ? { value: `v${i}` } : {};
        const input = { command, key: 'queue', ...value } as RedisInput;
        const call = { client: i, input, startMs: 10 * i - msBefore };
        if (delivery === 'request lost') return { ...call, output: undefined, endMs: undefined };
        const { output, state: nextState } = applyCommand(state, input);
        state = nextState;
        if (delivery === 'reply lost') return { ...call, output: undefined, endMs: undefined };
        return { ...call, output, endMs: 10 * i + msAfter };
      });
    });

const validHistories = fc.oneof(validHistoriesOf(listCommands), validHistoriesOf(stringCommands));

test('accepts every history of a correct server', async () => {
  await fc.assert(
    fc.property(validHistories, (validHistory) => {
      expect(checkLinearizability(redisModel, validHistory).verdict).toBe('linearizable');
    }),
  );
});

test('reaches the same verdict with and without dead-end pruning', async () => {
  let violations = 0;
  const property = fc.property(
    validHistories,
    fc.nat(),
    fc.nat(),
    (validHistory, targetIndex, sourceIndex) => {
      // Copy one operation's output to another. The result is sometimes still linearizable.
      const completed = validHistory.filter(({ output }) => output !== undefined);
      const [target, source] = [
        completed[targetIndex % completed.length],
        completed[sourceIndex % completed.length],
      ];
      const history = validHistory.map((operation) =>
        operation === target && source !== undefined
          ? { ...target, output: source.output }
          : operation,
      );
      const expected = checkLinearizability(modelWithoutPruning, history).verdict;
      if (expected === 'violation') violations += 1;
      expect(checkLinearizability(redisModel, history).verdict).toBe(expected);
    },
  );
  await fc.assert(property, { numRuns: 1_000 });
  expect(violations).toBeGreaterThan(100);
});

test('checks a list with many pushes of unknown outcome in few steps', () => {
  const unknown = Array.from({ length: 16 }, (__, i): RedisOperation => {
    const command = i % 2 === 0 ? 'RPUSH' : 'LPUSH';
    const input: RedisInput = { command, key: 'queue', value: `u${i}` };
    return { client: i, input, output: undefined, startMs: i, endMs: undefined };
  });
  const read = (output: readonly string[], startMs: number): RedisOperation => {
    const input: RedisInput = { command: 'LRANGE', key: 'queue' };
    return { client: 'r', input, output, startMs, endMs: startMs + 1 };
  };
  const pop: RedisOperation = {
    client: 'p',
    input: { command: 'LPOP', key: 'queue' },
    output: 'u13',
    startMs: 30,
    endMs: 31,
  };
  const items = ['u13', 'u7', 'u3', 'u0', 'u8', 'u4', 'u14'];
  const history = [...unknown, read(items, 20), pop, read(items.slice(1), 40)];
  const stepsMax = 20_000;
  expect(checkLinearizability(modelWithoutPruning, history, { stepsMax }).verdict).toBe('unknown');
  expect(checkLinearizability(redisModel, history, { stepsMax }).verdict).toBe('linearizable');
});

test('checks a string with many appends of unknown outcome in few steps', () => {
  const unknown = Array.from({ length: 16 }, (__, i): RedisOperation => {
    const input: RedisInput = { command: 'APPEND', key: 'text', value: `<${i}>` };
    return { client: i, input, output: undefined, startMs: i, endMs: undefined };
  });
  const read = (command: 'GET' | 'STRLEN', output: string | number): RedisOperation => ({
    client: 'r',
    input: { command, key: 'text' },
    output,
    startMs: command === 'STRLEN' ? 20 : 40,
    endMs: command === 'STRLEN' ? 21 : 41,
  });
  const text = '<13><7><3><0><8><4><14><11>';
  const history = [...unknown, read('STRLEN', text.length), read('GET', text)];
  const stepsMax = 20_000;
  expect(checkLinearizability(modelWithoutPruning, history, { stepsMax }).verdict).toBe('unknown');
  expect(checkLinearizability(redisModel, history, { stepsMax }).verdict).toBe('linearizable');
});
