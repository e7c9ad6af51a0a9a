/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { resolveUsers } from './gateway/access/users.ts';
export { AdminChannel } from './client/admin-channel.ts';
export {
  type BufferHolder,
  budgetOf,
  type MemoryAccount,
  MemoryBudget,
} from './gateway/budgets/memory-budget.ts';
export { GroupRouter } from './gateway/group-router.ts';
export { createLocalWatchers, localWatches } from './local-watches.ts';
export { resolveConnector } from './connect.ts';
export {
  combineTlsControls,
  defaultGroup,
  describeValue,
  hasMethod,
  isRecord,
  parseHostPort,
  withOptionPrefix,
} from './shared-options.ts';
