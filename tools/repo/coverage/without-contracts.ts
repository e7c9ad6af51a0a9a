/** Removes contracts from source text, so that coverage counts only production code. */
import ts from 'typescript';

/** Replaces contracts, and any code that only they use, with spaces. Preserves line numbers. */
export function withoutContracts(path: string, text: string): string {
  let source = text;
  for (;;) {
    const file = ts.createSourceFile(path, source, ts.ScriptTarget.ES2023, true);
    const spans = [...findContracts(file), ...findUnused(file)];
    if (spans.length === 0) return source;
    for (const { pos, end } of spans) source = blankOut(source, pos, end);
  }
}

const contractCalls = new Set(['requires', 'ensures', 'invariant', 'ensuresAll', 'invariantAll']);

interface Span {
  readonly pos: number;
  readonly end: number;
}

const spanOf = (node: ts.Node): Span => ({ pos: node.getStart(), end: node.end });

const blankOut = (text: string, pos: number, end: number): string =>
  text.slice(0, pos) + text.slice(pos, end).replaceAll(/[^\n]/g, ' ') + text.slice(end);

/** Finds contract calls, `old(…)` declarations and `if (CONTRACTS)` statements. */
function findContracts(node: ts.Node): Span[] {
  if (ts.isStatement(node) && isContract(node)) return [spanOf(node)];
  const spans: Span[] = [];
  ts.forEachChild(node, (child) => void spans.push(...findContracts(child)));
  return spans;
}

function isContract(node: ts.Statement): boolean {
  if (ts.isExpressionStatement(node)) return isCallOf(node.expression, contractCalls);
  if (ts.isIfStatement(node)) return node.expression.getText() === 'CONTRACTS';
  if (!ts.isVariableStatement(node)) return false;
  return node.declarationList.declarations.every(
    ({ initializer }) => initializer !== undefined && isCallOf(initializer, new Set(['old'])),
  );
}

const isCallOf = (node: ts.Expression, names: ReadonlySet<string>): boolean =>
  ts.isCallExpression(node) && names.has(node.expression.getText());

/** Finds unreferenced private methods, and unreferenced file-local functions and constants. */
function findUnused(file: ts.SourceFile): Span[] {
  const uses = new Map<string, number>();
  const countUses = (node: ts.Node): void => {
    if (ts.isIdentifier(node) || ts.isPrivateIdentifier(node)) {
      uses.set(node.text, (uses.get(node.text) ?? 0) + 1);
    }
    ts.forEachChild(node, countUses);
  };
  countUses(file);
  const isUnused = (name: ts.Node | undefined): boolean =>
    name !== undefined && uses.get((name as ts.Identifier).text) === 1;
  const spans: Span[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isMethodDeclaration(node) && ts.isPrivateIdentifier(node.name) && isUnused(node.name)) {
      spans.push(spanOf(node));
    } else if (ts.isFunctionDeclaration(node) && !isExported(node) && isUnused(node.name)) {
      spans.push(spanOf(node));
    } else if (ts.isVariableStatement(node) && node.parent === file && !isExported(node)) {
      if (node.declarationList.declarations.every(({ name }) => isUnused(name))) {
        spans.push(spanOf(node));
      }
    } else ts.forEachChild(node, visit);
  };
  visit(file);
  return spans;
}

const isExported = (node: ts.FunctionDeclaration | ts.VariableStatement): boolean =>
  node.modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false;
