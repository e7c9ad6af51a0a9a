/**
 * The *neighbor*: a second group on the hosts of a simulated group. It writes to the same logs and
 * sends on the same connections, so the same faults hit it. Its replicas must agree, and may fail
 * only as the faults explain. No operator repairs it, so it need not stay available.
 */
import { RslError, type StateMachine } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { RslHost, RslNode } from '@rsl/node';
import { DigestMachine, type SeededRandom } from '@rsl/testing';
import { AgreementChecker } from '../checkers/agreement.ts';
import { RecordingStateMachine } from '../recording-state-machine.ts';
import type { SimProcess } from './process.ts';

const timings = { tickMs: 100, heartbeatMs: 200, electionTimeoutMsMin: 800, quiesceAfterMs: 800 };
const snapshots = { everySlots: 10, retainSlots: 0, retainBytes: 0 };

export class NeighborGroup {
  readonly #members: readonly SimProcess[];
  readonly #random: SeededRandom;
  readonly #name: string;
  readonly #agreement = new AgreementChecker();
  readonly #nodes = new Map<SimProcess, RslNode<StateMachine>>();
  #isCreated = false;
  #isCreating = false;

  constructor(members: readonly SimProcess[], random: SeededRandom) {
    this.#members = members;
    this.#random = random;
    // The hosts of a restored group must not join the neighbor of the old hosts.
    this.#name = `neighbor-${random.nextInt(2 ** 32)}`;
  }

  get slotCount(): number {
    return this.#agreement.slotCount;
  }

  /** Call inside `process`, once its host is open. */
  start(process: SimProcess, host: RslHost): void {
    const { id, options, startCount } = process;
    if (!this.#members.includes(process)) return;
    const machine = new RecordingStateMachine(new DigestMachine(), (executed) =>
      options.on.guard(() => this.#agreement.onExecuted(id, executed)),
    );
    const members = Object.fromEntries(this.#members.map((other) => [other.id, other.address]));
    const isAlive = (): boolean => process.isUp && process.startCount === startCount;
    process.exitListeners.add(() => this.#nodes.delete(process));
    host
      .startNode<StateMachine>({
        group: this.#name,
        members: { ...members, [id]: process.outdatedAddress ?? process.address },
        machine,
        timings: withInternalOptions(timings),
        snapshots,
        heap: false,
        reports: false,
      })
      .then(
        (node) => isAlive() && this.#nodes.set(process, node),
        (error: RslError) => {
          if (!isAlive()) return;
          const isExpected = error.code === 'RSL_CLOSED' || process.isExpectedOfNeighbor(error);
          if (!isExpected) options.on.unexpectedError(`${this.#name}: ${error.stack}`);
        },
      );
  }

  /** Creates the group, and then sends it commands during faults. It quiesces between them. */
  tick(isFaultPhase: boolean): void {
    if (this.#isCreated && !isFaultPhase) return;
    const random = this.#random;
    const process = random.pick(this.#members);
    const node = this.#nodes.get(process);
    if (node === undefined || this.#isCreating) return;
    const command = new Uint8Array(random.nextInt(random.pick([10, 2_000])));
    const call = (): Promise<unknown> =>
      this.#isCreated ? node.replica.propose(command) : this.#create(process, node);
    process.call(call).catch((error: unknown) => {
      if (!(error instanceof RslError)) process.options.on.unexpectedError(String(error));
    });
  }

  async #create(process: SimProcess, node: RslNode<StateMachine>): Promise<void> {
    const onEnded = (): unknown => (this.#isCreating = false);
    this.#isCreating = true;
    process.exitListeners.add(onEnded);
    await node.createGroup({ timeoutMs: 1_000 }).finally(onEnded);
    this.#isCreated = true;
  }
}
