/** What the replica's end of a client connection needs from the server that accepted it. */
import type { Replica, Role } from '@rsl/core';
import type { WorkShare } from '@rsl/core/internal';
import type { ClientConnection } from '@rsl/core/protocol';
import type { LeaderHint } from '../../protocol/client-messages.ts';
import type { AccessControl } from '../access/access-control.ts';
import type { Administer } from '../admin-requests.ts';
import type { MemoryBudget } from '../budgets/memory-budget.ts';
import type { Queries } from '../query-machine.ts';
import type { WatchHub } from '../watches/watch-hub.ts';

export interface GatewayContext {
  readonly replica: Pick<
    Replica,
    'barrier' | 'confirm' | 'executedThrough' | 'id' | 'limits' | 'relay' | 'status'
  >;
  /** The name of the replica's group. */
  readonly group: string;
  readonly connection: ClientConnection;
  /** Runs a query on the state machine. Undefined if the state machine does not support queries. */
  readonly queries: Queries | undefined;
  /** Returns the role that a client needs for a query. */
  readonly queryRole?: ((query: Uint8Array) => Role | undefined) | undefined;
  /** See `Welcome.queryTimeoutMs`. */
  readonly queryTimeoutMs?: number | undefined;
  readonly hub?: WatchHub | undefined;
  readonly administer?: Administer | undefined;
  readonly access: AccessControl;
  readonly leaderHint: () => LeaderHint;
  /** Divides memory among the connections. */
  readonly budget: MemoryBudget;
  /** Divides time among the connections. */
  readonly share: WorkShare;
  readonly onClosed: () => void;
}
