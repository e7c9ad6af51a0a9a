/**
 * The simulated operator of one group. It takes only steps that the guides describe, through the
 * public API, but it also repeats steps, abandons them halfway, and takes them without need.
 */
import { AddressChanges } from './address-changes.ts';
import { Backups } from './backups.ts';
import { Deploys } from './deploys.ts';
import { GroupCreation } from './group-creation.ts';
import { LimitChanges } from './limit-changes.ts';
import { MembershipChanges } from './membership-changes.ts';
import { NeedlessRepairs } from './needless-repairs.ts';
import { OperatorContext, type OperatorOptions } from './operator-context.ts';
import { Restarts } from './restarts.ts';
import { VersionChanges } from './version-changes.ts';

/** How long faults may hold up the creation of a group, or its growth to full size. */
const faultyCreationMsMax = 6_000;

export class Operator {
  readonly context: OperatorContext;
  readonly creation: GroupCreation;
  readonly membership: MembershipChanges;
  readonly versions: VersionChanges;
  readonly deploys: Deploys;
  readonly backups: Backups;
  readonly repairs: NeedlessRepairs;
  readonly #limits: LimitChanges;
  readonly #addresses: AddressChanges;
  readonly #restarts: Restarts;
  #hasCreatedGroup = false;

  constructor(options: OperatorOptions) {
    const context = (this.context = new OperatorContext(options));
    this.creation = new GroupCreation(context);
    this.membership = new MembershipChanges(context);
    const random = context.faults.random.fork('upgrades');
    this.versions = new VersionChanges(context, random);
    this.#limits = new LimitChanges(context, random);
    this.deploys = new Deploys(context);
    this.backups = new Backups(context);
    this.repairs = new NeedlessRepairs(context);
    this.#addresses = new AddressChanges(context);
    this.#restarts = new Restarts(context);
  }

  /** Faults may stall the creation, so it is required to complete only after `endFaults`. */
  async createGroup(endFaults: () => void): Promise<void> {
    const { faults, plan, processes, timeline } = this.context;
    const complete = async (goal: string, isDone: () => boolean): Promise<void> => {
      await timeline.runUntil(goal, isDone, faultyCreationMsMax);
      if (!isDone()) endFaults();
      await timeline.runUntil(goal, isDone);
    };
    const isGrowing = faults.random.fork('growth').chance(34 * plan.faultProfile.groupGrowth);
    const latecomers = isGrowing ? processes.splice(1) : [];
    this.creation.start();
    await complete('the group to be created', () => this.creation.isDone);
    let hasGrown = latecomers.length === 0;
    this.context.spawn(this.membership.grow(latecomers).then(() => (hasGrown = true)));
    await complete('the group to grow', () => hasGrown);
    this.#hasCreatedGroup = true;
  }

  /** Gives each procedure a chance to start. Call it only while faults are injected. */
  tick({ mayChangeMembers }: { readonly mayChangeMembers: boolean }): void {
    this.#limits.tickBoundaryLimits();
    this.versions.tick();
    this.#limits.tick();
    this.#restarts.tick();
    if (!mayChangeMembers) return;
    this.creation.tick();
    if (!this.#hasCreatedGroup) return;
    this.membership.tick();
    this.#addresses.tick();
    this.backups.tick();
    this.repairs.tick();
  }

  /** Finishes what the faults have interrupted, and checks that the configuration is up to date. */
  async recover(): Promise<void> {
    await this.membership.recover();
    await this.#addresses.recover(this.membership);
  }
}
