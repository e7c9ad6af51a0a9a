/** A simulation whose callbacks use the real console and files. Each prints its name once. */
import { readFileSync } from 'node:fs';
import { defineMachine } from '@rsl/machine';
import { simulateMachine } from '@rsl/simulator';

const printed = new Set<string>();

function printOnce(name: string): void {
  if (printed.has(name)) return;
  printed.add(name);
  if (readFileSync(import.meta.filename, 'utf8').includes(name)) console.log(name);
}

const machine = defineMachine({
  state: () => ({ count: 0 }),
  commands: {
    add(state) {
      printOnce('handler');
      state.count += 1;
    },
  },
});

const original = setTimeout;
await simulateMachine(machine, {
  command() {
    printOnce('command');
    return { name: 'add' };
  },
  invariant({ count }) {
    if (count > 0) printOnce('invariant');
  },
  faults: 'none',
  seeds: 1,
});
console.log('restored:', setTimeout === original);
