/**
 * Inserts the checks that keep a `catch` or a `finally` from turning a limit of the runtime, such
 * as a stack overflow, into a result. Another replica may not reach that limit.
 */
import type { CatchClause, TryStatement } from 'acorn';
import type { Edits } from './edits.ts';
import { isIdentifier, isConstructed, type Path } from './syntax.ts';

const check = (name: string): string => `__rslErrors.unchecked++;__rslCaught(${name});`;
const addedCatch = `catch(__rslError){${check('__rslError')}`;

/** Throws a SyntaxError for `using`, which must first be compiled to `try`. */
export function insertCatchChecks(path: Path, edits: Edits): void {
  const [node] = path;
  if (node.type === 'CatchClause') checkCatch(node, edits);
  else if (node.type === 'TryStatement') checkFinally(node, edits);
  else if (node.type === 'VariableDeclaration' && node.kind.endsWith('using'))
    throw new SyntaxError('`using` is not compiled yet');
  else if (node.type === 'NewExpression' && isIdentifier(node.callee, 'RangeError'))
    if (!isConstructed(path)) edits.wrap(node, '__rslDeliberate(', ')');
}

function checkCatch(clause: CatchClause, edits: Edits): void {
  const { body, param } = clause;
  if (param?.type === 'Identifier') return edits.open(body.start + 1, check(param.name));
  // A pattern may throw or run a getter, so the check must come before it.
  if (param) return edits.wrap(clause, `${addedCatch}try{throw __rslError}`, '}');
  edits.open(body.start + 1, check('__rslError'));
  edits.open(body.start, '(__rslError)');
}

function checkFinally({ block, finalizer, handler }: TryStatement, edits: Edits): void {
  if (!finalizer) return;
  const rethrow = `${addedCatch}throw __rslError}`;
  if (!handler) return edits.close(block.end, rethrow);
  // The handler may itself reach a limit.
  edits.open(block.start, '{try');
  edits.close(handler.end, `}${rethrow}`);
}
