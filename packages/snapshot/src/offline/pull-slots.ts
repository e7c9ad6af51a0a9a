/** Turns a log's `read`, which calls a visitor, into an iterator. */
import type { Slot } from '@rsl/core';
import type { DecidedLog, SlotRecord, Value } from '@rsl/core/protocol';

interface ReadSlot {
  readonly slot: Slot;
  readonly value: Value;
  readonly record: SlotRecord | undefined;
}

const [slotsMax, bytesMax] = [256, 1024 * 1024];

/** Yields the slots `from` … `through` in small lists. An error follows the slots before it. */
export async function* pullSlots(
  log: DecidedLog,
  from: Slot,
  through: Slot,
): AsyncGenerator<readonly ReadSlot[], void, void> {
  const slots: ReadSlot[] = [];
  let bytes = 0;
  let onFull = (): void => {};
  let paused: { resume(): void; abort(reason: Error): void } | undefined;
  let isDone = false;
  const nextPause = (): Promise<void> => new Promise((resolve) => (onFull = resolve));
  let pause = nextPause();
  const reading = log.read(from, through, (slot, value, record) => {
    slots.push({ slot, value, record });
    bytes += value.bytes.length;
    if (slots.length < slotsMax && bytes < bytesMax) return undefined;
    onFull();
    return new Promise<void>((resume, abort) => (paused = { resume, abort }));
  });
  const onDone = (): void => {
    isDone = true;
    onFull();
  };
  const settled = reading.then(onDone, onDone);
  try {
    for (;;) {
      await pause;
      yield slots.splice(0);
      if (isDone) return await reading;
      [bytes, pause] = [0, nextPause()];
      paused?.resume();
    }
  } finally {
    paused?.abort(new Error('the replay has ended'));
    await settled;
  }
}
