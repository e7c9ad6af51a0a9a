/**
 * The types and interfaces needed to implement a store, a transport or a protocol extension.
 *
 * @module @rsl/core/protocol
 */
export {
  decodeMembership,
  encodeMembership,
  fingerprintOf,
  membershipCookieBytesMax,
  readStop,
  createStopValue,
  type Stop,
} from './codec/membership-codec.ts';
export type { GroupSettings } from './codec/group-settings.ts';
export type { Capabilities } from './codec/status-codec.ts';
export {
  membershipFromJson,
  membershipToJson,
  membershipToJsonObject,
  parseMembership,
} from './codec/membership-json.ts';
export type { Frame, FrameWriter } from './codec/frame.ts';
export * from './paxos/ballot.ts';
export * from './paxos/effect.ts';
export * from './paxos/input.ts';
export * from './paxos/links/link-view.ts';
export { SendWindow } from './paxos/links/send-window.ts';
export { TransferTimer } from './paxos/links/transfer-timer.ts';
export * from './paxos/log-record.ts';
export * from './paxos/membership.ts';
export * from './paxos/messages.ts';
export * from './paxos/peer-class.ts';
export * from './paxos/protocol.ts';
// The role of a client has the same name, and is exported by the main entry point.
export type { Role } from './paxos/protocol.ts';
export * from './paxos/quorum.ts';
export * from './paxos/slot.ts';
export * from './paxos/value.ts';
export * from './paxos/vote.ts';
export * from './ports/client-transport.ts';
export * from './ports/clock.ts';
export * from './ports/decided-log.ts';
export * from './ports/layer.ts';
export * from './ports/layer-outbox.ts';
export * from './ports/log-store.ts';
export * from './ports/logger.ts';
export * from './ports/factory.ts';
export * from './ports/random.ts';
export * from './ports/snapshot-store.ts';
export * from './ports/state-machine.ts';
export { callListener, guardLogger } from './ports/guarded-logger.ts';
export { startHelperProcess } from './ports/helper-process.ts';
export { LogSink, type LogSinkOptions } from './ports/log-sink.ts';
export { resolveLogger } from './ports/stderr-logger.ts';
export * from './ports/transport.ts';
export { createEmptyImage, type ImageChanges, toInitialStateImage } from './application/image.ts';
export { OfflineState } from './application/offline-state.ts';
export { applyMigration, checkLogIsUsable } from './migration/migrated-log.ts';
export { createOpenContext } from './migration/migration-options.ts';
export { MultiPaxos } from './paxos/multi-paxos.ts';
export type { PaxosSettings } from './paxos/settings.ts';
export { advanceToSnapshot } from './engine/recovery.ts';
export { checkOptionNames, type OptionNames, suggestName } from './suggest.ts';
export { workerEntryOf } from './worker/worker-entry.ts';
export { checkLease } from './options.ts';
export { checkSameCore, coreUrl } from './errors/duplicate-core.ts';
