/**
 * Loses, repeats and reorders single frames, above the transport. TCP does none of that within a
 * connection, but the protocol must not depend on it: other transports may.
 */
import type { PeerIdentity } from '@rsl/core/protocol';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

/** The chance that a frame is affected, indexed by the level (intensity) of the fault. */
const faultPercent = {
  loss: [0, 1, 5, 20],
  duplicate: [0, 1, 5, 15],
  delay: [0, 1, 4, 20],
} as const;

/** Returns true if `receiver` should get the frame now. It may also get it later. */
export function admitFrame(
  context: FaultContext,
  from: PeerIdentity,
  receiver: SimProcess,
  frame: Uint8Array,
): boolean {
  const { faultProfile, isFaultPhase, random } = context;
  if (!isFaultPhase) return true;
  for (const kind of ['loss', 'delay', 'duplicate'] as const) {
    if (faultProfile[kind] === 0 || !random.chance(faultPercent[kind][faultProfile[kind]]))
      continue;
    context.recordFault(kind, from.id);
    if (kind !== 'loss')
      receiver.deliver(from, frame.slice(), random.nextInt(random.pick([3, 1_500])));
    return kind === 'duplicate';
  }
  return true;
}
