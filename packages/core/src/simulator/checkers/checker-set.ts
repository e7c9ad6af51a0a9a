import type { LogRecord } from '../../paxos/log-record.ts';
import { AgreementChecker, type ExecutedBatch } from './agreement.ts';
import { CallChecker } from './calls.ts';
import { DecisionChecker } from './decisions.ts';
import { OutcomeChecker } from './outcomes.ts';
import { ReadChecker } from './reads.ts';
import { DurabilityChecker } from './durability.ts';
import { SnapshotChecker } from './snapshots.ts';
import type { SimProcess } from '../process.ts';

/** Sees everything that is executed, stored and said, and has every checker judge it. */
export class CheckerSet {
  readonly agreement = new AgreementChecker();
  readonly outcomes = new OutcomeChecker();
  readonly reads = new ReadChecker();
  readonly calls = new CallChecker();
  readonly decisions = new DecisionChecker();
  readonly snapshots = new SnapshotChecker((id, { membership, slot }) =>
    this.decisions.checkSnapshotMembership(id, slot, membership),
  );
  readonly #revelations = new DurabilityChecker(this.decisions);
  /** A configuration has become durable at this one, before any other. */
  onNewConfiguration: (process: SimProcess) => void = () => {};
  readonly #failed: (error: unknown) => void;

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed;
  }

  /** Its disk is another one now, or the first one. */
  attachDisks(process: SimProcess): void {
    const { disk } = process;
    disk.onPersisted = (record) => this.runGuarded(() => this.#onKept(process, disk.store, record));
    this.snapshots.attachDisks(process, (run) => this.runGuarded(run));
  }

  onExecuted(id: number, executed: ExecutedBatch, commands: readonly number[]): void {
    this.runGuarded(() => {
      this.decisions.onExecuted(id, executed.slot, executed.checksum);
      if (!this.agreement.onExecuted(id, executed)) return;
      for (const [offset, command] of commands.entries()) {
        this.outcomes.onExecuted(command, { slot: executed.slot, offset });
      }
    });
  }

  onFrame(process: SimProcess, frame: Uint8Array): void {
    this.runGuarded(() => this.#revelations.onFrame(process.id, process, frame));
  }

  /** What a check says must not disturb the code that is checked. */
  runGuarded(run: () => void): void {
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
    if (record.kind === 'promise') this.decisions.checkVoter(id, store, record.ballot);
    if (record.kind === 'vote') this.decisions.checkVoter(id, store, record.vote.ballot);
    this.decisions.onPersisted(id, record);
    if (isNews) this.onNewConfiguration(process);
  }
}
