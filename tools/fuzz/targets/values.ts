/** The calls, multicalls, results and snapshots of a machine from `defineMachine`. */
import { equal } from 'node:assert/strict';
import { ApplicationError, RslError, sessionLimits } from '@rsl/core/src/index.ts';
import { describeValue, load, save } from '@rsl/fixtures/machine/values.ts';
import {
  type Invocation,
  MachineCodec,
  resultKinds,
} from '@rsl/machine/src/codec/machine-codec.ts';
import { defineMachine } from '@rsl/machine/src/define-machine.ts';
import { ValueListWriter } from '@rsl/machine/src/codec/value-lists.ts';
import { packTokens } from '@rsl/machine/src/values/tokens.ts';
import { type Decoder, type FuzzTarget, oneOf } from '../target.ts';

const codec = new MachineCodec();

const argumentSeeds = (): unknown[] => [
  'text',
  { id: 'a', amount: 1.5 },
  { at: new Date(5), note: null, lines: [{ item: 'a', count: 1, price: 2 }] },
  [null, undefined, -0, Number.NaN, 1n, 2n ** 70n, '\ud800', 'é€😀', 'x'.repeat(70)],
  [Object.assign([], { length: 2 }), new Date(5), new Date(Number.NaN)],
  [Buffer.of(7), Float64Array.of(1), new DataView(new ArrayBuffer(2)), new ArrayBuffer(1)],
  [Object.create(null), JSON.parse('{"__proto__":1}')],
  new Map<unknown, unknown>([['a', new Set([1, {}])]]),
  { 0: 'a', 10: 'b' },
  { 200: 1 },
];

function stateSeeds(): unknown[] {
  const cycle: unknown[] = [];
  cycle.push(cycle, cycle);
  return [...argumentSeeds(), cycle];
}

const assertSame = (actual: unknown, expected: unknown, kind: 'message' | 'state'): void =>
  equal(describeValue(actual, kind), describeValue(expected, kind));

function encodeMulticall(calls: readonly Invocation[]): Uint8Array {
  const writer = new ValueListWriter(true, Infinity);
  for (const { name, args } of calls)
    if (!writer.tryAddToRun(name, args)) writer.add(codec.tokenizeCall(name, args));
  return packTokens(writer.end());
}

/** A command as the replica that receives it sees it. What it accepts must execute everywhere. */
const calls: Decoder = {
  seeds: () => argumentSeeds().map((args) => codec.encodeCommand({ name: 'put', args })),
  run(input, measure) {
    const call = codec.decodeCommand(measure(() => codec.validateCommand(input)));
    assertSame(codec.decodeCommand(codec.encodeCommand(call)).args, call.args, 'message');
  },
};

const multicalls: Decoder = {
  seeds: () =>
    argumentSeeds().map((args) =>
      encodeMulticall(['a', 'a', 'b', 'a'].map((name) => ({ name, args }))),
    ),
  run(input, measure) {
    const decoded = measure(() => codec.decodeCommands(input));
    const argumentsOf = (list: typeof decoded): unknown[] => list.map(({ args }) => args);
    const again = codec.decodeCommands(encodeMulticall(decoded));
    assertSame(argumentsOf(again), argumentsOf(decoded), 'message');
  },
};

const machine = defineMachine({
  state: () => ({}),
  schemas: {
    b: { '~standard': { version: 1, vendor: 'fuzz', validate: (value: unknown) => ({ value }) } },
  },
  commands: { a: (_state, value: unknown) => value, b: (_state, value: unknown) => value },
});

/** A multicall as the replica that receives it sees it. Each call is either refused or kept. */
const remoteMulticalls: Decoder = {
  seeds: () => multicalls.seeds(),
  run(input, measure) {
    const { codec: validator } = machine.create();
    const count = validator.countCalls?.(input, 0, input.length) ?? Infinity;
    const { multicallBytesMax, multicallCallsMax } = sessionLimits;
    if (count > multicallCallsMax || input.length > multicallBytesMax) return;
    let refusals = 0;
    const gate = {
      refusalOf: () => undefined,
      onRefused: () => {
        refusals += 1;
      },
    };
    const valid = measure(() => validator.validateCommand?.(input, gate)) as Uint8Array;
    equal(codec.decodeCommands(valid).length + refusals, count);
  },
};

const encodeResult = (kind: number, value: unknown): Uint8Array =>
  codec.encodeResult(kind, value).slice();

const results: Decoder = {
  seeds: () => stateSeeds().map((value) => encodeResult(resultKinds.value, value)),
  run(input, measure) {
    const value = measure(() => codec.decodeResult(input));
    assertSame(codec.decodeResult(encodeResult(resultKinds.value, value)), value, 'message');
  },
};

const errors: Decoder = {
  seeds: () => [encodeResult(resultKinds.applicationError, { code: 'a', message: 'b', data: [1] })],
  run(input, measure) {
    measure(() => {
      try {
        codec.decodeQueryResult(input);
      } catch (error) {
        if (!(error instanceof ApplicationError)) throw error;
      }
    });
  },
};

const states: Decoder = {
  seeds: () => stateSeeds().map((state) => save(state)),
  run(input, measure) {
    const state = measure(() => load(input, /* chunkBytes */ 1_000));
    assertSame(load(save(state)), state, 'state');
  },
};

/** The decoders throw plain errors, which their callers wrap. A TypeError would be a bug. */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const types = [RslError, ApplicationError];
  const isKnown = error.constructor === Error || types.some((type) => error instanceof type);
  return isKnown && (error.cause === undefined || isRefusal(error.cause));
}

export const target: FuzzTarget = {
  files: ['plain-data', 'state-codec', 'tokens', 'value-codec', 'value-reader']
    .map((name) => `packages/machine/src/values/${name}.ts`)
    .concat(
      'packages/machine/src/codec/value-lists.ts',
      'packages/machine/src/codec/machine-codec.ts',
      'packages/machine/src/codec/remote-validator.ts',
    ),
  isRefusal,
  ...oneOf(calls, multicalls, results, errors, states, remoteMulticalls),
};
