/** The simulator's default workload. In each turn (step), a client reads or proposes commands. */
import type { Workload, ClientTurn } from './client-turn.ts';

export const digestWorkload: Workload = async (turn) => {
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
  else if (roll < 99) await turn.proposeMany(randomCommands(turn, 1 + random.nextInt(4)));
  else await turn.proposeMany(randomCommands(turn, 20 + random.nextInt(60)));
};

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
function randomCommand({ random }: ClientTurn): Uint8Array {
  const length = random.chance(3) ? 500 + random.nextInt(1_500) : 4 + random.nextInt(24);
  const bytes = Buffer.alloc(length);
  bytes.writeUInt32LE(random.nextInt(2 ** 32));
  return bytes;
}
