/**
 * Conformance tests for custom stores, transports and state machines, usable with any test runner.
 *
 * @module @rsl/core/conformance
 */
export type { ConformanceCase } from './case.ts';
export { clientTransportCases } from './client-transport-cases.ts';
export type { ClientNetworkFactory, ClientNetworkUnderTest } from './client-transport-fixture.ts';
export { transportCases } from './transport-cases.ts';
export type { TransportUnderTest, TransportFactory } from './transport-fixture.ts';
export { failingLogStoreCases, fullDiskLogCases, logStoreCases } from './log-store-cases.ts';
export { type LostTailLogStore, lostTailLogCases } from './log-store-tail-cases.ts';
export type {
  FailingLogStore,
  FillableLogStore,
  FailingLogStoreFactory,
  FillableLogStoreFactory,
  LogStoreFactory,
} from './log-store-fixture.ts';
export { fullDiskSnapshotCases, snapshotStoreCases } from './snapshot-store-cases.ts';
export type {
  FillableSnapshotStore,
  FillableSnapshotStoreFactory,
  SnapshotStoreFactory,
} from './snapshot-store-fixture.ts';
export {
  type StateMachineUnderTest,
  type StateMachineFactory,
  stateMachineCases,
} from './state-machine-cases.ts';
