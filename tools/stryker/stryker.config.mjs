/** `npm run stryker`: mutates the pure protocol code; see docs/internals/testing.md. */
import { fileURLToPath } from 'node:url';

export const folders = [
  'packages/core/src/paxos',
  'packages/config-change/src/protocol',
  'packages/snapshot/src/protocol',
];

export default {
  mutate: [...folders.map((folder) => `${folder}/**/*.ts`), '!**/*.test.ts', '!**/contracts/**'],
  plugins: ['@stryker-mutator/vitest-runner', './ignore-contracts.mjs'].map((name) =>
    fileURLToPath(import.meta.resolve(name)),
  ),
  ignorers: ['contracts'],
  // Most strings are messages, whose wording is not what these tests are for.
  mutator: { excludedMutations: ['StringLiteral'] },
  ignoreStatic: true,
  testRunner: 'vitest',
  vitest: { configFile: 'tools/stryker/vitest.config.mjs', related: false },
  ignorePatterns: ['/apps', '/data', '/examples', 'dist', '.turbo'],
  disableTypeChecks: false,
  tempDirName: 'dist/stryker-sandbox',
  reporters: ['clear-text', 'html', 'progress-append-only'],
  clearTextReporter: { reportMutants: false, reportTests: false },
  htmlReporter: { fileName: 'dist/stryker/index.html' },
  thresholds: { break: 70 },
};
