/** Turns an error into an exit code and a one-line message for stderr. */
import { ApplicationError, errorCodes, isRslError, type RslErrorCode } from '@rsl/core';
import { toAccessError } from '@rsl/node/internal';
import { CommanderError } from 'commander';
import { toPrintable } from './format.ts';
import { programName } from './output.ts';

/**
 * Returns the exit code: 0 after `--help`, 2 for invalid options, 3 if a change or command has not
 * finished but still may, and 1 for any other failure.
 */
export function exitCodeOf(error: unknown): 0 | 1 | 2 | 3 {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const code = isRslError(error) ? error.code : undefined;
  if (code === 'RSL_CHANGE_UNFINISHED' || code === 'RSL_OUTCOME_UNKNOWN') return 3;
  return code === 'RSL_INVALID_OPTION' ? 2 : 1;
}

export function formatFailure(error: unknown): string {
  return `${programName}: ${toPrintable(describeError(error)).replace(/\s+/g, ' ').trim()}`;
}

export function describeError(error: unknown): string {
  if (error instanceof CommanderError) {
    return `RSL_INVALID_OPTION: ${cleanUsageError(error.message)}`;
  }
  if (error instanceof ApplicationError) return `${error.name} ${error.code}: ${error.message}`;
  if (isRslError(error)) {
    const { code, message } = error;
    const sentence = message.endsWith('?') ? message : `${message.replace(/[.:;\s]+$/, '')}.`;
    return `${code}: ${sentence} ${adviceByCode[code] ?? errorCodes[code].action}`;
  }
  if (!(error instanceof Error)) return String(error);
  const denied = toAccessError(error);
  if (denied !== undefined) return describeError(denied);
  if (!error.message.includes('Access to this API has been restricted'))
    return `${error.name}: ${error.message}`;
  return `${error.message.replace(/\.$/, '')}. Run Node without --permission, or allow the access.`;
}

const addressAdvice =
  "Check --address, --group and the --tls options. Use a node's own address, not a Redis port.";

/** Replaces the library's advice, which names options instead of flags, or repeats the message. */
const adviceByCode: Readonly<Partial<Record<RslErrorCode, string>>> = {
  RSL_AUTH_FAILED: 'Check --tls-cert, or --user and --password-file or RSL_PASSWORD.',
  RSL_PERMISSION_DENIED:
    'If a role is missing, pass the --tls-cert, or the --user and --password-file, of an admin.',
  RSL_CLIENT_REFUSED: addressAdvice,
  RSL_UNREACHABLE: `The node may be down, or busy, as during a migration. ${addressAdvice}`,
  RSL_INVALID_OPTION: '',
  RSL_LOG_CORRUPT: '',
  RSL_DEVICE_UNAVAILABLE: '',
  RSL_STATE_MACHINE_FAILED: '',
  RSL_UNSUPPORTED_ENVIRONMENT: '',
  RSL_WRONG_STORE: '',
};

/** The message of Commander's error when no command is given. */
const missingCommandMessage = '(outputHelp)';

const cleanUsageError = (message: string): string =>
  message.replace(/^error: /, '').replace(missingCommandMessage, 'missing command; see --help');
