/** Names the environment variable of each flag, and finds `RSL_` variables that set nothing. */
import { suggestName } from '@rsl/core/internal';
import type { FlagsByScope } from './scopes.ts';

const prefix = 'RSL_';

/** These match `NAME=VALUE` of the variables that are meant for another program. */
const foreignVariables = [
  // Kubernetes sets these for every service whose name starts with `rsl`.
  /^\w+_(SERVICE_(HOST|PORT\w*)=|PORT_\d+_(TCP|UDP|SCTP)|PORT=(tcp|udp|sctp):)/,
  // The project's test suites read these, and the servers that they start inherit them.
  /^RSL_(BUILD|PROGRAMS|TIER|LONG|REQUIRE_ALL|SKIPPED_LIST|FAKE_VERBS|\w*SEEDS?)=/,
  /^RSL_(PROPERTY_RUNS|CONTRACT_REPORTS|WITHOUT_CONTRACTS)=/,
];

/** `scope` is the name of a command, or empty for the variable that all commands share. */
export const variableOf = (scope: string, flag: string): string =>
  prefix + `${scope} ${flag}`.trim().replaceAll(/[ -]/g, '_').toUpperCase();

/** An empty variable counts as unset, because that is how templates pass a missing value. */
export const readVariable = (name: string): string | undefined => process.env[name] || undefined;

/** Returns one warning per variable. A warning omits the value, which may be a secret. */
export function findUnusedVariables(flagsByScope: FlagsByScope): readonly string[] {
  const names = Object.entries(process.env)
    .filter(([name, value]) => name.startsWith(prefix) && value !== '')
    .filter(([name, value]) => !foreignVariables.some((other) => other.test(`${name}=${value}`)))
    .map(([name]) => name);
  if (names.length === 0) return [];
  const known = [...flagsByScope]
    .flatMap(([scope, flags]) => [...flags].map((flag) => variableOf(scope, flag)))
    .concat('RSL_CONFIG', 'RSL_PASSWORD');
  return names
    .filter((name) => !known.includes(name))
    .map((name) => `ignoring ${name}: ${explainUnused(name, known, flagsByScope)}`);
}

function explainUnused(name: string, known: readonly string[], flagsByScope: FlagsByScope): string {
  for (const [scope, flags] of flagsByScope) {
    const flag = [...flags].find((candidate) => variableOf('', candidate) === name);
    if (flag === undefined) continue;
    return `--${flag} must be set for one command, as in ${variableOf(scope, flag)}`;
  }
  return `no flag has this variable; ${suggestBriefly(name, known)}`;
}

/** Refers to the help if no name is similar, because there are too many to list. */
export const suggestBriefly = (name: string, known: readonly string[]): string =>
  suggestName(name, known).replace(/^expected .*/, 'see the --help of the command');
