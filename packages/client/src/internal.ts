/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { resolveUsers } from './access/users.ts';
export { AdminChannel } from './admin/admin-channel.ts';
export { type BufferHolder, budgetOf, type MemoryAccount, MemoryBudget } from './memory-budget.ts';
export { GroupRouter } from './routing/group-router.ts';
export { createLocalWatchers, localWatches } from './watches/local-watches.ts';
export { shareOf, type WorkLane, WorkShare } from './work-share.ts';
