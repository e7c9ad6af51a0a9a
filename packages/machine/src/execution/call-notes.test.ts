/** Tests what the notes of a slot describe, and that retained notes stay out of the heap. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { MachineCodec } from '../codec/machine-codec.ts';
import { initialStatus, toPayload, WorkItem } from '../work/work-item.ts';
import { CallLog } from './call-log.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const codec = new MachineCodec();

const timerWith = (args: unknown): WorkItem =>
  new WorkItem({
    id: 1,
    kind: 'timer',
    name: 'remind',
    payload: toPayload(args),
    timeMs: 0,
    dueAtMs: 1e12,
    isRelative: true,
    isFromTimer: false,
    status: initialStatus,
  });

function notesOf(runSlot: (notes: CallLog['notes']) => void) {
  const log = new CallLog(codec);
  runSlot(log.notes);
  log.endSlot();
  return log.takeNotes();
}

test('the notes give each timer, hook and failed call with its exact argument and code', () => {
  const args = { at: new Date(5), bytes: Uint8Array.of(0, 255), text: '€\ud800' };
  const odd = '\ufeff\ud800';
  const notes = notesOf((slot) => {
    slot.addTimer(timerWith(args), undefined);
    slot.addTimer(timerWith(undefined), odd);
    slot.addHook('sessionEnded', '3.0', undefined);
    slot.addHook('deploy', { release: 'a', to: 2 }, 'RSL_UPGRADE_FAILED');
    slot.addError(1, 0, odd);
  });
  const commands = [1, 2].map((amount) => codec.encodeCommand({ name: 'pay', args: amount }));
  expect(notes?.describe(commands)).toStrictEqual({
    commands: [
      { name: 'remind', args, isTimer: true },
      { name: 'remind', args: undefined, isTimer: true, error: odd },
      { name: 'pay', args: 1 },
      { name: 'pay', args: 2, error: odd },
    ],
    hooks: [
      { name: 'sessionEnded', args: '3.0' },
      { name: 'deploy', args: { release: 'a', to: 2 }, error: 'RSL_UPGRADE_FAILED' },
    ],
  });
});

test('a long error code counts towards the size of the notes', () => {
  const notes = notesOf((slot) => slot.addError(0, 0, 'x'.repeat(100_000)));
  expect(notes?.bytes).toBeGreaterThan(100_000);
});

// Each note holds a copy of its code, and packing throws at 4 GiB.
test('the error code of a timer or hook is cut to 4,096 characters, like that of a command', () => {
  const code = 'x'.repeat(1_000_000);
  const notes = notesOf((slot) => {
    slot.addTimer(timerWith(undefined), code);
    slot.addHook('sessionEnded', '3.0', code);
  });
  expect(notes?.bytes).toBeLessThan(10_000);
  const error = code.slice(0, 4_096);
  expect(notes?.describe([])).toMatchObject({ commands: [{ error }], hooks: [{ error }] });
});

// No command can free them, so in the heap they would take the room of the state.
test.each<[string, (notes: CallLog['notes'], i: number) => void]>([
  ['timers', (notes, i) => notes.addTimer(timerWith({ order: i }), undefined)],
  ['hooks', (notes, i) => notes.addHook('sessionEnded', `${i}.0`, undefined)],
  ['failed calls', (notes, i) => notes.addError(i, 0, 'overdrawn')],
])('the notes of 50,000 %s keep less than 1 MiB of heap', (_, add) => {
  const measure = (): number => (collectGarbage(), process.memoryUsage().heapUsed);
  const slots = Array.from({ length: 50 }, () =>
    notesOf((notes) => {
      for (let i = 0; i < 1_000; i += 1) add(notes, i);
    }),
  );
  const withNotes = measure();
  slots.length = 0;
  expect(withNotes - measure()).toBeLessThan(2 ** 20);
});
