/** Builds a member's report about itself, and the leader's report of each member's lag. */
import type { ReplicaStatus } from '@rsl/core';
import type { AdminTarget } from '../api.ts';
import type { MemberReport } from '../overview.ts';
import { announcedAlarmsMax, sanitizeMessage } from './announcement.ts';

export function ownReportOf(
  target: AdminTarget,
  status: ReplicaStatus,
): Omit<MemberReport, 'startedAtMs' | 'version'> {
  const { replica, snapshots } = target;
  const { alarms, log } = status;
  const tls = target.tlsStatus?.();
  const expiries = [tls?.expiresAt, tls?.caExpiresAt].flatMap((date) => date?.getTime() ?? []);
  const newest = snapshots?.list[0];
  return {
    state: status.state,
    slots: {
      first: status.firstSlot,
      executedThrough: status.executedThrough,
      // "Dispatched" means decided and handed to the state machine.
      decidedThrough: status.dispatchedThrough,
      proposedThrough: status.proposedThrough,
      inFlightMax: replica.limits.slotsInFlightMax,
    },
    // A log in memory has infinite space, which JSON cannot represent.
    disk: { usedBytes: log.bytesUsed, freeBytes: Math.min(log.bytesFree, Number.MAX_SAFE_INTEGER) },
    certificateExpiresAtMs: expiries.length === 0 ? undefined : Math.min(...expiries),
    newestSnapshot: newest && { slot: newest.slot, bytes: newest.bytes },
    snapshotOperations: snapshots?.operations ?? [],
    alarms: alarms
      .slice(0, announcedAlarmsMax)
      .map(({ kind, message }) => ({ kind, message: sanitizeMessage(message) })),
  };
}

/** Returns each member's number of decided but unexecuted slots. Empty except on the leader. */
export function lagSlotsOf({ dispatchedThrough, members }: ReplicaStatus): Record<number, number> {
  const lagSlots: Record<number, number> = {};
  for (const { id, progress } of members) {
    if (progress?.executedThrough === undefined) continue;
    lagSlots[id] = Math.max(0, dispatchedThrough - progress.executedThrough);
  }
  return lagSlots;
}
