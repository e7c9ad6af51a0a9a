/** Helpers for `@rsl/simulator` and for RSL's own tests. Applications must not import them. */
export { EventQueue } from './event-queue.ts';
export { valueBytesOf } from './memory-disk.ts';
export { MemoryTransport } from './memory-transport.ts';
