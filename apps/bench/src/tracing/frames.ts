/** The two messages that decide a slot, told by their first bytes: see docs/reference/wire-format.md. */

const paxosChannel = 0;
const [phase2a, phase2b] = [3, 4];
/** Behind the frame's header and a ballot; in a 2a, behind the ballot's first slot as well. */
const throughAt = 32 + 10;
const slotAt = throughAt + 8;

/** The slot that this frame proposes a value for, if it is a 2a. */
export const proposedSlotOf = (head: Uint8Array): number | undefined =>
  isOfKind(head, phase2a) ? u64At(head, slotAt) : undefined;

/** The last slot that this frame votes for, if it is a 2b. */
export const votedThroughOf = (head: Uint8Array): number | undefined =>
  isOfKind(head, phase2b) ? u64At(head, throughAt) : undefined;

const isOfKind = (head: Uint8Array, kind: number): boolean =>
  head[2] === paxosChannel && head[3] === kind;

function u64At(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = 7; i >= 0; i -= 1) value = 256 * value + (bytes[at + i] ?? 0);
  return value;
}
