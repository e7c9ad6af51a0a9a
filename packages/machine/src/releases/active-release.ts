/** The release whose code checks a replica's calls, answers its queries and executes its slots. */
import { defaultLimits, type ReleaseId, RslError } from '@rsl/core';
import type { AnyDefinition } from '../definition/definition.ts';
import { type Handler, HandlerTable } from '../definition/handler-table.ts';
import { defaultQueryTimeoutMs, TimeLimit } from '../patches/time-limit.ts';
import { runAndRecover } from './copy-definition.ts';
import type { LoadedRelease, ReleaseCopies } from './release-copies.ts';

export class ActiveRelease {
  readonly copies: ReleaseCopies;
  readonly own: LoadedRelease;
  readonly ownHandlers: Readonly<Record<Handler['kind'], HandlerTable>>;
  readonly timeLimit: TimeLimit;
  /** The replica's own release while the group has none. */
  code: LoadedRelease;
  commands: HandlerTable;
  queries: HandlerTable;
  /** False while the group has no release. No code of the application may then run in a slot. */
  isChosen = true;
  /** False until a local call has had a result. The replica may be switches behind until then. */
  hasCaughtUp = false;
  /** The replica's `commandBytesMax`. No schema gets a larger argument. */
  argumentBytesMax: number = defaultLimits.commandBytesMax;

  constructor(copies: ReleaseCopies, queryTimeoutMs = defaultQueryTimeoutMs) {
    this.copies = copies;
    this.code = this.own = this.load(copies.own);
    this.commands = new HandlerTable(this.definition, 'command');
    this.queries = new HandlerTable(this.definition, 'query');
    this.ownHandlers = { command: this.commands, query: this.queries };
    this.timeLimit = new TimeLimit({
      limitMs: queryTimeoutMs,
      watchdog: copies.watchdog,
      runAndRecover: (run) => runAndRecover([this.definition, this.own.definition], run),
      onExceeded: (error) => copies.onTimeLimit?.(error),
    });
  }

  get definition(): AnyDefinition {
    return this.code.definition;
  }

  /** True while the replica runs other code than its own. */
  get isOutdated(): boolean {
    return this.code !== this.own;
  }

  /** True if a switch is likely enough that calls must be kept as they were made. */
  get awaitsSwitch(): boolean {
    return this.isOutdated || !this.isChosen || (!this.hasCaughtUp && this.copies.ids.length > 1);
  }

  /** Throws RSL_RELEASE_MISSING or RSL_INCOMPATIBLE. */
  load(id: ReleaseId): LoadedRelease {
    const release = this.copies.load(id);
    if (release !== undefined) return release;
    const advice = this.#adviseOnMissingCopy(id);
    const problem = `the data needs release ${id}, of which this member has no copy`;
    throw new RslError('RSL_RELEASE_MISSING', `${problem}; ${advice}; see docs/guide/upgrades.md`);
  }

  #adviseOnMissingCopy(id: ReleaseId): string {
    const restore = 'take a backup, and restore that for the new code';
    if (this.own.kind === 'copy')
      return (
        `copy releases/${id}.json from another member's data directory, or start this one once ` +
        'with both the code and the version of RSL that made that release, or replace the member ' +
        'if a majority of the voters serves without it. If that release ran without `module` or ' +
        `\`keepReleases\`, start with its code, ${restore}`
      );
    if (this.own.definition.module === undefined)
      return (
        'a machine without `module` cannot change once its group has data. Undo the change, ' +
        restore
      );
    return (
      'the machine was created without its earlier releases. Pass it through `keepReleases` from ' +
      '@rsl/releases at every start, or through `withReleases` in an offline tool'
    );
  }

  use(code: LoadedRelease): void {
    if (code === this.code) return;
    this.code = code;
    this.commands = new HandlerTable(code.definition, 'command');
    this.queries = new HandlerTable(code.definition, 'query');
  }
}
