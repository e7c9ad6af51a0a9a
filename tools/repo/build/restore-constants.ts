/**
 * esbuild turns each top-level `const` and class of a bundle into a `var`, which V8 must load and
 * check at every use. This turns those that are never assigned back into constants.
 */
import type { Options } from 'tsup';
import ts from 'typescript';

/** Lines keep their numbers, so the source map stays as it is. */
export const restoreConstants: NonNullable<Options['plugins']>[number] = {
  name: 'restore-constants',
  renderChunk: (code, { path }) => (path.endsWith('.js') ? { code: withConstants(code) } : null),
};

export function withConstants(code: string): string {
  const file = ts.createSourceFile('chunk.js', code, ts.ScriptTarget.Latest, true);
  const variables = listAssignedNames(file);
  let [result, copied] = ['', 0];
  for (const { declarationList: list } of file.statements.filter(ts.isVariableStatement)) {
    if ((list.flags & ts.NodeFlags.BlockScoped) !== 0) continue;
    let previous: string | undefined;
    for (const { initializer, name, pos } of list.declarations) {
      const isConstant = initializer && ts.isIdentifier(name) && !variables.has(name.text);
      const keyword = isConstant ? 'const' : 'var';
      // A declaration directly follows the keyword or a comma.
      if (previous === undefined) result += code.slice(copied, pos - 'var'.length) + keyword;
      else result += code.slice(copied, pos - 1) + (keyword === previous ? ',' : `;${keyword}`);
      [previous, copied] = [keyword, pos];
    }
  }
  return result + code.slice(copied);
}

/** Ignores scopes, so it also lists the names of local variables. */
function listAssignedNames(file: ts.SourceFile): Set<string> {
  const assigned = new Set<string>();
  const declared = new Set<string>();
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node) && isAssigned(node)) assigned.add(node.text);
    if (ts.isVariableDeclaration(node) && ts.isIdentifier(node.name)) {
      const isVar = (ts.getCombinedNodeFlags(node) & ts.NodeFlags.BlockScoped) === 0;
      if (isVar) (declared.has(node.name.text) ? assigned : declared).add(node.name.text);
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return assigned;
}

/** The array and object literals on the left of an assignment are patterns. */
function isAssigned(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) {
    const { kind } = parent.operatorToken;
    const { FirstAssignment, LastAssignment } = ts.SyntaxKind;
    return parent.left === node && kind >= FirstAssignment && kind <= LastAssignment;
  }
  if (ts.isPostfixUnaryExpression(parent) || ts.isPrefixUnaryExpression(parent))
    return [ts.SyntaxKind.PlusPlusToken, ts.SyntaxKind.MinusMinusToken].includes(parent.operator);
  if (ts.isForInStatement(parent) || ts.isForOfStatement(parent))
    return parent.initializer === node;
  const mayBeInPattern =
    ts.isArrayLiteralExpression(parent) ||
    ts.isObjectLiteralExpression(parent) ||
    ts.isObjectLiteralElement(parent) ||
    ts.isSpreadElement(parent) ||
    ts.isParenthesizedExpression(parent);
  return mayBeInPattern && isAssigned(parent);
}
