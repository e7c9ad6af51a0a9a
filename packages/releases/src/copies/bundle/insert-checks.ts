/**
 * Inserts checks into one of the application's own files. The file's syntax decides where they go,
 * and the functions of ../inserted-checks.ts decide at run time whether a call fails.
 *
 * - Each function and each iteration of a loop polls the time limit of queries.
 * - Each computed key, and each source of `Object.assign`, is checked for an inherited key.
 * - Each assignment to a top-level variable or to a static field is reported.
 * - Each other change of the module's data is reported; see module-data-checks.ts.
 * - Each `catch` and `finally` looks for a limit of the runtime; see catch-checks.ts.
 * - Each class keeps its name, which the bundler may change.
 *
 * A file of a package gets only checks in each `catch` and `finally`.
 *
 * Text is only added, and never a line break, so only the columns of a source map change.
 */
import type { AnyNode, CallExpression, Class, MemberExpression, Program } from 'acorn';
import { loadDependency } from '../dependencies.ts';
import { insertCatchChecks, insertPackageCatchChecks } from './catch-checks.ts';
import { Edits } from './edits.ts';
import type { Insertion } from './insert-text.ts';
import { ModuleDataChecks } from './module-data-checks.ts';
import { Scopes } from './scopes.ts';
import {
  isAssignment,
  isConstructed,
  isIdentifier,
  isInOptionalChain,
  isLoopHead,
  isOnlyWritten,
  isProperty,
  isTarget,
  keepsNoReference,
  type Path,
  textOfPlainPath,
  withoutExports,
} from './syntax.ts';
import { type Names, resolveNames } from './top-level-variables.ts';

export interface Checks {
  readonly insertions: Insertion[];
  /** The top-level variables that look like caches, but are not declared with `cache`. */
  readonly undeclaredCaches: readonly string[];
}

/** Throws a SyntaxError unless `code` is plain JavaScript that needs no further compiling. */
export function findChecks(code: string): Checks {
  const program = parse(code);
  const scopes = new Scopes(program, code);
  const edits = new Edits();
  const moduleData = new ModuleDataChecks(scopes, edits);
  const inserter = new CheckInserter(code, resolveNames(scopes.all), edits);
  loadDependency('acorn-walk').fullAncestor(program, (_node, _state, ancestors) => {
    const path = ancestors.toReversed() as Path;
    insertCatchChecks(path, edits);
    moduleData.visit(path);
    inserter.visit(path);
  });
  return { insertions: edits.insertions, undeclaredCaches: [...moduleData.undeclaredCaches] };
}

/** Like `findChecks`, for a file of a package. */
export function findPackageChecks(code: string): Insertion[] {
  const edits = new Edits();
  loadDependency('acorn-walk').full(parse(code), (node) => insertPackageCatchChecks(node, edits));
  return edits.insertions;
}

function parse(code: string): Program {
  const parseAs = (sourceType: 'module' | 'commonjs'): Program =>
    loadDependency('acorn').parse(code, { ecmaVersion: 'latest', sourceType, ranges: true });
  try {
    return parseAs('module');
  } catch {
    return parseAs('commonjs');
  }
}

class CheckInserter {
  readonly #code: string;
  readonly #names: Names;
  readonly #edits: Edits;
  /** The assignments to report once the walk has reached them, each with its first such target. */
  readonly #targets = new Map<AnyNode, AnyNode>();

  constructor(code: string, names: Names, edits: Edits) {
    this.#edits = edits;
    this.#code = code;
    this.#names = names;
  }

  /** Must be called for a node's children before the node, so that outer text encloses inner. */
  visit(path: Path): void {
    const [node, parent] = path;
    this.#noteTarget(path);
    switch (node.type) {
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ForStatement':
      case 'WhileStatement':
      case 'DoWhileStatement':
        return this.#pollIn(node.body);
      case 'ArrowFunctionExpression':
        if (node.expression) return this.#edits.wrap(node.body, '(__rslPoll(),', ')');
        return this.#pollIn(node.body);
      case 'ForInStatement':
      case 'ForOfStatement':
        this.#reportAssignment(node, node.right);
        return this.#pollIn(node.body);
      case 'AssignmentExpression':
      case 'UpdateExpression':
        return this.#reportAssignment(node, node);
      case 'MemberExpression':
        return this.#checkKey(node, path);
      case 'CallExpression':
        return this.#checkSources(node);
      case 'ClassDeclaration':
      case 'ClassExpression':
        return this.#keepName(node, parent);
      case 'ExpressionStatement':
      case 'ReturnStatement':
      case 'ThrowStatement':
      case 'PropertyDefinition':
      case 'ExportDefaultDeclaration':
        return this.#edits.endStatement(node);
      case 'VariableDeclaration':
        return isLoopHead(node, parent) ? undefined : this.#edits.endStatement(node);
      default:
        return;
    }
  }

  #pollIn(body: AnyNode): void {
    // The whole copy is strict, so a directive at the start of a function can lose its place.
    if (body.type === 'BlockStatement') this.#edits.open(body.start + 1, '__rslPoll();');
    else this.#edits.wrap(body, '{__rslPoll();', '}');
  }

  #checkKey(node: MemberExpression, path: Path): void {
    const { computed, object, property } = node;
    if (!computed || property.type === 'Literal' || object.type === 'Super') return;
    if (keepsNoReference(path)) return;
    const readCheck = isInOptionalChain(node) || isTarget(path) ? '__rslRead' : '__rslGet';
    const check = isOnlyWritten(path) ? '__rslWrite' : readCheck;
    if (object.type === 'Identifier' || (!node.optional && isInOptionalChain(object))) {
      // A call around the object would end an optional chain early, so the object is read again.
      // If that would repeat a call, only the check of the built-in objects after the call is left.
      const again = textOfPlainPath(object);
      if (again !== undefined) this.#edits.wrap(property, `${check}(${again},(`, '))');
      return;
    }
    // Without parentheses, `new` would take the added function for its class.
    if (isConstructed(path)) this.#edits.wrap(object, '(__rslHold((', ')))');
    else this.#edits.wrap(object, '__rslHold((', '))');
    this.#edits.wrap(property, `${check}(__rslHeld(),(`, '))');
  }

  #checkSources({ arguments: [, ...sources], callee }: CallExpression): void {
    if (!isProperty(callee, 'assign') || !isIdentifier(callee.object, 'Object')) return;
    for (const source of sources)
      if (source.type !== 'SpreadElement') this.#edits.wrap(source, '__rslSource((', '))');
  }

  #noteTarget(path: Path): void {
    const [node] = path;
    const { assigned, holders } = this.#names;
    const isShared =
      node.type === 'MemberExpression'
        ? holders.has(withoutExports(node.object)) && isTarget(path)
        : assigned.has(node);
    const assignment = isShared ? path.find(isAssignment) : undefined;
    if (assignment !== undefined && !this.#targets.has(assignment))
      this.#targets.set(assignment, node);
  }

  /** `expression` is the part of `assignment` that is evaluated first. */
  #reportAssignment(assignment: AnyNode, expression: AnyNode): void {
    const target = this.#targets.get(assignment);
    if (target === undefined) return;
    const name = JSON.stringify(this.#code.slice(target.start, target.end));
    this.#edits.wrap(expression, `__rslAssign(${name})((`, '))');
  }

  /** esbuild's own `keepNames` would slow down the creation of every closure. */
  #keepName({ body, id }: Class, parent: AnyNode | undefined): void {
    const name = id ?? (parent?.type === 'VariableDeclarator' ? parent.id : undefined);
    if (name?.type === 'Identifier')
      this.#edits.open(body.start + 1, `static{__rslName(this,${JSON.stringify(name.name)})}`);
  }
}
