/**
 * Decides from its text whether a statement may run. The driver does not expose SQLite's
 * authorizer, so the rules work on tokens, and refuse a statement when in doubt.
 */
import { unsupportedError } from './errors.ts';
import { checkHiddenColumns, checkVirtualTable } from './full-text-rules.ts';
import { checkDateArguments, dateFunctions, refusedFunctions } from './functions.ts';
import { syntaxOf, type Token, tokenize } from './sql-tokens.ts';
import { loneSurrogates } from './sql-values.ts';

export interface StatementFacts {
  readonly kind: 'data' | 'pragma' | 'create' | 'drop' | 'alter';
  /** The statement names `rank`, through which an INSERT changes the settings of an FTS5 table. */
  readonly namesRank: boolean;
  /** The statement may add a column to a table that has rows. */
  readonly addsColumn: boolean;
}

interface StatementContext {
  readonly fullTextTables: readonly string[];
  readonly isMigrating: boolean;
}

const dataKeywords = ['select', 'values', 'with', 'insert', 'replace', 'update', 'delete'];
const transactionReason = 'each command or migration is already a transaction; throw to undo it';
const localReason = 'it is not part of the replicated state';
/** The pragmas that depend only on what snapshots include. */
const pragmas =
  /^(user_version|application_id|table_x?info|index_(list|x?info)|foreign_key_(list|check))$/;
/** These have no effect in a migration, which is a transaction with foreign keys off. */
const migrationPragmas = /^(defer_)?foreign_keys$/;
/** Unlike a pragma such as `case_sensitive_like`, these do not change what a statement does. */
const tuningPragmas =
  /^(journal_mode|synchronous|(cache|mmap|page)_size|temp_store|busy_timeout|optimize|wal_\w+)$/;
/** The store's own tables, and the tables that describe one node's file or connection. */
const reservedNames = /^(_rsl|sqlite_|pragma_|(dbstat|bytecode|tables_used)$)/;
/** After these tokens, a name and a parenthesis are a table and its columns, and not a call. */
const beforeTableNames = ['table', 'exists', 'into', 'references', 'view', 'on', 'with', '.'];

/** Throws an ApplicationError with the code `unsupported-sql` unless `source` may run. */
export function checkStatement(source: string, context: StatementContext): StatementFacts {
  if (source.includes('\0') || source.search(loneSurrogates) >= 0) {
    const what = 'a NUL or a lone surrogate in the text of a statement';
    throw unsupportedError(what, 'bind the value as a parameter');
  }
  const tokens = tokenize(source);
  const kind = kindOf(tokens, context);
  const has = (keyword: string): boolean => tokens.some((token) => syntaxOf(token) === keyword);
  const isDefinition = kind === 'create' || kind === 'alter';
  const addsCheck = kind === 'alter' && has('check');
  for (const [i, token] of tokens.entries()) {
    checkKeywords(tokens, i);
    if (token.kind !== 'other' && reservedNames.test(token.text))
      checkReservedName(tokens, i, kind);
    // A call in any other statement fails when it is evaluated.
    if (isDefinition) checkCall(tokens, i);
    if (addsCheck && dateFunctions.has(token.text) && syntaxOf(tokens[i + 1]) === '(') {
      const reason = 'SQLite would let it read the clock; rebuild the table in a migration';
      throw unsupportedError(`${token.text}() in an ALTER TABLE with a CHECK`, reason);
    }
  }
  if (kind === 'data' || has('select')) checkHiddenColumns(tokens, context.fullTextTables);
  return { kind, namesRank: namesRank(tokens), addsColumn: kind === 'alter' && has('add') };
}

export const namesRank = (tokens: readonly Token[]): boolean =>
  tokens.some(({ text }) => text === 'rank');

function kindOf(
  tokens: readonly Token[],
  { isMigrating }: StatementContext,
): StatementFacts['kind'] {
  const [first = '', second = '', third] = tokens.slice(0, 3).map(syntaxOf);
  if (dataKeywords.includes(first)) return 'data';
  if (first === 'pragma') {
    const isAllowed = pragmas.test(second) || (isMigrating && migrationPragmas.test(second));
    if (isAllowed && third !== '.') return first;
    const name = tokens[third === '.' ? 3 : 1]?.text ?? '';
    if (name !== second)
      throw unsupportedError('a quoted or qualified pragma', `write PRAGMA ${name}`);
    throw unsupportedError(`PRAGMA ${name}`, explainPragma(name));
  }
  if (/^(begin|commit|end|rollback|savepoint|release)$/.test(first))
    throw unsupportedError(first.toUpperCase(), transactionReason);
  if (first !== 'create' && first !== 'drop' && first !== 'alter') {
    const advice = 'use SELECT, INSERT, REPLACE, UPDATE, DELETE, CREATE, ALTER or DROP';
    throw unsupportedError(`a statement that begins with "${first.toUpperCase()}"`, advice);
  }
  // A column of a table named "temp" looks the same, so only the defined name is checked.
  const nameAt = tokens.findIndex((token) => syntaxOf(token) === '.') - 1;
  const header = /^(table|view|index|trigger|exists)$/.test(syntaxOf(tokens[nameAt - 1]));
  if (/^temp(orary)?$/.test(second) || (header && tokens[nameAt]?.text === 'temp'))
    throw unsupportedError('a temporary object', `${localReason}; create an ordinary one`);
  if (second === 'virtual') checkVirtualTable(tokens);
  return first;
}

function explainPragma(name: string): string {
  if (tuningPragmas.test(name)) return 'the store manages its own file; remove the statement';
  if (!migrationPragmas.test(name))
    return `${localReason}; rewrite any SQL that relies on it, so that it is right without it`;
  return (
    'outside a migration, foreign keys are always on, so dropping a table can delete the rows ' +
    'that refer to it; move any SQL that needs them off to a migration'
  );
}

/** Refuses the clauses that act on SQLite's transaction, which spans several commands. */
function checkKeywords(tokens: readonly Token[], i: number): void {
  const keyword = syntaxOf(tokens[i]);
  if (keyword === 'rollback')
    throw unsupportedError('ROLLBACK', 'it would undo other commands too; use ABORT');
  if (keyword === 'deferred' && syntaxOf(tokens[i - 1]) === 'initially') {
    const reason = 'it would be checked after the command has ended; use an immediate foreign key';
    throw unsupportedError('INITIALLY DEFERRED', reason);
  }
}

function checkReservedName(tokens: readonly Token[], at: number, kind: string): void {
  const name = tokens[at]?.text ?? '';
  if (name.startsWith('pragma_') && pragmas.test(name.slice('pragma_'.length))) return;
  if (kind === 'data' && name === 'sqlite_sequence') return;
  const isMain = syntaxOf(tokens[at - 1]) !== '.' || tokens[at - 2]?.text === 'main';
  if (kind === 'data' && isMain && /^sqlite_(schema|master)$/.test(name)) {
    if (!tokens.some((_, i) => mayReadRootPage(tokens, i))) return;
    const reason = 'its column rootpage differs between replicas; name the other columns';
    throw unsupportedError(`reading all of ${name}`, reason);
  }
  const advice = 'choose another name, or bind it as a parameter if it is a value';
  throw unsupportedError(`the name ${name}`, `it is reserved for one node's own data; ${advice}`);
}

function mayReadRootPage(tokens: readonly Token[], i: number): boolean {
  const [previous, current, next] = [i - 1, i, i + 1].map((at) => syntaxOf(tokens[at]));
  if (current === '*') return previous !== '(';
  return current === 'in' ? next !== '(' : current === 'natural' || tokens[i]?.text === 'rootpage';
}

/** Refuses a definition, such as a default or a trigger, that would fail whenever it is used. */
function checkCall(tokens: readonly Token[], i: number): void {
  const name = tokens[i]?.text ?? '';
  const isCall =
    syntaxOf(tokens[i + 1]) === '(' && !beforeTableNames.includes(syntaxOf(tokens[i - 1]));
  const reason = refusedFunctions.get(name);
  if (reason !== undefined && (isCall || syntaxOf(tokens[i]).startsWith('current_')))
    throw unsupportedError(`${name}()`, reason);
  if (isCall && dateFunctions.has(name)) checkDateArguments(name, literalArguments(tokens, i + 2));
}

/** Returns the arguments that begin at `first`, with '' for each that is not a plain string. */
function literalArguments(tokens: readonly Token[], first: number): string[] {
  const texts: string[] = [];
  for (let [i, start, depth] = [first, first, 0]; i < tokens.length && depth >= 0; i += 1) {
    const symbol = syntaxOf(tokens[i]);
    depth += symbol === '(' ? 1 : symbol === ')' ? -1 : 0;
    if (i === start || (depth >= 0 && (depth > 0 || symbol !== ','))) continue;
    const token = tokens[start];
    texts.push(i === start + 1 && token?.kind === 'string' ? token.text : '');
    start = i + 1;
  }
  return texts;
}
