/** Helpers shared by the suites: options, prerequisites, speed targets and the result line. */
import { spawnSync } from 'node:child_process';

export function exitWithUsageError(message: string): never {
  console.error(message);
  process.exit(2);
}

export function parseIntegerOption(name: string, text: string, min: number): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= min) return value;
  return exitWithUsageError(`--${name} must be an integer of at least ${min}, got "${text}".`);
}

/**
 * Takes a map from program to Debian package. Returns a message naming the missing programs and
 * their packages, or undefined if all are installed.
 */
export function describeMissingPrograms(
  programs: Readonly<Record<string, string>>,
): string | undefined {
  const env = { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  const missing = Object.entries(programs).filter(
    ([program]) => spawnSync('sh', ['-c', `command -v ${program}`], { env }).status !== 0,
  );
  if (missing.length === 0) return undefined;
  const packages = [...new Set(missing.map(([, name]) => name))].join(' ');
  const names = missing.map(([program]) => program).join(', ');
  return `cannot find ${names} (on Debian: apt-get install ${packages})`;
}

/** Reports a part that cannot run on this machine. With RSL_REQUIRE_ALL=1, fails the suite. */
export function skipPart(part: string, reason: string): void {
  if (process.env['RSL_REQUIRE_ALL'] === '1') {
    console.error(`FAILED ${part}: ${reason}. RSL_REQUIRE_ALL=1 does not allow skipping.`);
    exitWithCounts({ failed: 1 });
  }
  console.log(`Skipped ${part}: ${reason}.`);
}

/** Like `skipPart`, but skips the whole suite and exits. */
export function skipSuite(name: string, reason: string): never {
  skipPart(name, reason);
  printCounts({ skipped: 1 });
  process.exit(0);
}

function exitWithCounts(counts: Counts): never {
  printCounts(counts);
  process.exit(1);
}

interface Counts {
  readonly passed?: number;
  readonly failed?: number;
  readonly skipped?: number;
}

export function printCounts({ passed = 0, failed = 0, skipped = 0 }: Counts): void {
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
}

/** Speed targets are enforced only on request, because they need a quiet machine. */
export const checkSpeedOption = { 'check-speed': { type: 'boolean', default: false } } as const;

/** Sets exit code 3, unless the suite has already failed for a more serious reason. */
export function reportMissedSpeedTarget(message: string): void {
  console.error(`Speed target missed: ${message}.`);
  process.exitCode ||= 3;
}
