/** Finds every contract by parsing the sources, without running them. */
import ts from 'typescript';
import * as source from '../conventions/source-files.ts';

export interface Contract {
  /** `2a-3`, or `I7` for an invariant of a whole replica. */
  readonly id: string;
  /** The full sentence including the ID, as a violation prints it. */
  readonly sentence: string;
  readonly file: string;
  /** The name of the enclosing function or clause table. */
  readonly scope: string;
}

export interface ScanResult {
  readonly contracts: readonly Contract[];
  /** Descriptions of malformed contracts, each with its location. */
  readonly problems: readonly string[];
}

const sentencePattern = /^(?<id>[a-z0-9]+(?:-[a-z]+)*-[1-9]\d*|I[1-9]\d*): \S/;

const inlineChecks = new Set(['requires', 'ensures', 'invariant']);
const tableChecks = new Set(['ensuresAll', 'invariantAll']);

/** Returns the product source files, except those of @rsl/contracts itself. */
export function shippedFiles(): readonly string[] {
  return source
    .allFiles()
    .filter((path) => /^(packages|apps)\/[^/]+\/src\/.*\.ts$/.test(path))
    .filter((path) => !source.isTest(path) && !path.startsWith('packages/contracts/'))
    .toSorted();
}

export function scanContracts(files: readonly ts.SourceFile[]): ScanResult {
  const allNodes = files.flatMap((file) => source.nodes(file).map((node) => ({ file, node })));
  const checkedTables = new Set(allNodes.flatMap(({ node }) => parseTableCheck(node)));
  const results = allNodes.flatMap(({ file, node }) => [
    ...parseInlineContract(file, node),
    ...parseTableContracts(file, node, checkedTables),
  ]);
  const contracts = results.filter((result) => typeof result !== 'string');
  const problems = results.filter((result) => typeof result === 'string');
  return { contracts, problems: [...problems, ...findDuplicateIds(contracts)] };
}

function findDuplicateIds(contracts: readonly Contract[]): readonly string[] {
  const firstById = new Map<string, Contract>();
  return contracts.flatMap((contract) => {
    const earlier = firstById.get(contract.id);
    firstById.set(contract.id, earlier ?? contract);
    return earlier === undefined
      ? []
      : [`${contract.file}: ${contract.id} is also in ${earlier.file}`];
  });
}

function calledName(node: ts.Node): string | undefined {
  if (!ts.isCallExpression(node) || !ts.isIdentifier(node.expression)) return undefined;
  return node.expression.text;
}

/** Parses a call such as `requires(() => …, 'sentence', () => …)`. */
function parseInlineContract(file: ts.SourceFile, node: ts.Node): readonly (Contract | string)[] {
  if (!inlineChecks.has(calledName(node) ?? '') || !ts.isCallExpression(node)) return [];
  const [, sentence] = node.arguments;
  return [createContract(file, { node, sentence, scope: findEnclosingScope(node) })];
}

/** For a call that checks a clause table, returns the table's name. */
function parseTableCheck(node: ts.Node): readonly string[] {
  if (!tableChecks.has(calledName(node) ?? '') || !ts.isCallExpression(node)) return [];
  const [table] = node.arguments;
  return table !== undefined && ts.isIdentifier(table) ? [table.text] : [];
}

/** Parses a declaration such as `const table = { 'sentence': clause } satisfies Clauses<…>`. */
function parseTableContracts(
  file: ts.SourceFile,
  node: ts.Node,
  checkedTables: ReadonlySet<string>,
): readonly (Contract | string)[] {
  if (!ts.isVariableDeclaration(node) || !ts.isIdentifier(node.name)) return [];
  const { initializer } = node;
  const usesSatisfies = initializer !== undefined && ts.isSatisfiesExpression(initializer);
  const type = usesSatisfies ? initializer.type : node.type;
  if (type === undefined || !type.getText(file).startsWith('Clauses<')) return [];
  const scope = node.name.text;
  if (!checkedTables.has(scope)) {
    return [`${locationOf(file, node)} the table ${scope} is never checked`];
  }
  const clauses = usesSatisfies ? initializer.expression : initializer;
  if (clauses === undefined || !ts.isObjectLiteralExpression(clauses)) {
    return [`${locationOf(file, node)} the table ${scope} is not an object literal`];
  }
  return clauses.properties.map((clause) =>
    createContract(file, { node: clause, sentence: clause.name, scope }),
  );
}

interface ContractSyntax {
  readonly scope: string;
  readonly node: ts.Node;
  readonly sentence: ts.Node | undefined;
}

function createContract(file: ts.SourceFile, syntax: ContractSyntax): Contract | string {
  const { node, sentence, scope } = syntax;
  if (sentence === undefined) return `${locationOf(file, node)} a contract has no sentence`;
  if (!ts.isStringLiteral(sentence)) {
    return `${locationOf(file, node)} the sentence is not a string literal`;
  }
  const id = sentencePattern.exec(sentence.text)?.groups?.['id'];
  if (id === undefined) {
    return `${locationOf(file, node)} "${sentence.text}" does not begin with an ID`;
  }
  return { id, sentence: sentence.text, file: file.fileName, scope };
}

function locationOf(file: ts.SourceFile, node: ts.Node): string {
  return `${file.fileName}:${source.lineOf(file, node)}`;
}

/** Returns the nearest named function, such as `Acceptor.vote` or `createRoles`. */
function findEnclosingScope(node: ts.Node): string {
  for (let ancestor = node.parent; !ts.isSourceFile(ancestor); ancestor = ancestor.parent) {
    if (ts.isFunctionDeclaration(ancestor)) return ancestor.name?.text ?? '';
    if (!ts.isClassElement(ancestor)) continue;
    const owner = ts.isClassLike(ancestor.parent) ? (ancestor.parent.name?.text ?? '') : '';
    return `${owner}.${ancestor.name?.getText() ?? 'constructor'}`;
  }
  return '';
}
