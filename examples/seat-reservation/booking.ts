/** The slice in which a customer books a seat that they hold. */
import { ApplicationError, defineSlice, effect } from '@rsl/node';
import { z } from 'zod';
import { claim, state } from './state.ts';

export const booking = defineSlice(state, {
  schemas: { book: claim.extend({ email: z.email().max(254) }) },
  effects: { sendEmail: effect<{ to: string; text: string }>() },
  commands: {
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
  },
  queries: {
    seats: ({ bookings, holds }) => ({ held: [...holds.keys()], sold: [...bookings.keys()] }),
  },
});
