import { errorCodes, type RslErrorCode } from '@rsl/core';
import { CommanderError } from 'commander';
import { isRslError } from '../is-rsl-error.ts';

/**
 * 3: it may still happen. 2: the options are wrong. 1: they are right, and it failed. 0: nothing
 * failed (`--help`).
 */
export function exitCodeOf(error: unknown): 0 | 1 | 2 | 3 {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const code = isRslError(error) ? error.code : saidCode(error)?.code;
  if (code === 'RSL_CHANGE_UNFINISHED') return 3;
  return code === 'RSL_INVALID_OPTION' ? 2 : 1;
}

/** What happened and what to do, in one line. */
export function formatFailure(error: unknown): string {
  return `rsl-server: ${describe(error).replace(/\s+/g, ' ').trim()}`;
}

function describe(error: unknown): string {
  if (error instanceof CommanderError) return `RSL_INVALID_OPTION: ${withoutPrefix(error.message)}`;
  const { code, message } = (isRslError(error) ? error : saidCode(error)) ?? {};
  if (code !== undefined && message !== undefined) {
    const action = Object.hasOwn(errorCodes, code) ? errorCodes[code as RslErrorCode].action : '';
    return `${code}: ${message.replace(/[.:;\s]+$/, '')}. ${isRepeated(code) ? '' : action}`;
  }
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}

/** Of an error that a running server has replied with. */
function saidCode(error: unknown): { readonly code: string; readonly message: string } | undefined {
  const text = error instanceof Error ? error.message : '';
  const [, code, message] = /^(RSL_[A-Z_]+) (.*)$/s.exec(text) ?? [];
  return code === undefined || message === undefined ? undefined : { code, message };
}

const withoutPrefix = (message: string): string =>
  message.replace(/^error: /, '').replace('(outputHelp)', 'a command is missing; see --help');

/** The message itself says what to do; what the table would add is only that it does. */
const isRepeated = (code: string): boolean =>
  ['RSL_INVALID_OPTION', 'RSL_DEVICE_UNAVAILABLE', 'RSL_STATE_MACHINE_FAILED'].includes(code);
