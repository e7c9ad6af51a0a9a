/**
 * In-memory stores and transports, a simulated clock, and conformance tests for custom stores,
 * transports and state machines, usable with any test runner. Nothing here is durable.
 *
 * @module @rsl/testing
 */
export * from './digest-machine.ts';
export { MemoryDisk } from './memory-disk.ts';
export { MemoryClientNetwork } from './memory-client-network.ts';
export { memoryLog, type MemoryLogOptions } from './memory-log-store.ts';
export { MemorySnapshotDisk } from './memory-snapshot-disk.ts';
export { memorySnapshots } from './memory-snapshot-store.ts';
export {
  type DeliveryPolicy,
  MemoryNetwork,
  type MemoryNetworkOptions,
  memoryTransport,
} from './memory-transport.ts';
export * from './seeded-random.ts';
export { SimulatedClock } from './simulated-clock.ts';
export { SimulatedLinks, type TrafficFilter } from './simulated-links.ts';
export type { ConformanceCase, StoreOwner } from './conformance/case.ts';
export { clientTransportCases } from './conformance/client-transport-cases.ts';
export type {
  ClientNetworkFactory,
  ClientNetworkUnderTest,
} from './conformance/client-transport-fixture.ts';
export { transportCases } from './conformance/transport-cases.ts';
export type {
  TransportCase,
  TransportUnderTest,
  TransportFactory,
} from './conformance/transport-fixture.ts';
export {
  failingLogStoreCases,
  fullDiskLogCases,
  logStoreCases,
} from './conformance/log-store-cases.ts';
export { type LostTailLogStore, lostTailLogCases } from './conformance/log-store-tail-cases.ts';
export type {
  FailingLogStore,
  FillableLogStore,
  FailingLogStoreFactory,
  FillableLogStoreFactory,
  LogStoreFactory,
} from './conformance/log-store-fixture.ts';
export {
  corruptSnapshotCases,
  fullDiskSnapshotCases,
  snapshotStoreCases,
} from './conformance/snapshot-store-cases.ts';
export type {
  CorruptibleSnapshotStore,
  FillableSnapshotStore,
  FillableSnapshotStoreFactory,
  SnapshotStoreFactory,
} from './conformance/snapshot-store-fixture.ts';
export {
  type StateMachineUnderTest,
  type StateMachineFactory,
  stateMachineCases,
} from './conformance/state-machine-cases.ts';

// With `declaration: true`, the compiler names these in the inferred types of a user's exports.
export type { Factory } from '@rsl/core';
export type {
  LogStore,
  OpenContext,
  ProcessContext,
  SnapshotStore,
  Transport,
} from '@rsl/core/protocol';
