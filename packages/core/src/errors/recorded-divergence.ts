/** The error with which a replica refuses calls if it starts with a recorded divergence. */
import type { RecordedDivergence } from '../paxos/log-record.ts';
import { DivergedError } from './errors.ts';

export function recordedDivergenceError(recorded: RecordedDivergence): DivergedError {
  const remedy =
    'it serves again once it has a state that a quorum agrees with, so start any member that is ' +
    'down. If this error continues while a quorum is serving and no snapshot is on its way, stop ' +
    'the replica, move aside any state that its state machine keeps on disk and the snapshots ' +
    `that it saved after slot ${recorded.suspectAfter}, and start it again`;
  return new DivergedError({ ...recorded, verdict: 'unknown', others: [] }, remedy);
}
