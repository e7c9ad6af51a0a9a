/** Mutants of the stream of executed slots, and of the slot reported with a query result. */
import { inFile, type Mutant } from '../mutant.ts';

const executedSlotsTest = 'packages/core/src/application/executed-slots.test.ts';
const executedStreamPropertyTest = 'packages/core/test/properties/executed-stream.test.ts';
const slotPlanPropertyTest = 'packages/core/test/properties/slot-plan.test.ts';
const executedStreamTest = 'packages/core/test/executed-stream.test.ts';

const stateMachineRunner = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  [executedStreamPropertyTest],
  [
    {
      name: 'streams the commands of void and skipped batches',
      rule: 'P9',
      find: 'this.#recordExecuted(slot, isUsableBatch && !isSkipped ? value : undefined);',
      replace: "this.#recordExecuted(slot, valueKindOf(value) === 'batch' ? value : undefined);",
    },
    {
      name: 'streams repeated commands and session control commands',
      rule: 'P9',
      find: 'positions: value && plan.positions',
      replace: 'positions: undefined',
      killers: [slotPlanPropertyTest],
    },
  ],
);

const executedSlots = inFile(
  'packages/core/src/application/executed-slots.ts',
  [executedSlotsTest, executedStreamPropertyTest],
  [
    {
      name: 'silently skips evicted slots in a stream',
      rule: 'P7',
      find: 'if (slot < this.#first) throw new StreamBehindError(slot, this.#first);',
      replace: 'if (slot < this.#first) return this.#slots.get(this.#first);',
    },
    {
      name: 'retains slots for streams without a limit',
      rule: 'L6',
      find: 'while (this.#bytes > this.#limits.streamBytesMax &&',
      replace: 'while (this.#bytes > Infinity &&',
    },
    {
      name: 'evicts the newest slot if it is large',
      rule: 'P7',
      find: 'this.#first < this.#next - 1) {',
      replace: 'this.#first < this.#next) {',
    },
    {
      name: 'does not count the overhead of empty slots retained for streams',
      rule: 'L6',
      find: 'slotOverheadBytes + (value?.bytes.length ?? 0)',
      replace: '(value?.bytes.length ?? 0)',
    },
    {
      name: 'does not wake waiting streams when the replica stops',
      rule: 'L6',
      find: `this.reset(this.#next - 1);
    this.#wake();`,
      replace: 'this.reset(this.#next - 1);',
    },
    {
      name: 'does not fail streams when the replica stops',
      rule: 'L6',
      find: 'if (this.#closedError !== undefined) throw this.#closedError;',
      replace: '',
    },
  ],
);

const executedStream = inFile(
  'packages/core/src/application/executed-stream.ts',
  [executedStreamTest],
  [
    {
      name: 'never yields to the event loop while streaming',
      rule: 'L1',
      find: 'bytesSincePause >= bytesBetweenPauses',
      replace: 'bytesSincePause >= Infinity',
    },
    {
      name: 'streams a slot twice',
      rule: 'P7',
      find: 'nextSlot += 1;',
      replace: '',
      killers: [executedStreamPropertyTest],
    },
    {
      name: 'ignores the abort signal of a stream',
      rule: 'L6',
      find: 'if (signal?.aborted) throw new AbortedError(signal.reason);',
      replace: '',
      killers: [executedSlotsTest],
    },
  ],
);

const gatewayConnection = inFile(
  'packages/core/src/client/gateway-connection.ts',
  ['packages/core/src/client/gateway-connection.test.ts'],
  [
    {
      name: 'reports an older slot than a query result reflects',
      rule: 'Q3',
      find: 'const slot = replica.executedThrough;',
      replace: 'const slot = replica.executedThrough - 1;',
    },
  ],
);

export const streamMutants: readonly Mutant[] = [
  ...stateMachineRunner,
  ...executedSlots,
  ...executedStream,
  ...gatewayConnection,
];
