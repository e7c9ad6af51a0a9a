/** The server side of membership administration, used by RSL.MEMBERS and INFO. */
import type {
  LaggingMember,
  ChangeCallOptions,
  ChangeResult,
  ConfigChange,
  GroupMember,
  GroupStatus,
  MembersEdit,
} from '@rsl/config-change';
import type { Logger, ReplicaStatus } from '@rsl/core';

/** The group's status as reported by `ConfigChange`, with each member's lag added. */
export interface MembersState extends GroupStatus {
  readonly members: readonly (GroupMember & { readonly lagSlots: number })[];
  /** The members that must catch up before the pending membership change can take effect. */
  readonly changeBlockers: readonly LaggingMember[];
}

/** The reply to RSL.MEMBERS LIST. */
export interface MembersReport extends MembersState, Pick<ReplicaStatus, 'alarms' | 'settings'> {
  readonly members: readonly (MembersState['members'][number] & {
    /** The highest application version that the member allows. Undefined until it replies. */
    readonly applicationVersion: number | undefined;
  })[];
}

export class MembersAdmin {
  /** Implements membership changes. */
  readonly layer: ConfigChange;
  readonly #logger: Logger;
  /** The members that the `change` call in progress is waiting for. */
  #lagging: readonly LaggingMember[] = [];

  constructor(layer: ConfigChange, logger: Logger) {
    this.layer = layer;
    this.#logger = logger;
  }

  /** The members and their lag. Undefined until this replica is in a group. */
  get state(): MembersState | undefined {
    const { group } = this.layer;
    if (group === undefined) return undefined;
    // `through` is the member's reported progress: it has all slots up to that one.
    const highestSlot = Math.max(0, ...group.members.map(({ through }) => through));
    const members = group.members.map((member) => {
      return { ...member, lagSlots: highestSlot - member.through };
    });
    return { ...group, members, changeBlockers: group.change?.lagging ?? this.#lagging };
  }

  async change(edit: MembersEdit, options: ChangeCallOptions): Promise<ChangeResult> {
    const force = options.force === true;
    this.#logger.info({ event: 'members-change', edit, force }, 'membership change requested');
    const onProgress = (lagging: readonly LaggingMember[]): void => {
      this.#lagging = lagging;
    };
    try {
      return await this.layer.change(edit, { ...options, onProgress });
    } finally {
      this.#lagging = [];
    }
  }
}
