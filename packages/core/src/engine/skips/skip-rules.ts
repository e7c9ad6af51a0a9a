/**
 * Decides from the members' reports how the skip of a slot goes on. Pure.
 *
 * A skip is a two-phase commit among all members, because a single one can have acknowledged the
 * slot's calls. Once every member proves that it has never finished the slot, each *records* that
 * it never will. Once every member reports that record, the skip is *agreed*. A member that has
 * finished the slot never records, so whoever sees such a member may withdraw its own record. See
 * docs/decisions/skipped-slots.md.
 */
import type { SkipObjection } from '../../api/skips.ts';
import type { SkipReport } from '../../codec/status-codec.ts';
import type { Membership, ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';

export interface MemberReport {
  readonly configuration: number;
  readonly executedThrough: Slot;
  /** The last slot in which the member may have voted. */
  readonly lastSlot: Slot;
  readonly skips: readonly SkipReport[];
}

export interface GroupReports {
  readonly self: ReplicaId;
  readonly membership: Membership;
  readonly quorumSize: number;
  /** Lacks the members that have not replied, or not with the log that the group knows. */
  readonly reports: ReadonlyMap<ReplicaId, MemberReport>;
}

export interface SkipRequest {
  readonly slot: Slot;
  /** The members that the operator has given up. */
  readonly without: ReadonlySet<ReplicaId>;
}

export type SkipStep =
  | { readonly kind: 'record' | 'commit' }
  | { readonly kind: 'refuse'; readonly reason: string }
  | { readonly kind: 'wait'; readonly objections: readonly SkipObjection[] };

type State = SkipReport['state'] | undefined;

const stateOf = (report: MemberReport | undefined, slot: Slot): State =>
  report?.skips.find((skip) => skip.slot === slot)?.state;

/** Returns a member that has got past the slot, and does not take part in its skip. */
export function findFinisher({ reports }: GroupReports, slot: Slot): ReplicaId | undefined {
  for (const [id, report] of reports)
    if (report.executedThrough >= slot && stateOf(report, slot) === undefined) return id;
  return undefined;
}

/** Call only if this replica has the request, and no member reports the skip as agreed. */
export function nextSkipStep(group: GroupReports, request: SkipRequest): SkipStep {
  const { membership, quorumSize, reports, self } = group;
  const { slot, without } = request;
  const finisher = findFinisher(group, slot);
  if (finisher !== undefined) return { kind: 'refuse', reason: finishedReason(finisher, slot) };
  const stateAt = (id: ReplicaId): State => stateOf(reports.get(id), slot);
  const all = membership.members.map(({ id }) => id);
  const awaited = all.filter((id) => !without.has(id));
  const voters = membership.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  const isRecorded = (id: ReplicaId): boolean => stateAt(id) === 'recorded';
  const hasProof = (id: ReplicaId): boolean => isRecorded(id) || stateAt(id) === 'unexecuted';
  const mayRecord = stateAt(self) === 'unexecuted' || (without.has(self) && !isRecorded(self));
  // That member has seen all proofs, which this one cannot if its list of members is outdated.
  if (mayRecord && all.some(isRecorded)) return { kind: 'record' };
  const hasAllReports = awaited.every((id) => reports.has(id));
  const hasQuorumReports = voters.filter((id) => reports.has(id)).length >= quorumSize;
  // New members may lack a slot of an earlier configuration, although it is decided.
  const isInNoLog =
    slot >= membership.firstSlot && [...reports.values()].every(({ lastSlot }) => lastSlot < slot);
  if (hasAllReports && hasQuorumReports && isInNoLog && !all.some(isRecorded))
    return { kind: 'refuse', reason: `slot ${slot} is in no member's log; check the number` };
  // Members that were given up must take part as far as a quorum needs them, or they could go on
  // as a group of their own.
  const takesPart = (id: ReplicaId): boolean => stateAt(id) !== undefined;
  const isQuorumAsked = voters.filter(takesPart).length >= quorumSize;
  const missing = all.filter((id) =>
    without.has(id) ? !isQuorumAsked && !takesPart(id) : !hasProof(id),
  );
  const objections = [
    ...missing.flatMap((id) => objectionOf(id, reports.get(id), request) ?? []),
    ...objectionsToMembers(group, request),
  ];
  if (missing.length > 0 || objections.length > 0) return { kind: 'wait', objections };
  if (mayRecord) return { kind: 'record' };
  const isComplete = awaited.every(isRecorded) && voters.filter(isRecorded).length >= quorumSize;
  return isComplete && isRecorded(self) ? { kind: 'commit' } : { kind: 'wait', objections };
}

const finishedReason = (member: ReplicaId, slot: Slot): string =>
  `member ${member} has finished slot ${slot}, so a skip could undo acknowledged calls. Give the ` +
  `members that fail in it as much memory and stack as member ${member}, and its version of Node`;

const overrideOf = (member: ReplicaId | 'ID', slot: Slot): string =>
  `add --without ${member} to \`rsl skip\`, or list it in skipWithout (--skip-without) next to ` +
  `the skip option, which gives up any results that it has returned from slot ${slot} on`;

/** Returns why the member holds up the skip, unless that is about to pass by itself. */
function objectionOf(
  member: ReplicaId,
  report: MemberReport | undefined,
  { slot, without }: SkipRequest,
): SkipObjection | undefined {
  const state = stateOf(report, slot);
  if (state === 'checking') return undefined;
  const override = overrideOf(member, slot);
  const giveUp = without.has(member) ? 'A quorum needs it' : `Only if it is gone, ${override}`;
  let problem = `has not answered, or has lost its log. Start it, or wait for it. ${giveUp}`;
  if (report !== undefined)
    problem = 'has not been asked yet, by `rsl skip` or by a restart with the skip option';
  if (state === 'uncertain')
    problem =
      'cannot tell whether it has finished the slot, as after a kill. If it gets past the slot ' +
      `with more memory, do not skip. Only if it cannot, ${override}`;
  return { member, isFinal: state === 'uncertain', message: `member ${member} ${problem}` };
}

/** Everyone who can have finished the slot must be in this replica's list of members. */
function objectionsToMembers(
  { membership, reports, self }: GroupReports,
  { slot, without }: SkipRequest,
): SkipObjection[] {
  for (const [member, { configuration }] of reports)
    if (configuration > membership.number) {
      const message =
        `member ${member} knows a later list of members than member ${self}, so the members on ` +
        'that list must agree first';
      return [{ member, isFinal: false, message }];
    }
  if (slot >= membership.firstSlot) return [];
  const { members, previous } = membership;
  const removed = previous.filter(({ store }) => members.every((other) => other.store !== store));
  if (without.size > 0 && removed.every(({ id }) => without.has(id))) return [];
  const names = removed.map(({ id }) => id).join(', ') || 'none in the last change';
  const message =
    `the members have changed since slot ${slot}, and a removed member (${names}) cannot be ` +
    `asked. If none has finished the slot, then for each of them, or else for any one member, ` +
    overrideOf('ID', slot);
  return [{ member: self, isFinal: true, message }];
}
