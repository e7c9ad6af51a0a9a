/** The tests that run against Stryker's mutants: those of the protocol alone, without contracts. */
import { resolve } from 'node:path';

const conditions = ['@rsl/source', 'module', 'node'];

// The links in the sandbox's node_modules lead back to the checkout, which has no mutants.
const alias = [
  { find: /^@rsl\/([\w-]+)\/src\//, replacement: `${resolve('packages')}/$1/src/` },
  { find: '@rsl/fixtures', replacement: resolve('tools/fixtures') },
];

export default {
  define: { CONTRACTS: 'false' },
  resolve: { alias, conditions },
  ssr: { resolve: { conditions, externalConditions: conditions } },
  test: {
    include: [
      'packages/core/{src,test}/paxos/**/*.test.ts',
      'packages/{config-change,snapshot}/{src,test,test/integration}/protocol/**/*.test.ts',
    ],
    // Loading the modules again for each file would take longer than the tests.
    isolate: false,
    setupFiles: ['tools/mutants/setup.ts'],
  },
};
