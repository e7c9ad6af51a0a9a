/** Maps flags to environment variables, and detects unrecognized `RSL_` variables. */
import { InvalidOptionError } from '@rsl/core';
import { suggestName } from '@rsl/core/internal';
import type { FlagsByScope } from './scopes.ts';

const prefix = 'RSL_';

/** Patterns for `RSL_` variables that belong to other programs. Tested against `NAME=VALUE`. */
const foreignVariables = [
  // Kubernetes sets these for every service whose name starts with `rsl`.
  /^\w+_(SERVICE_(HOST|PORT\w*)=|PORT_\d+_(TCP|UDP|SCTP)|PORT=(tcp|udp|sctp):)/,
  // The project's test suites read these, and the servers that they start inherit them.
  /^RSL_(BUILD|PROGRAMS|TIER|LONG|REQUIRE_ALL|SKIPPED_LIST|FAKE_VERBS|\w*SEEDS?)=/,
  /^RSL_(PROPERTY_RUNS|CONTRACT_REPORTS|WITHOUT_CONTRACTS)=/,
];

/** Returns the variable name for `flag`. `scope` is a command name, or empty for all commands. */
export const variableNameOf = (scope: string, flag: string): string =>
  prefix + `${scope} ${flag}`.trim().replaceAll(/[ -]/g, '_').toUpperCase();

/**
 * Reads a variable. Blank means unset, because deployment templates leave missing values empty. The
 * first name in a file of variables may start with the file's byte order mark.
 */
export function readVariable(name: string): string | undefined {
  const value = process.env[name] ?? process.env[`\uFEFF${name}`];
  return value?.trim() ? value : undefined;
}

/** Removes white space, such as a carriage return, from around the value of the variable `name`. */
export function trimVariable(name: string, value: string): string {
  const trimmed = value.trim();
  if (!/^(["']).*\1$/.test(trimmed)) return trimmed;
  throw new InvalidOptionError(
    name,
    'is enclosed in quotes, which no shell has removed; omit them',
  );
}

/** Returns a warning for each unrecognized variable. Omits the values, which may be secrets. */
export function unknownVariableWarnings(flagsByScope: FlagsByScope): readonly string[] {
  const names = Object.entries(process.env)
    .map(([name, value]) => [name.trim(), value] as const)
    .filter(([name, value]) => name.startsWith(prefix) && value?.trim() !== '')
    .filter(([name, value]) => !foreignVariables.some((regex) => regex.test(`${name}=${value}`)))
    .map(([name]) => name);
  if (names.length === 0) return [];
  const knownNames = [...flagsByScope]
    .flatMap(([scope, flags]) => [...flags].map((flag) => variableNameOf(scope, flag)))
    .concat('RSL_CONFIG', 'RSL_PASSWORD');
  return names
    .filter((name) => !knownNames.includes(name))
    .map((name) => `ignoring ${name}: ${explainUnknown(name, knownNames, flagsByScope)}`);
}

function explainUnknown(
  name: string,
  knownNames: readonly string[],
  flagsByScope: FlagsByScope,
): string {
  for (const [scope, flags] of flagsByScope) {
    const flag = [...flags].find((candidate) => variableNameOf('', candidate) === name);
    if (flag === undefined) continue;
    return `--${flag} must be set per command, as in ${variableNameOf(scope, flag)}`;
  }
  return `it matches no flag; ${suggestNameOrHelp(name, knownNames)}`;
}

/** Suggests a similar name. If there is none, points to `--help` instead of listing all names. */
export const suggestNameOrHelp = (name: string, knownNames: readonly string[]): string =>
  suggestName(name, knownNames).replace(/^expected .*/, 'see the --help of the command');
