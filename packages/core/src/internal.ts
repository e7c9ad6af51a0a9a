/**
 * Helpers that the other `@rsl` packages share. Applications and third-party adapters must not
 * import them. Removing or changing a helper is nevertheless a breaking change, because the `@rsl`
 * packages are released independently.
 */
export { createEmptyImage, type ImageChanges, toInitialStateImage } from './application/image.ts';
export { OfflineState, openEmpty } from './application/offline-state.ts';
export { resolveUsers } from './client/access/users.ts';
export {
  type BufferAccount,
  BufferBudget,
  type BufferHolder,
  defaultBufferBytesMax,
} from './client/buffer-budget.ts';
export { WorkShare } from './client/work-share.ts';
export {
  fingerprintOf,
  membershipCookieBytesMax,
  decodeStopValue,
  createStopValue,
  type Stop,
} from './codec/membership-codec.ts';
export { membershipToJsonObject, parseMembership } from './codec/membership-json.ts';
export { advanceToSnapshot } from './engine/recovery.ts';
export { checkNoDuplicateCore } from './errors/duplicate-core.ts';
export { applyMigration, checkLogIsUsable } from './migration/migrated-log.ts';
export { createOpenContext } from './migration/migration-options.ts';
export { checkLease } from './options.ts';
export { zeroDelayLinks } from './paxos/links/link-view.ts';
export { SendWindow } from './paxos/links/send-window.ts';
export { TransferTimer } from './paxos/links/transfer-timer.ts';
export { sameInitialState } from './paxos/membership.ts';
export { MultiPaxos } from './paxos/multi-paxos.ts';
export { emptyRestoredState } from './paxos/protocol.ts';
export { Quorum } from './paxos/quorum.ts';
export type { PaxosSettings } from './paxos/settings.ts';
export { batchKindByte } from './paxos/value.ts';
export { callListener, guardLogger } from './ports/guarded-logger.ts';
export { startHelperProcess } from './ports/helper-process.ts';
export { LogSink, type LogSinkOptions } from './ports/log-sink.ts';
export { resolveLogger } from './ports/stderr-logger.ts';
export { checkOptionNames, type OptionNames, suggestName } from './suggest.ts';
export { workerEntryOf, resolveWorkerModule } from './ports/worker-entry.ts';
export { crc32 } from './codec/crc32.ts';
export { checkChangedInPlace } from './machine/initial-state.ts';
