/** Helpers for `@rsl/simulator`. Applications must not import them. */
export { EventQueue } from './event-queue.ts';
export { valueBytesOf } from './memory-disk.ts';
export type { RemovalReason } from './memory-snapshot-disk.ts';
export { MemoryEndpoint, MemoryTransport } from './memory-transport.ts';
