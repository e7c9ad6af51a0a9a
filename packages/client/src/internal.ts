/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { resolveUsers } from './access/users.ts';
export {
  type BufferAccount,
  BufferBudget,
  type BufferHolder,
  defaultBufferBytesMax,
} from './buffer-budget.ts';
export { GroupRouter } from './routing/group-router.ts';
export { createLocalWatchers, localWatches } from './watches/local-watches.ts';
export { WorkShare } from './work-share.ts';
