/**
 * Makes bursts of typed calls, on a node or in a remote client, and checks the outcome of each
 * call. The library packs the calls of a burst into *multicalls*: commands that hold many calls.
 */
import { ApplicationError, type ProposeOptions, type Replica, RslError } from '@rsl/core';
import type { MulticallTarget } from '@rsl/core/internal';
import { type Invocation, machineCodec, type MachineInstance } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { CheckerSet } from '../checkers/checker-set.ts';
import { callDeadlineMs } from '../client-turn.ts';
import { type ClientLoad, randomActionCount } from '../random-config.ts';
import type { HostProcess } from '../system/host.ts';
import { type BurstCallName, resultOfAdd } from './publication.ts';

export type BurstCommands = Record<
  BurstCallName,
  (id: number, options?: ProposeOptions) => Promise<unknown>
>;

export interface BurstSenderOptions {
  readonly process: HostProcess;
  /** Returns undefined while there is no client to call. */
  readonly commands: () => BurstCommands | undefined;
  readonly checkers: () => CheckerSet;
  readonly load: ClientLoad;
  readonly nextCommandId: () => number;
  readonly random: SeededRandom;
}

interface Call {
  readonly id: number;
  readonly name: BurstCallName;
  readonly signal: AbortSignal | undefined;
}

const callsPerBurstMax = 12;
const pauseMsMax = 3_000;
/** The library's default. */
const defaultTimeoutMs = 10_000;
const failingNames = ['reject', 'crash', 'invalid'] as const;

/** Sends bursts until its process ends. */
export class BurstSender {
  readonly #options: BurstSenderOptions;

  constructor(options: BurstSenderOptions) {
    this.#options = options;
  }

  start(): void {
    const { commands, load, process, random } = this.#options;
    process.schedule(random.nextInt(pauseMsMax), () => {
      const current = commands();
      if (current !== undefined)
        for (let count = randomActionCount(load, random); count > 0; count -= 1)
          this.#sendBurst(current);
      this.start();
    });
  }

  /** Some bursts have no failures or no options, because the library has faster paths for them. */
  #sendBurst(commands: BurstCommands): void {
    const { random } = this.#options;
    const failurePercent = random.pick([0, 30]);
    const hasOptions = random.chance(80);
    for (let count = 2 + random.nextInt(callsPerBurstMax - 1); count > 0; count -= 1) {
      const name = random.chance(failurePercent) ? random.pick(failingNames) : 'add';
      this.#call(commands, name, hasOptions ? this.#randomOptions() : undefined);
    }
  }

  /** A call may end before its multicall is proposed, while that is queued, or once it is sent. */
  #randomOptions(): ProposeOptions {
    const { process, random } = this.#options;
    if (random.chance(15)) return { timeoutMs: 1 + random.nextInt(300) };
    if (random.chance(80)) return { timeoutMs: 4_000 };
    const controller = new AbortController();
    const abort = (): void => controller.abort();
    if (random.chance(30)) void Promise.resolve().then(abort);
    else process.schedule(random.nextInt(random.pick([5, 500])), abort);
    return { timeoutMs: 4_000, signal: controller.signal };
  }

  #call(commands: BurstCommands, name: BurstCallName, options: ProposeOptions | undefined): void {
    const { checkers, nextCommandId, process } = this.#options;
    const call = { id: nextCommandId(), name, signal: options?.signal };
    const { calls } = checkers();
    const deadlineMs =
      process.host.world.nowMs + callDeadlineMs(options?.timeoutMs ?? defaultTimeoutMs);
    const pending = calls.begin({ description: `call ${call.id}`, deadlineMs, process });
    const end = (checkOutcome: () => void): void => {
      calls.end(pending);
      if (!process.isKilled) checkers().runGuarded(checkOutcome);
    };
    commands[name](call.id, options).then(
      (result) => end(() => this.#onResult(call, result)),
      (error: unknown) => end(() => this.#onError(call, error)),
    );
  }

  #onResult({ id, name }: Call, result: unknown): void {
    const expected = resultOfAdd(id, this.#acknowledge(id));
    check(name === 'add' && result === expected, () => `${name}(${id}) returned ${String(result)}`);
  }

  #onError({ id, name, signal }: Call, error: unknown): void {
    const describe = (): string => `${name}(${id}) failed with ${String(error)}`;
    if (error instanceof ApplicationError) {
      this.#acknowledge(id);
      return check(name === 'reject' && error.data === id, describe);
    }
    if (!(error instanceof RslError)) throw error;
    const isPossible: Partial<Record<string, boolean>> = {
      RSL_COMMAND_EXCEPTION: name === 'crash',
      RSL_INVALID_ARGUMENT: name === 'invalid',
      RSL_ABORTED: signal?.aborted === true,
      RSL_COMMAND_UNREADABLE: false,
      RSL_INTERNAL: false,
    };
    check(isPossible[error.code] ?? true, describe);
    const { multicalls, outcomes } = this.#options.checkers();
    outcomes.onError(id, error);
    if (error.outcome === 'unknown') multicalls.onUnknownOutcome(id);
  }

  /** Returns the slot in which the call has executed. */
  #acknowledge(id: number): number {
    const { multicalls, outcomes, reads } = this.#options.checkers();
    const { slot } = outcomes.onResult(id);
    reads.onAcknowledged(slot);
    multicalls.onAcknowledged(id);
    return slot;
  }
}

const codec = machineCodec();
const localMulticallBytesMax = 512;

/**
 * Returns the functions that call `instance` through `replica`, which takes bytes. A real replica
 * coalesces only large bursts, and only if commands may have 31 KiB, so both are scaled down.
 */
export function localCommandsOf(instance: MachineInstance, replica: Replica): BurstCommands {
  const real = replica.internals.multicalls;
  const bytes = Math.min(localMulticallBytesMax, replica.limits.commandBytesMax);
  const target: MulticallTarget = {
    proposals: real.proposals,
    singleCallsPerBurst: 1,
    afterBurst: (run) => real.afterBurst(run),
    multicallCapacity: () => ({ calls: real.multicallCapacity().calls, bytes }),
    callShareOf: (kind) => real.callShareOf(kind),
    propose: async (call, options) =>
      codec.decodeResult(
        await replica.propose(instance.codec.encodeCommand(call as Invocation), options),
      ),
  };
  return instance.commands({
    ...target,
    internals: { ...replica.internals, multicalls: target },
  }) as BurstCommands;
}
