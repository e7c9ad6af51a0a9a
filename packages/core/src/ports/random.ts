/** The randomness port. It is declared in `paxos/`, which must not import from here. */
export type { Random } from '../paxos/random.ts';
