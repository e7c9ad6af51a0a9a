/** Shows what the simulator reports for a machine that keeps data outside its state. */
import { defineMachine } from '@rsl/node';
import { simulateMachine } from '@rsl/simulator';
import { expect, test } from 'vitest';

// The bug: this counter is in no snapshot, and starts again at 0 when a process restarts.
let lastTicket = 0;

const tickets = defineMachine({
  state: () => ({ open: new Set<number>() }),
  commands: {
    issue(state) {
      lastTicket += 1;
      state.open.add(lastTicket);
      return lastTicket;
    },
  },
});

test('the simulator finds a variable outside the state', { timeout: 300_000 }, async () => {
  const run = simulateMachine(tickets, { command: () => ({ name: 'issue' }) });
  await expect(run).rejects.toThrow('The machine is not deterministic');
  await run.catch((error: Error) => console.log(error.message));
});
