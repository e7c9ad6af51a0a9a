/**
 * In-memory stores and transports, and other helpers for tests. Nothing here is durable.
 *
 * @module @rsl/core/testing
 */
export { startReplicaWithInProcessWorker } from './in-process-worker.ts';
export { type Envelope, FrameWriter, readFrame } from '../codec/frame.ts';
export * from './digest-machine.ts';
export { StandaloneLog, StandaloneMachine } from './standalone-machine.ts';
export { type PendingAppend, MemoryDisk } from './memory-disk.ts';
export type { ClientDirection } from './memory-client-connection.ts';
export { MemoryClientNetwork, type MemoryClientNetworkOptions } from './memory-client-network.ts';
export { memoryLog, type MemoryLogOptions } from './memory-log-store.ts';
export { MemorySnapshotDisk } from './memory-snapshot-disk.ts';
export { memorySnapshots, type IoDelay } from './memory-snapshot-store.ts';
export {
  type DeliveryPolicy,
  MemoryNetwork,
  type MemoryNetworkOptions,
  memoryTransport,
} from './memory-transport.ts';
export * from './seeded-random.ts';
export { SimulatedClock } from './simulated-clock.ts';
export { overrideLimits } from './override-limits.ts';
export { type LinkClock, SimulatedLinks, type TrafficFilter } from './simulated-links.ts';
