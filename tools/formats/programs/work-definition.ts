/** The timers, effects and commands that the two machines of work-fixture.ts have in common. */
import { ApplicationError, effect, timer } from '@rsl/node';

/** The time of the timers that stay pending. */
export const distantTimeMs = Date.UTC(3000, 0, 1);

export const effects = { deliver: effect<string>() };
export const timers = {
  remind: timer<string>(),
  failLater: timer<string>(),
  hang: timer<string>(),
};

type Schedule = Record<keyof typeof timers, (text: string) => unknown>;

/** The part of a handler's context that these commands use. */
interface Context {
  readonly slot: number;
  readonly effects: { deliver(text: string): unknown };
  readonly timers: { at(timeMs: number): Schedule; after(delayMs: number): Schedule };
}

/** `note` stores a text in the state. */
export const workCommands = <State>(note: (state: State, text: string) => unknown) => ({
  /** Leaves a pending timer, a timer that is set aside, and an effect. */
  begin(state: State, phase: string, context: Context): void {
    note(state, phase);
    context.timers.at(distantTimeMs).remind(phase);
    context.timers.after(0).failLater(phase);
    context.effects.deliver(phase);
  },
  remind: (state: State, text: string): void => void note(state, text),
  failLater(_: State, phase: string): void {
    throw new ApplicationError('FAILED', `failed in the phase ${phase}`);
  },
  scheduleHang: (_: State, text: string, context: Context): void =>
    void context.timers.after(1).hang(text),
  /** Stands for a handler that stops the group. An operator skips its slot. */
  hang: (state: State, _: string, { slot }: Context): void => void note(state, `hang ${slot}`),
});
