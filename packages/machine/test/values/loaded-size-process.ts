/**
 * Builds states with commands, and prints as JSON the heap that each takes after a load and at the
 * end of the load, relative to the heap before the save. It needs its own process, because other
 * tests' garbage would distort the heap's size.
 */
import { ifError } from 'node:assert';
import { setFlagsFromString } from 'node:v8';
import { defineMachine, type MachineInstance, timer, type Timers } from '@rsl/machine';

const createState = () => ({
  list: [] as unknown[],
  map: new Map<string, unknown>(),
  index: new Set<string>(),
  record: {} as Record<string, unknown>,
});
type State = ReturnType<typeof createState>;
type Fill = (state: State, i: number, timers: Timers<{ releaseTheReservation: string }>) => unknown;

const slotCount = 100;
const rowsPerSlot = 100;
const idOf = (i: number): string => Buffer.from(`${i}`.padStart(64, 'x')).toString();
const longText = 'x'.repeat(20_000);

function rowsWith(value: unknown): Fill {
  return ({ list }) => list.push({ a: value, b: value, c: value });
}

const fills: Record<string, Fill> = {
  'a shared string': rowsWith('apple '.repeat(20)),
  'a shared string with a lone surrogate': rowsWith('a fine red apple \ud800'),
  'a shared long string': ({ list }, i) => list.push({ text: i % 100 === 0 ? longText : '' }),
  'a shared bigint': rowsWith(5n),
  'a shared large bigint': rowsWith(2n ** 200n),
  'IDs in a key, a row and an index'({ index, map }, i) {
    const id = idOf(i);
    map.set(id, { id });
    index.add(id);
  },
  'IDs in a property name and a row'({ record }, i) {
    const id = idOf(i);
    record[id] = { id };
  },
  'distinct short strings': ({ list }, i) => list.push(`a${i}`, `b${i}`, `c${i}`, `d${i}`),
  arrays: ({ list }, i) => list.push(Array.from({ length: 18 }, () => i)),
  'small sets and maps': ({ list }, i) => list.push(new Set([i]), new Map([[i, i]])),
  timers: (_, i, timers) => timers.after(1_000).releaseTheReservation(`${i}`),
};

const definition = defineMachine({
  state: createState,
  timers: { releaseTheReservation: timer<string>() },
  commands: {
    fill(state, { first, name }: { first: number; name: string }, { timers }) {
      for (let i = first; i < first + rowsPerSlot; i += 1) fills[name]?.(state, i, timers);
    },
    releaseTheReservation(_state, _id: string) {},
  },
});

function heapBytes(): number {
  // One collection can leave garbage behind that only the next one frees.
  for (let i = 0; i < 2; i += 1) (globalThis.gc as () => void)();
  return process.memoryUsage().heapUsed;
}

function executeFill(machine: MachineInstance, name: string, slot: number): void {
  const args = { first: (slot - 1) * rowsPerSlot, name };
  const bytes = machine.codec.encodeCommand({ name: 'fill', args });
  const position = { slot, timeMs: 1.7e12, version: 1, memoryBytesMax: 2 ** 30 };
  const context = { ...position, live: true, requestSnapshot() {} };
  const commands = { count: 1, bytes, start: () => 0, end: () => bytes.length };
  machine.execute(
    { ...context, ...commands, session: () => undefined },
    { isWanted: () => true, push: (_, error) => ifError(error), recordError() {} },
  );
  machine.endSlot?.(context);
}

const save = (machine: MachineInstance): Buffer =>
  Buffer.concat([...(machine.save(1) as Iterable<Uint8Array>)]);

const retained: unknown[] = [];

async function measure(name: string) {
  const [running, restarted] = [definition.create(), definition.create()];
  retained.length = 0;
  retained.push(running, restarted);
  const empty = heapBytes();
  for (let slot = 1; slot <= slotCount; slot += 1) executeFill(running, name, slot);
  const snapshot = save(running);
  const filled = heapBytes();
  const growth = (): number => (heapBytes() - filled) / (filled - empty);
  let peak = 0;
  async function* chunks() {
    yield snapshot;
    peak = growth();
  }
  await restarted.load(chunks(), 1);
  return { peak, loaded: growth(), isSame: save(restarted).equals(snapshot) };
}

// Code that V8 optimizes would count as a change of the state's size.
setFlagsFromString('--max-opt=0');
// Run the code once, because its first use also takes heap.
for (const name of ['timers', 'a shared string']) await measure(name);
const results: Record<string, unknown> = {};
for (const name of Object.keys(fills)) results[name] = await measure(name);
console.log(JSON.stringify(results));
