/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { callNameOf } from './codec/call-format.ts';
export { callsByName, createCallProxy } from './definition/calls.ts';
export { type Subscriber, Watchers } from './definition/watchers.ts';
export { chargeScan, chargeSteps, takeSteps } from './guards/early-steps.ts';
export { callSitesOf } from './guards/call-sites.ts';
export { checkSupport } from './patches/check-support.ts';
export type { CopyGuards } from './patches/copy-guards.ts';
export type { Guard, Source } from './guards/determinism.ts';
export { GuardError, NondeterminismError } from './guards/guard-error.ts';
export { findLimitError, throwIfLimit } from './guards/runtime-limits.ts';
export { defaultQueryTimeoutMs, hasWatchdogThread, pollsLeft } from './patches/time-limit.ts';
export { definitionOfCopy } from './releases/copy-definition.ts';
export { contextMembers } from './execution/context.ts';
export { pushException, pushDecodeError } from './execution/command-errors.ts';
export { MachineCodec, resultKinds } from './codec/machine-codec.ts';
export { CallCoalescer } from './multicalls/call-coalescer.ts';
export { checkSavedState } from './storage/check-saved-state.ts';
export { batchesOf, DecodedRows, inBatches, RowBatch, type RowCell } from './storage/row-batch.ts';
export { readSavedItems, type StateVisitor, walkSavedState } from './storage/saved-state.ts';
export { mixLeaf, mixPrimitive } from './state/checksum.ts';
export type { ContainerKind } from './values/value-walker.ts';
export { propertyPath } from './values/contents.ts';
export { StateLoader } from './values/state-codec.ts';
export { CallRecorder, type RecordedCall } from './history/call-recorder.ts';
export type { ChangeRecorder } from './history/change-recorder.ts';
export { absent, tooLarge } from './history/stored-values.ts';
export { checkEffectHandlers } from './effects/effect-runner.ts';
export { testMachineFrom } from './testing/test-machine.ts';
export type { TestBackup } from './testing/slot-executor.ts';
export { workOf } from './work/pending-work.ts';
export { encodeReport, FollowUp, isReport, Report, updateKinds } from './work/work-commands.ts';
export { decodeRecord, isSetAside, payloadOf, type WorkItem } from './work/work-item.ts';
export {
  collectDefinitions,
  definitionOf,
  machineOf,
  moduleOf,
  ownReleaseOf,
  withCopies,
} from './define-machine.ts';
export type { MachineSource } from './define-machine.ts';
export type { AnyDefinition } from './definition/definition.ts';
export {
  type LoadedRelease,
  type MachineWatchdog,
  type ReleaseCopies,
  versionOf,
  withUncopied,
} from './releases/release-copies.ts';
export { UndoingMachine } from './undo/undoing-machine.ts';
export type { CallDifference } from './undo/recorded-call.ts';
