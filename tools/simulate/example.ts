/** Tests a custom counter under simulated faults: no two callers may get the same total. */
import assert from 'node:assert/strict';
import { defineMachine } from '@rsl/node';
import { Simulation } from '@rsl/simulator';

const counter = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, amount: number) => (state.total += amount) },
});

for (let seed = 1; seed <= 3; seed += 1) {
  const totals: unknown[] = [];
  const { codec } = counter.create();
  const simulation = new Simulation({
    seed,
    stateMachine: () => counter.create(),
    workload: async (turn) => {
      const command = codec.encodeCommand({ name: 'add', args: 1 });
      totals.push(codec.decodeResult(await turn.propose(command)));
    },
    durationMs: 10_000,
  });
  const { acknowledged, simulatedMs } = await simulation.run();
  assert.equal(new Set(totals).size, acknowledged);
  console.log(`seed ${seed}: ${acknowledged} commands in ${simulatedMs} ms of simulated time`);
}
