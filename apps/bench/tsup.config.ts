import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

const entry = {
  main: 'src/main.ts',
  'routed-tcp': 'src/scenarios/shared/routed-tcp.ts',
  // A node copies its machine's module, so each machine must stay apart from the other code.
  bank: 'src/typed/machines/bank.ts',
  counters: 'src/scenarios/watches/counters.ts',
  customers: 'src/scenarios/scaling/customers.ts',
  ledger: 'src/typed/machines/ledger.ts',
};

export default defineConfig(createBuildConfig({ entry }));
