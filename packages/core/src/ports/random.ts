/** Re-exports `Random`. It is declared in `paxos/`, which must not import from `ports/`. */
export type { Random } from '../paxos/random.ts';
