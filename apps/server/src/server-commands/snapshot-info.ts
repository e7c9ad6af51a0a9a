import type { SnapshotStatus } from '../snapshots/snapshot-tracker.ts';

/** What INFO says, by name. */
export type InfoFields = Readonly<Record<string, string | number>>;

/** As Redis calls what it saves. */
export function persistenceInfoFields(state: SnapshotStatus, startedAtMs: number): InfoFields {
  const { lastError, lastSave, inProgress } = state;
  return {
    rdb_bgsave_in_progress: inProgress.some(({ kind }) => kind === 'saving') ? 1 : 0,
    rdb_last_save_time: Math.floor((lastSave?.atMs ?? startedAtMs) / 1_000),
    rdb_last_bgsave_status: lastError === null ? 'ok' : 'err',
  };
}

export function snapshotInfoFields({
  retained,
  isSavingPaused,
  inProgress,
  counters,
}: SnapshotStatus): InfoFields {
  const [newest] = retained;
  const fields: Record<string, string | number> = {
    rsl_snapshots: retained.length,
    rsl_snapshot_slot: newest?.slot ?? 0,
    rsl_snapshot_bytes: newest?.bytes ?? 0,
    rsl_snapshot_digest: newest?.digest ?? 'none',
    rsl_snapshot_saving_paused: isSavingPaused ? 1 : 0,
  };
  for (const { kind, slot, bytes, bytesTotal } of inProgress) {
    fields[`rsl_snapshot_${kind}_slot`] = slot;
    fields[`rsl_snapshot_${kind}_bytes`] = bytes;
    if (bytesTotal !== undefined) fields[`rsl_snapshot_${kind}_bytes_total`] = bytesTotal;
  }
  for (const [name, count] of Object.entries(counters)) fields[`rsl_snapshots_${name}`] = count;
  return fields;
}
