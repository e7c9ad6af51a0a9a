import {
  type LaggingMember,
  type ChangeCallOptions,
  type ChangeResult,
  type ConfigChange,
  configChange,
  type GroupMember,
  type GroupStatus,
  type MembersEdit,
} from '@rsl/config-change';
import type { Logger } from '@rsl/core';

/** One moment of the group, for people and for JSON. */
export interface MembersState extends GroupStatus {
  readonly members: readonly (GroupMember & { readonly lagSlots: number })[];
  /** Whom the change waits for that this server leads, or was asked for. */
  readonly changeWaitingFor: readonly LaggingMember[];
}

/** What clients may ask of the members, and have changed. */
export class MembersAdmin {
  readonly layer: ConfigChange;
  /** Resolves when this replica was removed, and nobody needs it any more. */
  readonly retired: Promise<void>;
  readonly #logger: Logger;
  #waits: readonly LaggingMember[] = [];

  constructor(logger: Logger, options: { readonly renewsLostStores: boolean }) {
    this.#logger = logger;
    let onRetired = (): void => undefined;
    this.retired = new Promise((resolve) => {
      onRetired = resolve;
    });
    this.layer = configChange({ ...options, onRetired });
  }

  /** Undefined while this replica is in no group. */
  get state(): MembersState | undefined {
    const { group } = this.layer;
    if (group === undefined) return undefined;
    const newest = Math.max(0, ...group.members.map(({ through }) => through));
    const members = group.members.map((member) => {
      return { ...member, lagSlots: newest - member.through };
    });
    return { ...group, members, changeWaitingFor: group.change?.lagging ?? this.#waits };
  }

  /** See `ConfigChange.change`. */
  async change(edit: MembersEdit, call: ChangeCallOptions): Promise<ChangeResult> {
    const force = call.force === true;
    this.#logger.info({ event: 'members-change', edit, force }, 'a change of members is wanted');
    const onProgress = (waits: readonly LaggingMember[]): void => {
      this.#waits = waits;
    };
    try {
      return await this.layer.change(edit, { ...call, onProgress });
    } finally {
      this.#waits = [];
    }
  }
}
