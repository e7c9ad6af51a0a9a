/** Lets an operator list, retry and drop the work that is set aside. */
import { type CallOptions, InvalidOptionError, type Replica } from '@rsl/core';
import { checkInteger, checkOptionNames } from '@rsl/core/protocol';
import { machineCodec } from '../codec/machine-codec.ts';
import type { PendingWork } from './pending-work.ts';
import {
  firstReportOf,
  proposeReport,
  type ReportTarget,
  type Update,
  updateKinds,
} from './work-commands.ts';
import { isSetAside, payloadOf } from './work-item.ts';

/** Work that has failed. It stays, and does not run, until it is retried or dropped. */
export interface SetAsideWork {
  /** For a timer, its `TimerId`. */
  readonly id: number;
  /** A `session` is a call of the `sessionEnded` hook. */
  readonly kind: 'timer' | 'session' | 'effect';
  /** The name of the command, hook or effect. */
  readonly name: string;
  /** The command's argument, the session's ID, or the effect's payload. */
  readonly args: unknown;
  /**
   * The code of an ApplicationError or an RslError, or the name of another exception. It is
   * RSL_SLOT_SKIPPED for work in a skipped slot, and `leader-died` for an effect.
   */
  readonly error: string;
  /** The start of the error's message. Only 1,000 items at a time keep theirs. */
  readonly message: string | undefined;
}

/** Options for `SetAside.list`. */
export interface ListSetAsideOptions extends CallOptions {
  /** Lists only the items with a higher ID. Default: 0. */
  readonly after?: number;
  /** The number of items to list at most: 1 to 10,000, default 1,000. */
  readonly limit?: number;
}

/**
 * The work that is set aside. `retry` and `drop` ignore the IDs of other work, so a call that has
 * failed can be repeated. Both resolve with the number of items that they have changed.
 */
export interface SetAside {
  /** Lists the items in the order of their IDs. It reads as a linearizable query does. */
  list(options?: ListSetAsideOptions): Promise<SetAsideWork[]>;
  /** Runs the items again. One that fails again is set aside again, under the same ID. */
  retry(ids: readonly number[]): Promise<number>;
  /** Removes the items for good. */
  drop(ids: readonly number[]): Promise<number>;
}

/** The part of a replica that is needed to manage the work that is set aside. */
export type SetAsideReplica = ReportTarget & Pick<Replica, 'barrier'>;

const listOptionNames = { after: true, limit: true, signal: true, timeoutMs: true };

export function createSetAside(replica: SetAsideReplica, getWork: () => PendingWork): SetAside {
  const update = async (kind: number, ids: readonly number[]): Promise<number> => {
    if (!Array.isArray(ids) || !ids.every(Number.isSafeInteger))
      throw new InvalidOptionError('ids', 'expected an array of IDs from setAside.list()');
    const updates = ids.map((id): Update => [kind, id, 0]);
    let count = 0;
    while (updates.length > 0) {
      const report = updates.splice(0, firstReportOf(updates, replica).length);
      count += machineCodec().decodeResult(await proposeReport(replica, report)) as number;
    }
    return count;
  };
  const list = async (options: ListSetAsideOptions = {}): Promise<SetAsideWork[]> => {
    checkOptionNames(options, listOptionNames);
    const { after = 0, limit = 1_000, ...callOptions } = options;
    checkInteger('after', after, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('limit', limit, 1, 10_000);
    await replica.barrier('linearizable', callOptions);
    const { items, localMessages } = getWork();
    const listed: SetAsideWork[] = [];
    for (const item of items.values()) {
      if (item.id <= after || !isSetAside(item)) continue;
      const { id, kind, name, status } = item;
      const message = status.message ?? localMessages.get(id)?.text;
      listed.push({ id, kind, name, args: payloadOf(item), error: String(status.error), message });
      if (listed.length === limit) break;
    }
    return listed;
  };
  return {
    list,
    retry: (ids) => update(updateKinds.retried, ids),
    drop: (ids) => update(updateKinds.dropped, ids),
  };
}
