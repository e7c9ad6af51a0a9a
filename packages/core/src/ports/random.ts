/** Re-exports `Random`, which is declared in `paxos/` because `paxos/` may not import `ports/`. */
export type { Random } from '../paxos/random.ts';
