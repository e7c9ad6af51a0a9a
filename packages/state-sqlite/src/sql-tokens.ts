/** Splits SQL into tokens and statements, at the same places as SQLite does. */

export interface Token {
  /** SQLite also accepts a `string` where it expects the name of a table. */
  readonly kind: 'word' | 'quoted-name' | 'string' | 'other';
  /** In lower case, and without the enclosing quotes. */
  readonly text: string;
  /** The offset in the source at which the token ends. */
  readonly end: number;
}

const tokenPattern = new RegExp(
  [
    String.raw`(?<space>[ \t\n\v\f\r\ufeff]+|--[^\n]*|/\*[^]*?(?:\*/|$))`,
    `(?<string>(?:'[^']*')+)`,
    String.raw`(?<name>(?:"[^"]*")+|(?:\x60[^\x60]*\x60)+|\[[^\]]*\])`,
    String.raw`\?\d*|[:@$#][\w$\x80-\uffff]*`,
    String.raw`(?<word>[\w$\x80-\uffff]+)`,
    '[^]',
  ].join('|'),
  'g',
);

export function tokenize(source: string): Token[] {
  const tokens: Token[] = [];
  for (const { 0: match, groups = {}, index } of source.matchAll(tokenPattern)) {
    const { name, space, string, word } = groups;
    if (space !== undefined) continue;
    const text = ((string ?? name)?.slice(1, -1) ?? match).toLowerCase();
    const kind = word ? 'word' : name ? 'quoted-name' : string ? 'string' : 'other';
    tokens.push({ kind, text, end: index + match.length });
  }
  return tokens;
}

/** Returns the text of a keyword or a symbol, and '' for a quoted token or none. */
export const syntaxOf = (token: Token | undefined): string =>
  token?.kind === 'word' || token?.kind === 'other' ? token.text : '';

/** Makes a name comparable with the text of a token, in which quotes may be doubled. */
export const withoutQuotes = (name: string): string => name.toLowerCase().replace(/["'`]/g, '');

/** Returns the statements of `script`, without the empty ones. */
export function splitStatements(script: string): string[] {
  const tokens = tokenize(script);
  const at = (i: number): string => syntaxOf(tokens[i]);
  const statements: string[] = [];
  let first = 0;
  for (const [i, { end }] of tokens.entries()) {
    if (at(i) !== ';') continue;
    // The body of a trigger contains semicolons, and ends with "; END".
    const isTrigger = at(first) === 'create' && at(first + 1) === 'trigger';
    if (isTrigger && (at(i - 2) !== ';' || at(i - 1) !== 'end')) continue;
    if (i > first) statements.push(script.slice(tokens[first - 1]?.end ?? 0, end));
    first = i + 1;
  }
  if (first < tokens.length) statements.push(script.slice(tokens[first - 1]?.end ?? 0));
  return statements;
}
