/** Restarts the members in turn, and starts nodes by mistake that are running already. */
import { type RslError, silentLogger } from '@rsl/core';
import { startNode } from '@rsl/node';
import { DigestMachine, type SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import { dataDir, groupName } from '../nodes/data-directory.ts';
import { openSimulatedHost } from '../nodes/modes.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { OperatorContext } from './operator-context.ts';

export class Restarts {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  #isRolling = false;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('restarts');
  }

  tick(): void {
    const context = this.#context;
    const { faults, processes } = context;
    const random = this.#random;
    if (!this.#isRolling && faults.shouldInject('rollingRestart', random))
      context.spawn(this.#restartInTurn());
    if (faults.shouldInject('duplicateStart', random))
      context.spawn(this.#startAgain(random.pick(processes)));
  }

  /** Asks `canStop`, but goes on whatever it says. May update the `members` option as it goes. */
  async #restartInTurn(): Promise<void> {
    const context = this.#context;
    const updatesLists = this.#random.chance(50);
    this.#isRolling = true;
    for (const process of context.runningMembers) {
      if (!context.faults.isFaultPhase || this.#random.chance(10)) break;
      await context.call(process, 20_000, ({ replica }) => replica.canStop());
      if (process.node === undefined || !context.faults.isFaultPhase) continue;
      context.faults.recordFault('rollingRestart', process.id);
      context.count('rollingRestarts');
      if (updatesLists) process.peers = context.currentPeersOf(process);
      const { startCount } = process;
      void process.close({ transfer: true });
      const isHealthy = (): boolean =>
        process.startCount > startCount && process.node?.status().leader !== undefined;
      await context.waitFor(isHealthy, 3_000);
    }
    this.#isRolling = false;
  }

  /** A second process on the same data directory must fail, and must not harm the first. */
  async #startAgain(process: SimProcess): Promise<void> {
    const context = this.#context;
    const { host, id, peers, replica } = process;
    if (replica === undefined || process.isClosing) return;
    context.faults.recordFault('duplicateStart', id);
    const second = host.spawn();
    const address = this.#random.pick([process.address, `${host.ip}:6999`]);
    const options = { id, members: { ...peers, [id]: address }, logger: silentLogger };
    const start = (): Promise<unknown> =>
      context.plan.mode === 'host'
        ? openSimulatedHost(second, options)
        : startNode({
            ...options,
            machine: new DigestMachine(),
            group: groupName,
            dataDir,
            allowPlaintext: true,
            reports: false,
            clock: second,
            random: host.random,
          });
    let interrupt = (): void => {};
    const outcome = await new Promise<RslError | 'started' | 'interrupted'>((resolve) => {
      // Once the first process lets go of the directory, the second one would rightly get it.
      interrupt = (): void => {
        second.kill();
        resolve('interrupted');
      };
      process.exitListeners.add(interrupt);
      replica.ended.addEventListener('abort', interrupt, { once: true });
      second.call(start).then(() => resolve('started'), resolve);
    });
    process.exitListeners.delete(interrupt);
    replica.ended.removeEventListener('abort', interrupt);
    second.kill();
    if (outcome === 'interrupted') return;
    check(outcome !== 'started', () => `node ${id} was started twice on the same directory`);
    const { code } = outcome as RslError;
    if (code === 'RSL_STORAGE_LOCKED') return context.count('duplicateStartsRefused');
    check(process.isExpectedAtStart(outcome as RslError), () => {
      return `a second start of node ${id} failed with ${String(outcome)}`;
    });
  }
}
