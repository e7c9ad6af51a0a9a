/** Finds the state machines in a program, and separates each from the rest of the program. */
import ts from 'typescript';
import { nodes } from '../../repo/conventions/source-files.ts';

export interface FoundMachine {
  /** The name of the variable, function or class that holds the machine. */
  readonly name: string;
  /**
   * The source of a module whose `evaluate()` returns the value of that name. Each call has its own
   * top-level variables, as a separate process would.
   */
  readonly module: string;
}

export function findMachines(text: string): FoundMachine[] {
  const file = ts.createSourceFile('program.ts', text, ts.ScriptTarget.ESNext, true);
  return nodes(file)
    .filter(isMachine)
    .map((machine) => {
      const holder = ts.findAncestor(machine, isDeclaration);
      if (holder?.name === undefined) throw new Error('assign the state machine to a variable');
      const value = ts.isVariableDeclaration(holder) ? (holder.initializer ?? machine) : holder;
      const needed = findDependencies(file, value);
      const imports = needed.filter(ts.isImportDeclaration).map(textOf);
      const body = needed.filter((statement) => !ts.isImportDeclaration(statement)).map(textOf);
      const result = `return ${ts.isClassDeclaration(value) ? 'new' : ''} (${textOf(value)});`;
      const lines = [...imports, 'export function evaluate() {', ...body, result, '}'];
      return { name: holder.name.getText(), module: lines.join('\n') };
    });
}

const textOf = (node: ts.Node): string => node.getText().replace(/^export /, '');

const isDeclaration = (node: ts.Node) =>
  ts.isVariableDeclaration(node) || ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node);

function isMachine(node: ts.Node): boolean {
  if (ts.isCallExpression(node)) return /\bdefineMachine$/.test(node.expression.getText());
  const isExecute = ({ name }: ts.NamedDeclaration): boolean => name?.getText() === 'execute';
  if (ts.isObjectLiteralExpression(node)) return node.properties.some(isExecute);
  return ts.isClassDeclaration(node) && node.members.some(isExecute);
}

/** Returns the top-level statements that declare what `value` uses, directly or indirectly. */
function findDependencies(file: ts.SourceFile, value: ts.Node): ts.Statement[] {
  const options = { noLib: true, noResolve: true, types: [] };
  const host = { ...ts.createCompilerHost(options), getSourceFile: () => file };
  const checker = ts.createProgram([file.fileName], options, host).getTypeChecker();
  const needed = new Set([value]);
  for (const user of needed) {
    for (const name of nodes(user).filter(ts.isIdentifier)) {
      const symbol =
        checker.getShorthandAssignmentValueSymbol(name.parent) ?? checker.getSymbolAtLocation(name);
      const declaration = symbol?.declarations?.[0];
      if (ts.findAncestor(declaration, (node) => node === value) !== undefined) continue;
      const statement = ts.findAncestor(declaration, ({ parent }) => parent === file);
      if (statement !== undefined) needed.add(statement);
    }
  }
  return file.statements.filter((statement) => needed.has(statement));
}
