/**
 * Inserts a check into each `catch` and `finally`. In the application's files, it keeps them from
 * turning a limit of the runtime, such as a stack overflow, into a result. Another replica may not
 * reach that limit. In packages too, it notices a query's failed write to a frozen copy of a row.
 */
import type { AnyNode, CatchClause, TryStatement } from 'acorn';
import type { Edits } from './edits.ts';
import { isIdentifier, isConstructed, type Path } from './syntax.ts';

/** Returns the statements that check the error in the variable `name`. */
type Check = (name: string) => string;

const ownCheck: Check = (name) => `__rslErrors.unchecked++;__rslCaught(${name});`;
/** A package may evaluate the text of its function elsewhere, where the check does not exist. */
const packageCheck: Check = (name) =>
  `typeof __rslPackageCaught=="function"&&__rslPackageCaught(${name});`;

const addedCatch = (check: Check): string => `catch(__rslError){${check('__rslError')}`;

/** Throws a SyntaxError for `using`, which must first be compiled to `try`. */
export function insertCatchChecks(path: Path, edits: Edits): void {
  const [node] = path;
  checkTry(node, edits, ownCheck);
  if (node.type === 'VariableDeclaration' && node.kind.endsWith('using'))
    throw new SyntaxError('`using` is not compiled yet');
  if (node.type === 'NewExpression' && isIdentifier(node.callee, 'RangeError'))
    if (!isConstructed(path)) edits.wrap(node, '__rslDeliberate(', ')');
}

export const insertPackageCatchChecks = (node: AnyNode, edits: Edits): void =>
  checkTry(node, edits, packageCheck);

function checkTry(node: AnyNode, edits: Edits, check: Check): void {
  if (node.type === 'CatchClause') checkCatch(node, edits, check);
  else if (node.type === 'TryStatement') checkFinally(node, edits, check);
}

function checkCatch(clause: CatchClause, edits: Edits, check: Check): void {
  const { body, param } = clause;
  if (param?.type === 'Identifier') return edits.open(body.start + 1, check(param.name));
  // A pattern may throw or run a getter, so the check must come before it.
  if (param) return edits.wrap(clause, `${addedCatch(check)}try{throw __rslError}`, '}');
  edits.open(body.start + 1, check('__rslError'));
  edits.open(body.start, '(__rslError)');
}

function checkFinally(statement: TryStatement, edits: Edits, check: Check): void {
  const { block, finalizer, handler } = statement;
  if (!finalizer) return;
  const rethrow = `${addedCatch(check)}throw __rslError}`;
  if (!handler) return edits.close(block.end, rethrow);
  // The handler may itself reach a limit.
  edits.open(block.start, '{try');
  edits.close(handler.end, `}${rethrow}`);
}
