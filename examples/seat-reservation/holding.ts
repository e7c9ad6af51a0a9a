/** The slice in which a customer holds a seat for a limited time. */
import { ApplicationError, defineSlice, timer } from '@rsl/node';
import { z } from 'zod';
import { claim, state } from './state.ts';

export const holding = defineSlice(state, {
  schemas: { hold: claim.extend({ holdMs: z.int().positive() }) },
  timers: { release: timer<number>() },
  roles: { release: 'internal' },
  commands: {
    hold({ bookings, holds }, { holdMs, seat, token }, { timers }) {
      const owner = bookings.get(seat) ?? holds.get(seat);
      if (!owner) holds.set(seat, { token, expiry: timers.after(holdMs).release(seat) });
      else if (owner.token !== token) throw new ApplicationError('taken', `seat ${seat} is taken`);
      return { seat };
    },
    release: ({ holds }, seat) => void holds.delete(seat),
  },
});
