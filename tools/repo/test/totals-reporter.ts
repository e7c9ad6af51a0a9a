/**
 * A vitest reporter that explains skipped tests and ends the output with
 * `N passed, N failed, N skipped`.
 *
 * A test that lacks a prerequisite calls `context.skip(reason)`. With RSL_REQUIRE_ALL=1, as in CI,
 * such a skip is a failure. If RSL_SKIPPED_LIST names a file, the reporter lists the test files
 * with such skips there, so that CI can run them again with the prerequisites.
 */
import { writeFileSync } from 'node:fs';
import type { Reporter, SerializedError, TestModule, TestRunEndReason } from 'vitest/node';

export class TotalsReporter implements Reporter {
  onTestRunEnd(
    modules: readonly TestModule[],
    unhandledErrors: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    const counts = { passed: 0, failed: unhandledErrors.length, skipped: 0 };
    const skipCountsByReason = new Map<string, number>();
    const skippingFiles = new Set<string>();
    for (const module of modules) {
      const results = [...module.children.allTests()].map((test) => test.result());
      for (const result of results) {
        counts[result.state === 'pending' ? 'failed' : result.state] += 1;
        const note = result.state === 'skipped' ? result.note : undefined;
        if (note !== undefined) {
          skipCountsByReason.set(note, (skipCountsByReason.get(note) ?? 0) + 1);
          skippingFiles.add(module.relativeModuleId);
        }
      }
      // A file that does not load, or whose hook throws, has no failed test.
      if (!module.ok() && !results.some(({ state }) => state === 'failed')) counts.failed += 1;
    }

    const listPath = process.env['RSL_SKIPPED_LIST'];
    if (listPath !== undefined) writeFileSync(listPath, [...skippingFiles].join('\n'));

    const isRequired = process.env['RSL_REQUIRE_ALL'] === '1';
    for (const [note, count] of skipCountsByReason) {
      const verdict = isRequired ? 'FAIL RSL_REQUIRE_ALL=1 forbids skipping' : 'Skipped';
      console.log(`${verdict} ${count} ${count === 1 ? 'test' : 'tests'}: ${note}`);
      if (!isRequired) continue;
      counts.skipped -= count;
      counts.failed += count;
    }
    if (reason !== 'passed') counts.failed ||= 1;
    if (counts.failed > 0) process.exitCode = 1;
    console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  }
}
