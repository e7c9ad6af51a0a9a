import { RslError } from './errors.ts';

/** A change of the members was refused, and nothing has changed. */
export class IllegalChangeError extends RslError {
  override readonly name = 'IllegalChangeError';
  /** Which rule says so: docs/reconfiguration.md has them all. */
  readonly rule: string;
  constructor(rule: string, why: string) {
    super('RSL_ILLEGAL_CHANGE', 'not-executed', `${why} (rule ${rule})`);
    this.rule = rule;
  }
}

/** Whether the members change is not known yet. */
export class ChangeUnfinishedError extends RslError {
  override readonly name = 'ChangeUnfinishedError';
  constructor(message: string) {
    super('RSL_CHANGE_UNFINISHED', 'unknown', message);
  }
}

/** This replica was removed, and the others have all that it had. */
export class RetiredError extends RslError {
  override readonly name = 'RetiredError';
  /** Number of the configuration that it was told of, and is not in. */
  readonly configuration: number;
  /** Ids of the members that the group has now, as far as this replica knows. */
  readonly members: readonly number[];
  constructor(configuration: number, members: readonly number[]) {
    const left = `this replica is no member since configuration ${configuration}`;
    super('RSL_RETIRED', 'not-executed', `${left}; the members are ${members.join(', ')}`);
    this.configuration = configuration;
    this.members = members;
  }
}
