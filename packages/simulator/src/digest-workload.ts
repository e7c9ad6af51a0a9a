/**
 * The simulator's default workload: a random mix of reads and proposals for `DigestMachine`. The
 * workload runs once per *turn*, in which one simulated client makes a few calls to one replica.
 * All chances are percentages.
 */
import { RslError } from '@rsl/core';
import { encodePublication, randomPublication } from './application/publication.ts';
import { check } from './checkers/check.ts';
import type { Workload, ClientTurn } from './client-turn.ts';
import type { FaultProfile } from './faults/fault-profile.ts';
import { largeCommandBytesMax } from './operator/limit-changes.ts';
import { commandIdBytes } from './recording-state-machine.ts';
import { proposeBurst, randomBurst } from './resources/bursts.ts';
import { encodeInstruction } from './sim-machine.ts';

export interface DigestWorkloadOptions {
  readonly faultProfile: FaultProfile;
  /** The size limit of a command. If set, the workload tests it with bursts of large commands. */
  readonly commandBytesMax: number | undefined;
  /**
   * Returns true while faults are injected. Bursts of commands are proposed only then, because they
   * can saturate the simulated network.
   */
  readonly isFaultPhase: () => boolean;
  readonly groupVersion: () => number;
  readonly onThrowingCommand: (replica: number) => void;
  /** Returns a number that is unique within the run, to identify a side effect. */
  readonly nextLabel: () => number;
}

/** Creates a workload of ordinary calls, plus any special commands that the enabled faults need. */
export function createDigestWorkload(options: DigestWorkloadOptions): Workload {
  const { exclusiveCommand, limitsChange, throwingCommand, versionChange } = options.faultProfile;
  const { commandBytesMax } = options;
  return async (turn) => {
    const { random } = turn;
    if (commandBytesMax !== undefined && options.isFaultPhase() && random.chance(4)) {
      await proposeBurst(turn, randomBurst(turn, commandBytesMax), commandBytesMax);
    } else if (throwingCommand > 0 && random.chance(2 * throwingCommand)) {
      options.onThrowingCommand(turn.replica);
      await proposeThrowing(turn);
    } else if (versionChange > 0 && random.chance(10)) {
      const version = options.groupVersion() + random.nextInt(2);
      await turn.propose(encodeInstruction({ kind: 'version', version }));
    } else if (limitsChange > 0 && random.chance(5)) {
      const bytesWithId = largeCommandBytesMax / random.pick([1, 1, 8]);
      await turn.propose(Buffer.alloc(bytesWithId - commandIdBytes));
    } else if (exclusiveCommand > 0 && random.chance(4 * exclusiveCommand)) {
      await proposeExclusive(turn);
    } else if (random.chance(12)) {
      const command = encodePublication(randomPublication(random, options.nextLabel));
      if (random.chance(25)) await turn.proposeInSession(command, /* ttlMs */ 5_000);
      else await turn.propose(command);
    } else await makeOrdinaryCall(turn);
  };
}

/**
 * Proposes a command that throws or cannot be decoded. Unless the command is sent in a session,
 * checks that the call fails.
 */
async function proposeThrowing(turn: ClientTurn): Promise<void> {
  const kind = turn.random.pick(['throw', 'undecodable'] as const);
  const command = encodeInstruction({ kind });
  if (turn.random.chance(25)) return turn.proposeInSession(command, /* ttlMs */ 5_000);
  const error = await turn.propose(command).then(
    () => undefined,
    (rejection: unknown) => rejection,
  );
  check(error !== undefined, () => `a command that must fail (${kind}) returned a result`);
  if (!(error instanceof RslError)) throw error;
}

/** The shorter ones expire within an overload. */
const timeoutsMs = [400, 1_500, 4_000, 4_000] as const;

const makeOrdinaryCall: Workload = async (turn) => {
  const { random } = turn;
  const roll = random.nextInt(100);
  if (roll < 20) await turn.read('linearizable');
  else if (roll < 22) await turn.read('local');
  else if (roll < 24) await turn.read({ atLeast: turn.highestObservedSlot + random.nextInt(2) });
  else if (roll < 45) await turn.propose(randomCommand(turn));
  else if (roll < 60)
    await turn.proposeInSession(randomCommand(turn), random.pick([1_500, 5_000, 60_000]));
  else if (roll < 64)
    await turn.propose(randomCommand(turn), { timeoutMs: 1 + random.nextInt(300) });
  else if (roll < 67) await proposeAndAbort(turn);
  else if (roll < 99)
    await turn.proposeMany(randomCommands(turn, 1 + random.nextInt(4)), random.pick(timeoutsMs));
  else await turn.proposeMany(randomCommands(turn, 20 + random.nextInt(60)));
};

/**
 * Proposes a command that must be alone in its slot, between ordinary commands that would otherwise
 * share its batch.
 */
async function proposeExclusive(turn: ClientTurn): Promise<void> {
  // `last` is like `exclusive`, but also ends the leader's term.
  const options = turn.random.chance(20) ? { last: true } : { exclusive: true };
  await Promise.all([
    turn.proposeMany(randomCommands(turn, 2)),
    turn.propose(randomCommand(turn), options),
    turn.proposeMany(randomCommands(turn, 2)),
  ]);
}

/** Aborts a proposal, either before or after the command has been sent. */
async function proposeAndAbort(turn: ClientTurn): Promise<void> {
  const controller = new AbortController();
  const result = turn.propose(randomCommand(turn), { signal: controller.signal });
  const abort = (): void => controller.abort();
  if (turn.random.chance(50)) abort();
  else void turn.read('linearizable').then(abort, abort);
  await result;
}

const randomCommands = (turn: ClientTurn, count: number): Uint8Array[] =>
  Array.from({ length: count }, () => randomCommand(turn));

/** Most commands are small; a few are large enough to fill a batch. */
function randomCommand({ random, commandBytesMax }: ClientTurn): Uint8Array {
  const length = random.chance(3) ? 500 + random.nextInt(1_500) : 4 + random.nextInt(24);
  const bytes = Buffer.alloc(Math.min(length, commandBytesMax));
  bytes.writeUInt32LE(random.nextInt(2 ** 32));
  return bytes;
}
