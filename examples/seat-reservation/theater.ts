/** The state machine: a customer holds a seat for a limited time, and then books it. */
import { ApplicationError, defineMachine, effect, timer, type TimerId } from '@rsl/node';
import { z } from 'zod';

// The customer makes up the token and repeats it in a retry, so both commands are safe to repeat.
const claim = z.object({ seat: z.int().min(1).max(120), token: z.uuid() });

export const theater = defineMachine({
  module: import.meta.url,
  state: () => ({
    holds: new Map<number, { token: string; expiry: TimerId }>(),
    bookings: new Map<number, { token: string; email: string }>(),
  }),
  schemas: {
    hold: claim.extend({ holdMs: z.int().positive() }),
    book: claim.extend({ email: z.email().max(254) }),
  },
  effects: { sendEmail: effect<{ to: string; text: string }>() },
  timers: { release: timer<number>() },
  roles: { release: 'internal' },
  commands: {
    hold({ bookings, holds }, { holdMs, seat, token }, { timers }) {
      const owner = bookings.get(seat) ?? holds.get(seat);
      if (owner === undefined)
        holds.set(seat, { token, expiry: timers.after(holdMs).release(seat) });
      else if (owner.token !== token) throw new ApplicationError('taken', `seat ${seat} is taken`);
      return { seat };
    },
    book({ bookings, holds }, { email, seat, token }, { effects, timers }) {
      if (bookings.get(seat)?.token === token) return { seat, email: bookings.get(seat)?.email };
      if (holds.get(seat)?.token !== token)
        throw new ApplicationError('not-held', `you do not hold seat ${seat}; holds expire`);
      timers.cancel(holds.get(seat)?.expiry);
      holds.delete(seat);
      bookings.set(seat, { token, email });
      effects.sendEmail({ to: email, text: `Seat ${seat} is yours. Enjoy the show!` });
      return { seat, email };
    },
    release: ({ holds }, seat: number) => void holds.delete(seat),
  },
  queries: {
    seats: ({ bookings, holds }) => ({ held: [...holds.keys()], sold: [...bookings.keys()] }),
  },
});
