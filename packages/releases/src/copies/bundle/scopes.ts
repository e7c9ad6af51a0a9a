/** Finds which variables of a file can outlive a call, and which always hold a new object. */
import type { AnyNode, Program } from 'acorn';
import type { Reference, Scope, Variable } from 'eslint-scope';
import { loadDependency } from '../dependencies.ts';
import { textOfPlainPath } from './syntax.ts';
import { isGenerated } from './top-level-variables.ts';

/** With these comments, esbuild and Rolldown start each file of a bundle. */
const bundledFile = /^\/\/(?: |#region )(\S+\.[cm]?[jt]sx?)$/gm;
const builtInClass = /^(Array|Map|Set|WeakMap|WeakSet|Date|\w+\d+Array)$/;
/** CommonJS and scripts keep variables in the properties of these. */
const holders: Readonly<Record<string, string>> = {
  module: 'module.exports',
  exports: 'exports',
  global: 'globalThis',
  globalThis: 'globalThis',
};

export class Scopes {
  readonly all: readonly Scope[];
  readonly #code: string;
  readonly #references = new Map<AnyNode, Reference>();
  readonly #byNode = new Map<AnyNode, Scope>();
  /** The functions that have a variable to which a closure assigns. */
  readonly #assignedFunctions = new Set<AnyNode>();
  /** The parts of a bundle that come from installed packages. */
  readonly #packageRanges: [start: number, end: number][];

  constructor(program: Program, code: string) {
    const options = { ecmaVersion: 2025, sourceType: 'module', ignoreEval: true } as const;
    this.all = loadDependency('eslint-scope').analyze(program as never, options).scopes;
    this.#code = code;
    this.#packageRanges = [...code.matchAll(bundledFile)].flatMap(({ 1: file, index }, i, all) =>
      file?.includes('node_modules/') ? [[index, all[i + 1]?.index ?? code.length]] : [],
    );
    for (const scope of this.all) {
      // Of several scopes of one node, the innermost comes last.
      this.#byNode.set(scope.block as AnyNode, scope);
      for (const reference of scope.references) {
        const identifier = reference.identifier as AnyNode;
        this.#references.set(identifier, reference);
        const owner = this.findAssignedFunction(identifier);
        if (owner !== undefined) this.#assignedFunctions.add(owner);
      }
    }
  }

  isInPackage({ start }: AnyNode): boolean {
    return this.#packageRanges.some(([from, to]) => from <= start && start < to);
  }

  isCalled({ end }: AnyNode): boolean {
    return this.#code[end] === '(';
  }

  variableOf(node: AnyNode): Variable | undefined {
    return this.#references.get(node)?.resolved ?? undefined;
  }

  /** If a closure assigns to `identifier`, returns the outer function that has the variable. */
  findAssignedFunction(identifier: AnyNode): AnyNode | undefined {
    const reference = this.#references.get(identifier);
    const variable = reference?.resolved;
    if (!variable || !reference.isWrite() || this.isInPackage(identifier)) return undefined;
    const { variableScope } = variable.scope;
    if (variableScope.type !== 'function' || variableScope === reference.from.variableScope)
      return undefined;
    const owner = variableScope.block as AnyNode & { body: AnyNode; async: boolean };
    // A parameter's default value cannot see the variables that the checks add to the body.
    if (owner.async || identifier.start < owner.body.start) return undefined;
    const declaration = variable.defs.find(({ type }) => type !== 'Parameter')?.node as AnyNode;
    return isGenerated(identifier, variable.name, declaration) ? undefined : owner;
  }

  isAssignedByClosure(owner: AnyNode): boolean {
    return this.#assignedFunctions.has(owner);
  }

  /** Returns the variables of the scope that `node` opens which can outlive a run of it. */
  listLasting(node: AnyNode): string[] {
    const scope = this.#byNode.get(node);
    if (scope === undefined) return [];
    const isLasting = ({ defs: [definition], references }: Variable): boolean =>
      definition !== undefined &&
      !isNamespace(definition.node as AnyNode) &&
      !this.isInPackage(definition.name as AnyNode) &&
      references.some((one) =>
        scope.type === 'module' ? one.isRead() : one.from.variableScope !== scope.variableScope,
      );
    const names = scope.variables.filter(isLasting).map(({ name }) => name);
    if (scope.type !== 'module') return names;
    const globals = scope.through.map(({ identifier }) => identifier.name);
    return [...names, ...globals.flatMap((name) => ownValue(holders, name) ?? [])];
  }

  /** True for a name from `import * as`. Reading all of it would keep unused code in the copy. */
  isNamespace(node: AnyNode): boolean {
    return isNamespace(this.variableOf(node)?.defs[0]?.node as AnyNode | undefined);
  }

  /** True if `node` gives an object that the same run of its function has created. */
  isNew(node: AnyNode): boolean {
    if (this.createsObject(node)) return true;
    const reference = this.#references.get(node);
    const variable = reference?.resolved;
    if (!variable || variable.scope.variableScope !== reference.from.variableScope) return false;
    const value = this.onlyValueOf(variable);
    return value !== undefined && this.createsObject(value);
  }

  createsObject(node: AnyNode): boolean {
    if (node.type === 'ObjectExpression' || node.type === 'ArrayExpression') return true;
    if (node.type !== 'NewExpression' || node.callee.type !== 'Identifier') return false;
    const { name } = node.callee;
    // A typed array may be a view of an existing buffer.
    const mayShare = /\dArray/.test(name) && node.arguments[0]?.type !== 'Literal';
    return builtInClass.test(name) && !mayShare && this.variableOf(node.callee) === undefined;
  }

  /** Returns the initializer of a variable that gets no other value. */
  onlyValueOf({ defs, references }: Variable): AnyNode | undefined {
    const node = defs[0]?.node as AnyNode | undefined;
    if (defs.length !== 1 || node?.type !== 'VariableDeclarator') return undefined;
    const isFixed = references.filter((reference) => reference.isWrite()).length === 1;
    return isFixed && node.id.type === 'Identifier' ? (node.init ?? undefined) : undefined;
  }

  /** Returns what the file imports the variable `node` from, or an empty string. */
  sourceOf(node: AnyNode): string {
    const parent = this.variableOf(node)?.defs[0]?.parent as AnyNode | undefined;
    if (parent?.type === 'ImportDeclaration') return String(parent.source.value);
    return /^[^=]*=\s*(?:\w+\()?require\(["'](.+?)["']\)/.exec(this.declarationOf(node))?.[1] ?? '';
  }

  importedNameOf(node: AnyNode): string | undefined {
    const specifier = this.variableOf(node)?.defs[0]?.node as AnyNode | undefined;
    return specifier?.type === 'ImportSpecifier' ? textOfPlainPath(specifier.imported) : undefined;
  }

  /** Returns the text of the declarator of the variable `node`. */
  declarationOf(node: AnyNode): string {
    const declaration = this.variableOf(node)?.defs[0]?.node as AnyNode | undefined;
    if (declaration?.type !== 'VariableDeclarator') return '';
    // A large initializer is neither an alias nor an import.
    return this.#code.slice(declaration.start, Math.min(declaration.end, declaration.start + 200));
  }
}

const isNamespace = (node: AnyNode | undefined): boolean =>
  node?.type === 'ImportNamespaceSpecifier';

const ownValue = (table: Readonly<Record<string, string>>, key: string): string | undefined =>
  Object.hasOwn(table, key) ? table[key] : undefined;
