/**
 * Inserts checks into one of the application's own files. The file's syntax decides where they go,
 * and the functions of `insertedChecks` in @rsl/machine decide at run time whether a call fails.
 *
 * - Each function and each iteration of a loop polls the time limit of queries.
 * - Each computed key, and each source of `Object.assign`, is checked for an inherited key.
 * - Each assignment to a top-level variable or to a static field is reported.
 * - Each class keeps its name, which the bundler may change.
 *
 * Text is only added, and never a line break, so only the columns of a source map change.
 */
import type { AnyNode, CallExpression, Class, MemberExpression, Program } from 'acorn';
import { loadDependency } from '../dependencies.ts';
import type { Insertion } from './insert-text.ts';
import { type Names, resolveNames } from './top-level-variables.ts';

/** A node, followed by its ancestors. */
type Path = [AnyNode, ...AnyNode[]];

/** Throws a SyntaxError unless `code` is plain JavaScript. */
export function findChecks(code: string): Insertion[] {
  const program = parse(code);
  const inserter = new CheckInserter(code, resolveNames(program));
  loadDependency('acorn-walk').fullAncestor(program, (_node, _state, ancestors) =>
    inserter.visit(ancestors.toReversed() as Path),
  );
  return inserter.insertions;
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
  /** The text to add at each offset: first what closes a node, and then what opens one. */
  readonly #texts = new Map<number, { closing: string; opening: string }>();
  /** The assignments to report once the walk has reached them, each with its first such target. */
  readonly #targets = new Map<AnyNode, AnyNode>();

  constructor(code: string, names: Names) {
    this.#code = code;
    this.#names = names;
  }

  get insertions(): Insertion[] {
    const sorted = [...this.#texts].sort(([a], [b]) => a - b);
    return sorted.map(([offset, { closing, opening }]) => ({ offset, text: closing + opening }));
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
        if (node.expression) return this.#wrap(node.body, '(__rslPoll(),', ')');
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
        return this.#endStatement(node);
      case 'VariableDeclaration':
        return isLoopHead(node, parent) ? undefined : this.#endStatement(node);
      default:
        return;
    }
  }

  #pollIn(body: AnyNode): void {
    // The whole copy is strict, so a directive at the start of a function can lose its place.
    if (body.type === 'BlockStatement') this.#open(body.start + 1, '__rslPoll();');
    else this.#wrap(body, '{__rslPoll();', '}');
  }

  #checkKey(node: MemberExpression, path: Path): void {
    const { computed, object, property } = node;
    if (!computed || property.type === 'Literal' || object.type === 'Super') return;
    if (keepsNoReference(path)) return;
    const check = isOnlyWritten(path) ? '__rslWrite' : '__rslRead';
    if (object.type === 'Identifier' || (!node.optional && isInOptionalChain(object))) {
      // A call around the object would end an optional chain early, so the object is read again.
      // If that would repeat a call, only the check of the built-in objects after the call is left.
      const again = textOfPlainPath(object);
      if (again !== undefined) this.#wrap(property, `${check}(${again},(`, '))');
      return;
    }
    // Without parentheses, `new` would take the added function for its class.
    if (isConstructed(path)) this.#wrap(object, '(__rslHold((', ')))');
    else this.#wrap(object, '__rslHold((', '))');
    this.#wrap(property, `${check}(__rslHeld(),(`, '))');
  }

  #checkSources({ arguments: [, ...sources], callee }: CallExpression): void {
    if (!isProperty(callee, 'assign') || !isIdentifier(callee.object, 'Object')) return;
    for (const source of sources)
      if (source.type !== 'SpreadElement') this.#wrap(source, '__rslSource((', '))');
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
    this.#wrap(expression, `__rslAssign(${name})((`, '))');
  }

  /** esbuild's own `keepNames` would slow down the creation of every closure. */
  #keepName({ body, id }: Class, parent: AnyNode | undefined): void {
    const name = id ?? (parent?.type === 'VariableDeclarator' ? parent.id : undefined);
    if (name?.type === 'Identifier')
      this.#open(body.start + 1, `static{__rslName(this,${JSON.stringify(name.name)})}`);
  }

  /** An added parenthesis could join a statement that has no semicolon with the next line. */
  #endStatement({ end }: AnyNode): void {
    const text = this.#texts.get(end);
    if (text !== undefined && text.closing !== '') text.closing += ';';
  }

  #wrap({ end, start }: AnyNode, opening: string, closing: string): void {
    this.#open(start, opening);
    this.#textAt(end).closing += closing;
  }

  #open(offset: number, opening: string): void {
    const text = this.#textAt(offset);
    // Minified code may have no space after a keyword.
    text.opening = ` ${opening}${text.opening}`;
  }

  #textAt(offset: number): { closing: string; opening: string } {
    const text = this.#texts.get(offset) ?? { closing: '', opening: '' };
    this.#texts.set(offset, text);
    return text;
  }
}

const isIdentifier = (node: AnyNode, name: string): boolean =>
  node.type === 'Identifier' && node.name === name;

/** True for `object.name`. */
const isProperty = (node: AnyNode, name: string): node is MemberExpression =>
  node.type === 'MemberExpression' && !node.computed && isIdentifier(node.property, name);

/** Returns `module` for `module.exports`. */
const withoutExports = (node: AnyNode): AnyNode =>
  isProperty(node, 'exports') ? node.object : node;

const isAssignment = ({ type }: AnyNode): boolean =>
  type === 'AssignmentExpression' ||
  type === 'UpdateExpression' ||
  type === 'ForInStatement' ||
  type === 'ForOfStatement';

function isLoopHead(node: AnyNode, parent: AnyNode | undefined): boolean {
  if (parent?.type === 'ForStatement') return parent.init === node;
  const isForEach = parent?.type === 'ForInStatement' || parent?.type === 'ForOfStatement';
  return isForEach && parent.left === node;
}

/** True if the node is assigned to. */
function isTarget([node, parent]: Path): boolean {
  switch (parent?.type) {
    case 'AssignmentExpression':
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return parent.left === node;
    case 'UpdateExpression':
    case 'ArrayPattern':
    case 'RestElement':
      return true;
    case 'ObjectPattern':
      // The walk skips a pattern's properties, so their computed keys are its children too.
      return !parent.properties.some((one) => one.type === 'Property' && one.key === node);
    default:
      return false;
  }
}

/** True if the node is assigned to without being read, which `++` and `??=` do first. */
function isOnlyWritten(path: Path): boolean {
  const [, parent] = path;
  if (!isTarget(path) || parent?.type === 'UpdateExpression') return false;
  return parent?.type !== 'AssignmentExpression' || parent.operator === '=';
}

const isCallee = (node: AnyNode, parent: AnyNode | undefined): boolean =>
  parent?.type === 'CallExpression' && parent.callee === node;

/** True for `a[b]()`, `a[b].call()`, `typeof a[b]` and `delete a[b]`. */
function keepsNoReference([node, parent, grandparent]: Path): boolean {
  if (parent === undefined) return false;
  if (parent.type === 'UnaryExpression')
    return parent.operator === 'typeof' || parent.operator === 'delete';
  const isInvoker = ['apply', 'bind', 'call'].some((name) => isProperty(parent, name));
  return isInvoker ? isCallee(parent, grandparent) : isCallee(node, parent);
}

/** True if the node starts the class of a `new`, as `a[b]` does in `new a[b].c()`. */
function isConstructed([node, parent, ...rest]: Path): boolean {
  if (parent?.type === 'NewExpression') return parent.callee === node;
  const isStart =
    (parent?.type === 'MemberExpression' && parent.object === node) ||
    (parent?.type === 'TaggedTemplateExpression' && parent.tag === node);
  return isStart && isConstructed([parent, ...rest]);
}

function isInOptionalChain(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || isInOptionalChain(node.object);
  return node.type === 'CallExpression' && (node.optional || isInOptionalChain(node.callee));
}

/** Returns undefined unless the node only reads variables and properties, as `a?.b[c]` does. */
function textOfPlainPath(node: AnyNode): string | undefined {
  if (node.type === 'Identifier') return node.name;
  if (node.type === 'PrivateIdentifier') return `#${node.name}`;
  if (node.type === 'ThisExpression') return 'this';
  if (node.type === 'Literal') return JSON.stringify(String(node.value));
  if (node.type !== 'MemberExpression' || node.object.type === 'Literal') return undefined;
  const [object, key] = [node.object, node.property].map(textOfPlainPath);
  if (object === undefined || key === undefined) return undefined;
  return node.computed ? `${object}?.[${key}]` : `${object}?.${key}`;
}
