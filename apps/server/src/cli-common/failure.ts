/** Turns an error into an exit code and a one-line message for stderr. */
import { errorCodes, type RslErrorCode, isRslError } from '@rsl/core';
import { CommanderError } from 'commander';

/**
 * Returns the exit code: 0 after `--help`, 2 for invalid options, 3 if a membership change timed
 * out but may still finish, and 1 for any other failure.
 */
export function exitCodeOf(error: unknown): 0 | 1 | 2 | 3 {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const code = isRslError(error) ? error.code : parseErrorReply(error)?.code;
  if (code === 'RSL_CHANGE_UNFINISHED') return 3;
  return code === 'RSL_INVALID_OPTION' ? 2 : 1;
}

export function formatFailure(error: unknown): string {
  return `rsl-server: ${describeError(error).replace(/\s+/g, ' ').trim()}`;
}

export function describeError(error: unknown): string {
  if (error instanceof CommanderError) {
    return `RSL_INVALID_OPTION: ${cleanUsageError(error.message)}`;
  }
  const { code, message } = (isRslError(error) ? error : parseErrorReply(error)) ?? {};
  if (code !== undefined && message !== undefined) {
    const action = Object.hasOwn(errorCodes, code) ? errorCodes[code as RslErrorCode].action : '';
    const sentence = message.endsWith('?') ? message : `${message.replace(/[.:;\s]+$/, '')}.`;
    return `${code}: ${sentence} ${includesAdvice(code) ? '' : action}`;
  }
  if (!(error instanceof Error)) return String(error);
  const advice = refusalAdvice.find(([pattern]) => pattern.test(error.message))?.[1];
  if (advice === undefined) return `${error.name}: ${error.message}`;
  return `${error.message.replace(/\.$/, '')}. ${advice}`;
}

/** The errors with which a server refuses a client, or Node a call, and what to do about each. */
const refusalAdvice: readonly (readonly [RegExp, string])[] = [
  [/^ERR TLS: /, 'Check --tls-ca, --tls-cert and --tls-key.'],
  [/^(NOAUTH|NOPERM) /, 'Pass the --tls-cert, or the --user and --password-file, of an admin.'],
  [/^WRONGPASS /, 'Check --user, and --password-file or RSL_PASSWORD.'],
  [/Access to this API has been restricted/, 'Run Node without --permission, or allow the access.'],
];

/** Extracts the code and message from an error reply of a running server. */
function parseErrorReply(
  error: unknown,
): { readonly code: string; readonly message: string } | undefined {
  const text = error instanceof Error ? error.message : '';
  const [, code, message] = /^(RSL_[A-Z_]+) (.*)$/s.exec(text) ?? [];
  return code === undefined || message === undefined ? undefined : { code, message };
}

/** The message of Commander's error when no command is given. */
const missingCommandMessage = '(outputHelp)';

const cleanUsageError = (message: string): string =>
  message.replace(/^error: /, '').replace(missingCommandMessage, 'missing command; see --help');

/** Messages with these codes already include advice, so `errorCodes[code].action` is omitted. */
const includesAdvice = (code: string): boolean =>
  [
    'RSL_INVALID_OPTION',
    'RSL_DEVICE_UNAVAILABLE',
    'RSL_STATE_MACHINE_FAILED',
    'RSL_UNSUPPORTED_ENVIRONMENT',
  ].includes(code);
