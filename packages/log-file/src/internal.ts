/** Helpers for `@rsl/simulator`. Applications must not import them. */
export { WriterLoop } from './write/writer-loop.ts';
