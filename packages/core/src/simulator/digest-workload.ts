import type { Workload, ClientTurn } from './client-turn.ts';

/** Proposes and reads; now and then it gives up, asks with little time, or comes with many. */
export const digestWorkload: Workload = async (turn) => {
  const { random } = turn;
  const what = random.nextInt(100);
  if (what < 20) await turn.read('linearizable');
  else if (what < 22) await turn.read('local');
  else if (what < 24) await turn.read({ atLeast: turn.highestObservedSlot + random.nextInt(2) });
  else if (what < 45) await turn.propose(command(turn));
  else if (what < 60)
    await turn.proposeInSession(command(turn), random.pick([1_500, 5_000, 60_000]));
  else if (what < 64) await turn.propose(command(turn), { timeoutMs: 1 + random.nextInt(300) });
  else if (what < 67) await abandoned(turn);
  else if (what < 99) await turn.proposeMany(commands(turn, 1 + random.nextInt(4)));
  else await turn.proposeMany(commands(turn, 20 + random.nextInt(60)));
};

/** The caller gives up, before or after the command has left. */
async function abandoned(turn: ClientTurn): Promise<void> {
  const caller = new AbortController();
  const result = turn.propose(command(turn), { signal: caller.signal });
  if (turn.random.chance(50)) caller.abort();
  else
    void turn.read('linearizable').then(
      () => caller.abort(),
      () => caller.abort(),
    );
  await result;
}

const commands = (turn: ClientTurn, count: number): Uint8Array[] =>
  Array.from({ length: count }, () => command(turn));

/** Most are small; a few fill a batch by themselves. */
function command({ random }: ClientTurn): Uint8Array {
  const bytes = Buffer.alloc(
    random.chance(3) ? 500 + random.nextInt(1_500) : 4 + random.nextInt(24),
  );
  bytes.writeUInt32LE(random.nextInt(2 ** 32));
  return bytes;
}
