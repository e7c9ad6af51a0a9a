/**
 * The limits on the argument of a call. An argument may be JSON that a client passes on from its
 * users, and every replica decodes it, so it is restricted more than a result or the state:
 * - It is a tree. An object that occurs twice is written twice, so that nothing that walks the
 *   argument does more work than its size suggests.
 * - Its depth, its number of tokens and the length of its property names are limited.
 *
 * The writer and the reader apply the same limits. They decide which commands in a log execute, so
 * they are part of the format.
 */

/** With deeper nesting, a recursive handler might overflow the stack on only some replicas. */
export const argumentDepthMax = 256;

/** A token of one byte can decode to a whole object, so the limit on bytes is not enough. */
export const argumentTokensMax = 62_500;

/**
 * V8 keeps all property names of a process in one table, and hashes a longer name by its length
 * alone. Each such name would slow down every later one, so this limit also applies to the state.
 */
export const propertyNameLengthMax = 16_383;

/** Each `problem` completes a sentence about the value that has it. */
export const tooManyTokensProblem =
  ` has more than ${argumentTokensMax} items; split the call, ` +
  'or send bulk data as a string or a Buffer';
export const tooDeepProblem = ` is nested more than ${argumentDepthMax} levels deep, or is a cycle`;
export const longNameProblem =
  ` has a property name of more than ${propertyNameLengthMax} characters; ` +
  'use a Map for such keys';
