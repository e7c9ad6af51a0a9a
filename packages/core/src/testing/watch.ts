import type { LogRecord } from '../paxos/log-record.ts';
import { AgreementChecker, type ExecutedBatch } from './checkers/agreement.ts';
import { CallChecker } from './checkers/calls.ts';
import { DecisionChecker } from './checkers/decisions.ts';
import { OutcomeChecker } from './checkers/outcomes.ts';
import { ReadChecker } from './checkers/reads.ts';
import { RevelationChecker } from './checkers/revelations.ts';
import { ShelfWatch } from './shelf-watch.ts';
import type { SimProcess } from './sim-process.ts';

/** Sees everything that is executed, stored and said, and has every checker judge it. */
export class Watch {
  readonly agreement = new AgreementChecker();
  readonly outcomes = new OutcomeChecker();
  readonly reads = new ReadChecker();
  readonly calls = new CallChecker();
  readonly decisions = new DecisionChecker();
  readonly shelves = new ShelfWatch((id, { membership, slot }) =>
    this.decisions.mustGovern(id, slot, membership),
  );
  readonly #revelations = new RevelationChecker(this.decisions);
  /** A configuration has become durable at this one, before any other. */
  onFirstToKnow: (process: SimProcess) => void = () => {};
  readonly #failed: (error: unknown) => void;

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed;
  }

  /** Its disk is another one now, or the first one. */
  onDisk(process: SimProcess): void {
    const { disk } = process;
    disk.onKept = (record) => this.guarded(() => this.#onKept(process, disk.store, record));
    this.shelves.onMedium(process, (run) => this.guarded(run));
  }

  onExecuted(id: number, executed: ExecutedBatch, commands: readonly number[]): void {
    this.guarded(() => {
      this.decisions.onExecuted(id, executed.slot, executed.checksum);
      if (!this.agreement.onExecuted(id, executed)) return;
      for (const [offset, command] of commands.entries()) {
        this.outcomes.onExecuted(command, { slot: executed.slot, offset });
      }
    });
  }

  onFrame(process: SimProcess, frame: Uint8Array): void {
    this.guarded(() => this.#revelations.onFrame(process.id, process, frame));
  }

  /** What a check says must not disturb the code that is checked. */
  guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#failed(error);
    }
  }

  #onKept(process: SimProcess, store: string | undefined, record: LogRecord): void {
    const { id } = process;
    const isNews =
      record.kind === 'configuration' &&
      record.membership.number > this.decisions.configurations.length;
    if (record.kind === 'promise') this.decisions.mustBeVoter(id, store, record.ballot);
    if (record.kind === 'vote') this.decisions.mustBeVoter(id, store, record.vote.ballot);
    this.decisions.onKept(id, record);
    if (isNews) this.onFirstToKnow(process);
  }
}
