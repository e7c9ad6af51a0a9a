/** A target whose input starts with the name of the fault to show, followed by any padding. */
import { assertRoundTrip, type FuzzTarget, hasCode, type Measure } from '../target.ts';

function refuse(): never {
  throw Object.assign(new Error('refused'), { code: 'RSL_FRAME_INVALID' });
}

/** Allocates about 1,400 bytes for each byte of the input. */
const amplify = (input: Uint8Array): unknown =>
  Array.from(input, (byte) => new Array(175).fill(byte));

function useCpu(): void {
  const start = process.cpuUsage();
  while (process.cpuUsage(start).user < 10_000);
}

let isFirstRun = true;

const faults: Record<string, (input: Uint8Array, measure: Measure) => unknown> = {
  none: (input, measure) => measure(() => Array.from(input)),
  refusal: (_, measure) => measure(refuse),
  'async-refusal': (_, measure) => measure(async () => refuse()),
  'unmeasured-cost': amplify,
  'cost-in-one-run': (input, measure) => {
    if (isFirstRun) measure(() => amplify(input));
    isFirstRun = false;
  },
  exit: () => process.kill(process.pid, 'SIGKILL'),
  'type-error': (_, measure) => measure(() => BigInt(Symbol() as never)),
  'async-error': (_, measure) => measure(() => Promise.reject(new Error('untyped'))),
  'changed-value': () => assertRoundTrip(0.5, Math.floor, Number),
  'refused-encoding': () => assertRoundTrip(1, String, refuse),
  heap: (input, measure) => measure(() => amplify(input)),
  'heap-then-refusal': (input, measure) => measure(() => [amplify(input), refuse()]),
  'async-heap': (input, measure) => measure(() => Promise.resolve(input).then(amplify)),
  buffer: (input, measure) => measure(() => new Uint8Array(1_400 * input.length)),
  // This is more than the young generation holds, so some of it is freed during the measurement.
  garbage: (input, measure) => measure(() => Array.from({ length: 30 }, () => !amplify(input))),
  cpu: (_, measure) => measure(useCpu),
};

export const target: FuzzTarget = {
  isBeforeLogin: true,
  files: [],
  seeds: () => [Buffer.from('refusal')],
  isRefusal: hasCode('RSL_FRAME_INVALID'),
  run(input, measure) {
    const result = faults[Buffer.from(input).toString().trim()]?.(input, measure);
    return result instanceof Promise ? (result as Promise<void>) : undefined;
  },
};
