/**
 * The process that `bench instructions --api timers` runs under Callgrind. It keeps a number of
 * timers pending, and replaces random ones. It has no replicas, whose work would hide the timers'.
 */
import { setFlagsFromString } from 'node:v8';
import { defineMachine, testMachine, timer, type TimerId } from '@rsl/node';
import { setCounting } from './slots.ts';

export interface CountedTimers {
  readonly pending: number;
  /** How many timers are canceled, each with a new one scheduled, while instructions count. */
  readonly replaced: number;
}

const perCommand = 100;
const dayMs = 86_400_000;

export async function runCountedTimers({ pending, replaced }: CountedTimers): Promise<never> {
  setCounting('off');
  // Kept outside the state, so that only the timers count.
  const ids: TimerId[] = [];
  const machine = defineMachine({
    state: () => ({}),
    timers: { expire: timer<string>() },
    commands: {
      expire: (_state, _key: string) => {},
      replace(_state, _none: undefined, { random, timers }) {
        for (let n = 0; n < perCommand; n += 1) {
          const i = ids.length < pending ? ids.length : Math.floor(random() * pending);
          timers.cancel(ids[i]);
          ids[i] = timers.after(1 + random() * dayMs).expire(`order-${i}`);
        }
      },
    },
  });
  const tested = await testMachine(machine);
  async function replace(count: number): Promise<void> {
    for (let done = 0; done < count; done += perCommand) await tested.commands.replace();
  }
  await replace(pending + replaced);
  setFlagsFromString('--no-opt');
  setCounting('on');
  await replace(replaced);
  setCounting('off');
  const actual = tested.timers.length;
  if (actual !== pending) throw new Error(`${actual} timers are pending instead of ${pending}`);
  return process.exit();
}
