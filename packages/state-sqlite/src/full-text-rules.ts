/** Refuses the parts of FTS5 that depend on the connection, or that can corrupt an index. */
import { unsupportedError } from './errors.ts';
import { syntaxOf, type Token, withoutQuotes } from './sql-tokens.ts';

const beforeNames = /^(join|into|update|replace|ignore|abort|fail|as)$/;
const afterTableLists = /^(select|values|where|group|having|window|order|limit|returning|set|;)$/;

/** Returns the module that a CREATE VIRTUAL TABLE names. */
export const moduleOf = (tokens: readonly Token[]): string | undefined =>
  tokens[tokens.findIndex((token) => syntaxOf(token) === 'using') + 1]?.text;

/**
 * If FTS5 does not keep the content, a statement can corrupt the index on every replica, which
 * looks the same as a damaged disk. Other options leave out tables whose names FTS5 still claims.
 */
export function checkVirtualTable(tokens: readonly Token[]): void {
  const module = moduleOf(tokens);
  if (module !== 'fts5' && module !== 'fts5vocab')
    throw unsupportedError(`the module ${module}`, 'use fts5, fts5vocab or an ordinary table');
  const advice = 'use only tokenize, prefix and detail, and let the table keep its own content';
  for (const [i, { text }] of tokens.entries())
    if (syntaxOf(tokens[i + 1]) === '=' && !/^(tokenize|prefix|detail)$/.test(text))
      throw unsupportedError(`the FTS5 option ${text}`, advice);
}

/** Refuses to read the column that is named like its FTS5 table, which counts cursors. */
export function checkHiddenColumns(tokens: readonly Token[], tables: readonly string[]): void {
  const names = new Set(tables.map(withoutQuotes));
  const at = (i: number): string => syntaxOf(tokens[i]);
  /** For each open parenthesis, whether it now lists tables, or the columns of an INSERT. */
  const lists = [false];
  for (const [i, { kind, text }] of tokens.entries()) {
    if (at(i) === '(') lists.push(at(at(i - 2) === '.' ? i - 4 : i - 2) === 'into');
    else if (at(i) === ')') lists.pop();
    else if (at(i) === 'from' && at(i - 1) !== 'distinct') lists.splice(-1, 1, true);
    else if (afterTableLists.test(at(i))) lists.splice(-1, 1, false);
    if (kind === 'other' || (kind === 'string' && at(i - 1) !== '.')) continue;
    if (!names.has(withoutQuotes(text)) || /^([.(]|match)$/.test(at(i + 1))) continue;
    const before = at(i - 1) === '.' ? i - 3 : i - 1;
    if (beforeNames.test(at(before))) continue;
    if (lists.at(-1) && /^([,(]|from)$/.test(at(before)) && at(before - 1) !== 'distinct') continue;
    const isArgument = at(before) === '(' && /^[,)]$/.test(at(i + 1));
    if (isArgument && /^(bm25|highlight|snippet)$/.test(at(before - 1))) continue;
    const reason = 'in the FTS5 table of that name, its value differs between replicas';
    const advice = 'use it only before MATCH, or in bm25, highlight or snippet';
    throw unsupportedError(`reading a column named ${text}`, `${reason}; ${advice}`);
  }
}
