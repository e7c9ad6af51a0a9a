/** The tests that run against Stryker's mutants: those of the protocol alone, without contracts. */
const conditions = ['@rsl/source', 'module', 'node'];

export default {
  define: { CONTRACTS: 'false' },
  resolve: { conditions },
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
