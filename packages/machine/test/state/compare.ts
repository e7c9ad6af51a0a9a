/** Runs generated handlers on a machine and on ordinary objects, and checks that they agree. */
import assert from 'node:assert/strict';
import { copyOf, defineMachine, type ReadSet } from '../../src/index.ts';
import { Tracker } from '../../src/state/tracker.ts';
import { saveState } from '../../src/values/state-codec.ts';
import { createState, Program } from './program.ts';

export interface Step {
  /** The code of a command. */
  readonly code: Uint8Array;
  /**
   * What one replica also does. The low bits are `extras`. The rest may say to load, to end a save,
   * or to log the state.
   */
  readonly extras: number;
}

const extras = { query: 1, watch: 2, save: 4 };

let isLogging = false;

const machine = defineMachine({
  state: createState,
  commands: {
    run(state, code: Uint8Array) {
      if (isLogging) copyOf(state); // As `console.log` does.
      return new Program(code, state).run();
    },
  },
  queries: { run: (state, code: Uint8Array) => new Program(code, state, false).run() },
});

const toHex = (...chunks: Uint8Array[]): string => Buffer.concat(chunks).toString('hex');
const encodeState = (state: object): string => toHex(...saveState({ state, version: 1 }));

const slotAt = (slot: number) => ({
  slot,
  timeMs: 0,
  version: 1,
  live: true,
  memoryBytesMax: 2 ** 30,
  requestSnapshot() {},
});

/** Calls `run`, in which the end of a slot yields its checksum, but does not drop its views. */
function keepingViews(run: () => void): void {
  const original = Object.getOwnPropertyDescriptors(Tracker.prototype);
  Tracker.prototype.endSlot = () => {};
  try {
    run();
  } finally {
    Object.defineProperty(Tracker.prototype, 'endSlot', original.endSlot);
  }
}

class Replica {
  instance = machine.create({ checks: false });
  /** The checksum of the latest command. */
  checksum = 0;
  #slot = 1;

  constructor() {
    const { releases } = this.instance;
    releases.switchTo(releases.own, slotAt(1));
    this.instance.endSlot?.(slotAt(1));
  }

  /** Returns the encoded result, or undefined if the command has thrown. */
  execute(code: Uint8Array, { endsSlot = true, logs = false } = {}): string | undefined {
    const { instance } = this;
    isLogging = logs;
    const bytes = instance.codec.encodeCommand({ name: 'run', args: code });
    const slot = slotAt((this.#slot += 1));
    const commands = { count: 1, bytes, start: () => 0, end: () => bytes.length };
    let result: string | undefined;
    let hasFailed = false;
    instance.execute(
      { ...slot, ...commands, session: () => undefined },
      {
        isWanted: () => true,
        push: (pushed) => void (result = toHex(pushed)),
        recordError: () => void (hasFailed = true),
      },
    );
    if (endsSlot) instance.endSlot?.(slot);
    else keepingViews(() => instance.endSlot?.(slot));
    this.checksum = hasFailed ? 0 : instance.releases.slotChecksum;
    return hasFailed ? undefined : result;
  }

  query(code: Uint8Array): string | undefined {
    const { instance } = this;
    const call = instance.codec.encodeQuery?.({ name: 'run', args: code }) as Uint8Array;
    return attempt(() => toHex(instance.query?.(call) as Uint8Array));
  }

  startSave(): Iterable<Uint8Array> & Iterator<Uint8Array> {
    return this.instance.save(1) as Generator<Uint8Array>;
  }

  get encodedState(): string {
    return toHex(...this.startSave());
  }

  async load(encoded: string): Promise<void> {
    const chunks = (async function* () {
      yield Buffer.from(encoded, 'hex');
    })();
    await this.instance.load(chunks, 1);
  }
}

function attempt<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}

/** The same machine on ordinary objects. It undoes a command by running the others again. */
class Model {
  readonly #history: Uint8Array[] = [];
  readonly #codec = machine.create().codec as unknown as {
    encodeResult(kind: number, value: unknown): Uint8Array;
  };
  state = createState();

  run(code: Uint8Array, mayWrite: boolean): string | undefined {
    const program = new Program(code, this.state, mayWrite);
    const result = attempt(() => toHex(this.#codec.encodeResult(0, program.run())));
    if (result !== undefined && mayWrite) this.#history.push(code);
    else if (mayWrite) {
      this.state = createState();
      for (const earlier of this.#history) new Program(earlier, this.state).run();
    }
    return result;
  }
}

interface Watch {
  readonly code: Uint8Array;
  readonly readSet: ReadSet;
  result: string | undefined;
  isNotified: boolean;
}

/**
 * Throws unless the machine behaves like the model. One replica only executes, and keeps its views
 * as if all commands were in one slot. The other also answers queries, logs, saves and restarts,
 * none of which may show in its checksums.
 */
export async function compareWithModel(steps: readonly Step[]): Promise<void> {
  const [model, plain, busy] = [new Model(), new Replica(), new Replica()];
  const watches: Watch[] = [];
  const saves: (() => void)[] = [];
  const refresh = (watch: Watch): void => {
    watch.result = watch.readSet.record(() => busy.query(watch.code));
    watch.isNotified = false;
  };
  for (const step of steps) {
    const { code } = step;
    const before = encodeState(model.state);
    if (step.extras & extras.query) assert.equal(busy.query(code), model.run(code, false));
    if (step.extras & extras.watch) {
      const readSet = busy.instance.changes.createReadSet(() => (watch.isNotified = true));
      const watch: Watch = { code, readSet, result: undefined, isNotified: true };
      watches.push(watch);
      refresh(watch);
    }
    if (step.extras & extras.save) {
      const save = busy.startSave();
      const first = save.next().value as Uint8Array;
      saves.push(() => assert.equal(toHex(first, ...save), before, 'a save has changed'));
    }
    if (step.extras >> 3 === 1) await busy.load(before);

    const expected = model.run(code, true);
    const after = encodeState(model.state);
    const logs = step.extras >> 3 >= 5;
    for (const result of [plain.execute(code, { endsSlot: false }), busy.execute(code, { logs })])
      assert.equal(result, expected, 'the results differ');
    assert.equal(plain.encodedState, after, 'the states differ');
    assert.equal(busy.checksum, plain.checksum, 'the checksums differ');
    Array.from(busy.instance.changes.notifyChanged());
    for (const watch of watches) {
      assert.equal(watch.readSet.isStale, watch.isNotified);
      if (watch.isNotified) refresh(watch);
      assert.equal(watch.result, model.run(watch.code, false), 'a watch has missed a change');
    }
    if (step.extras >> 3 === 2) saves.shift()?.();
  }
  for (const finish of saves) finish();
  assert.equal(busy.encodedState, plain.encodedState);
}

/** Returns whether two commands have different outcomes. Throws if their checksums hide that. */
export function compareChecksums(history: readonly Step[], ...codes: Uint8Array[]): boolean {
  const [a, b] = codes.map((code) => {
    const replica = new Replica();
    for (const step of history) replica.execute(step.code);
    const result = replica.execute(code);
    return { result, checksum: replica.checksum, state: replica.encodedState };
  });
  const differs = a?.state !== b?.state || a?.result !== b?.result;
  if (differs) assert.notEqual(a?.checksum, b?.checksum, 'different outcomes have one checksum');
  return differs;
}
