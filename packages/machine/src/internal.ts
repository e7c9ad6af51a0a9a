/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { callNameOf } from './call-format.ts';
export { callsByName, createCallProxy } from './calls.ts';
export { NondeterminismError, runNotingClocks } from './determinism.ts';
export { pushException, pushDecodeError } from './command-errors.ts';
export {
  Completion,
  decodeEffect,
  encodeCompletion,
  isCompletion,
  payloadOf,
} from './effects/effect-codec.ts';
export { checkEffectHandlers } from './effects/effect-runner.ts';
export { outboxOf } from './effects/outbox.ts';
export { MachineCodec, resultKinds } from './machine-codec.ts';
export { CallCoalescer } from './multicalls/call-coalescer.ts';
export { propertyPath } from './values/contents.ts';
export { StateLoader } from './values/state-codec.ts';
