/** Error replies. Errors that also exist in Redis use its exact text, which clients compare. */

export const wrongType = 'WRONGTYPE Operation against a key holding the wrong kind of value';
export const notAnInteger = 'ERR value is not an integer or out of range';
export const notPositive = 'ERR value is out of range, must be positive';
export const syntaxError = 'ERR syntax error';
export const wouldOverflow = 'ERR increment or decrement would overflow';
export const stringTooLong = 'ERR string exceeds maximum allowed size (proto-max-bulk-len)';
export const outOfMemory = "OOM command not allowed when used memory > 'maxmemory'.";
export const undoLogFull =
  'OOM the script or transaction overwrites too much data to be undone; do less at a time';
export const overloaded =
  'RSL_OVERLOADED recent commands have used up the work budget; retry with backoff';
export const tooManyKeys = 'OOM too many keys: delete some, a server holds at most 100,000,000';
export const tooManyItems = 'OOM too many items in one key, which holds at most 16,000,000';

export const formatDiscarded = (reason: string): string =>
  `EXECABORT Transaction discarded because of: ${reason}`;
export const formatWrongArity = (command: string): string =>
  `ERR wrong number of arguments for '${command}' command`;
export const formatInvalidExpiry = (command: string): string =>
  `ERR invalid expire time in '${command}' command`;
