/**
 * On the leader, chooses how much *due work* each slot may run: the handlers that no caller has
 * sent, such as timers. One slot in flight at a time is that work's *share*, and gets half of the
 * time since the previous share. The other slots run only handlers that are known to be quick.
 *
 * The time of a handler can change with its data, so each burst also starts with small quotas.
 */
import type { DueCost } from '../../boundary.ts';
import { encodeQuotas } from '../../codec/due-quotas.ts';
import { batchMsMax } from '../../codec/sub-batch.ts';
import type { ReplicaView } from '../../paxos/protocol.ts';
import type { Slot } from '../../paxos/slot.ts';

const shareMsMax = 100;
/** The time for due work in a slot that is not a share. */
const otherSlotMs = 2;
/** A share's quota for a name that has never been timed, and for one at the start of a burst. */
const untimedQuota = 4;
const burstStartQuota = 8;
/** At the start of a burst, this many other slots in flight may each run one quick handler. */
const burstStartSlots = 4;

export class QuotaPlanner {
  #shareSlot: Slot = 0;
  #shareAtMs = -Infinity;
  /** The slots since the last share for which a timer was due. */
  #dueSlotCount = 0;

  /** Call when this replica starts to lead. Its last share may never have been decided. */
  reset(): void {
    this.#shareSlot = 0;
  }

  /** Returns the encoded quotas of the next slot, which the caller must propose. */
  planSlot(
    costs: readonly DueCost[],
    slots: Pick<ReplicaView, 'executedThrough' | 'proposedThrough'>,
    isTimerDue: boolean,
    nowMs: number,
  ): Uint8Array {
    if (slots.executedThrough < this.#shareSlot) return this.#planOtherSlot(costs, isTimerDue);
    const shareMs = Math.min(shareMsMax, Math.max(batchMsMax, (nowMs - this.#shareAtMs) / 2));
    this.#shareSlot = slots.proposedThrough + 1;
    this.#shareAtMs = nowMs;
    this.#dueSlotCount = 0;
    const quotas = costs.map(({ burstQuota, callMs, key }) => {
      const fitting = Math.max(1, Math.round(shareMs / callMs));
      return { key, quota: Math.min(fitting, Math.max(burstStartQuota, burstQuota)) };
    });
    return encodeQuotas(quotas, untimedQuota);
  }

  #planOtherSlot(costs: readonly DueCost[], isTimerDue: boolean): Uint8Array {
    if (isTimerDue) this.#dueSlotCount += 1;
    const startQuota = this.#dueSlotCount <= burstStartSlots ? 1 : 0;
    const quotas = costs.map(({ burstQuota, callMs, key }) => {
      const fitting = Math.floor(otherSlotMs / callMs);
      return { key, quota: Math.min(fitting, Math.max(startQuota, burstQuota)) };
    });
    return encodeQuotas(quotas, /* unlistedQuota */ 0);
  }
}
