/**
 * Inserts the calls that poll the time limit of queries, and that check keys and assignments, into
 * one of the application's own files. `insertedChecks` in @rsl/machine has the functions. Text is
 * only added, and never a line break, so only the columns of a source map change.
 */
import type { AnyNode, CallExpression, Comment, MemberExpression, Program } from 'acorn';
import { loadDependency } from '../dependencies.ts';
import type { Insertion } from './insert-text.ts';
import { type Names, resolveNames } from './top-level-variables.ts';

/** Throws a SyntaxError unless `code` is plain JavaScript. */
export function findChecks(code: string): Insertion[] {
  const { comments, program } = parse(code);
  const inserter = new CheckInserter(code, resolveNames(program));
  const isOwn = ownRegionsOf(comments, code);
  // The walk visits a node after its children.
  const { fullAncestor } = loadDependency('acorn-walk');
  for (const statement of program.body.filter(isOwn))
    fullAncestor(statement, (_node, _state, path) => inserter.visit(path.toReversed() as Path));
  return inserter.insertions;
}

function parse(code: string): { program: Program; comments: Comment[] } {
  const parseAs = (sourceType: 'module' | 'commonjs') => {
    const comments: Comment[] = [];
    const options = {
      ecmaVersion: 'latest',
      sourceType,
      ranges: true,
      onComment: comments,
    } as const;
    return { program: loadDependency('acorn').parse(code, options), comments };
  };
  try {
    return parseAs('module');
  } catch {
    return parseAs('commonjs');
  }
}

/** A bundler that has put packages into the file names each source in a line comment. */
function ownRegionsOf(comments: readonly Comment[], code: string): (node: AnyNode) => boolean {
  const starts = comments.filter(
    ({ start, value }) =>
      (code[start - 1] ?? '\n') === '\n' && /^(#region)? \S+\.[cm]?[jt]sx?$/.test(value),
  );
  return (node) =>
    !starts.findLast(({ end }) => end <= node.start)?.value.includes('node_modules/');
}

/** A node, followed by its ancestors. */
type Path = [AnyNode, ...AnyNode[]];
type Repeatable = Extract<
  AnyNode,
  { type: `${string}Function${string}` | `${'For' | 'While' | 'DoWhile'}${string}` }
>;

const isRepeatable = (node: AnyNode): node is Repeatable => /Function|^For|While/.test(node.type);
const nameOf = (node: AnyNode): string => (node.type === 'Identifier' ? node.name : '');

class CheckInserter {
  readonly #code: string;
  readonly #names: Names;
  /** The text to add at each offset: first what closes a node, and then what opens one. */
  readonly #insertions = new Map<number, { closing: string; opening: string }>();
  /** The assignments to wrap once the walk has reached them, with the names of their variables. */
  readonly #assignments = new Map<AnyNode | undefined, string>();

  constructor(code: string, names: Names) {
    this.#code = code;
    this.#names = names;
  }

  visit(path: Path): void {
    const [node] = path;
    if (node.type === 'MemberExpression') this.#checkKey(node, path);
    if (node.type === 'ClassBody') this.#keepName(path);
    this.#checkAssignment(path);
    if (isRepeatable(node)) this.#addPoll(node);
    if (node.type === 'CallExpression') this.#checkSources(node);
    this.#keepEnd(path);
  }

  get insertions(): Insertion[] {
    const sorted = [...this.#insertions].sort(([a], [b]) => a - b);
    return sorted.map(([offset, { closing, opening }]) => ({ offset, text: closing + opening }));
  }

  /** An added parenthesis could join a statement that has no semicolon with the next line. */
  #keepEnd([node, parent]: Path): void {
    const insertion = this.#insertions.get(node.end);
    const isLoopHead = parent?.type.startsWith('For') && 'body' in parent && parent.body !== node;
    const isStatement = /(Statement|Declaration|PropertyDefinition)$/.test(node.type);
    if (isStatement && !isLoopHead && insertion?.closing.endsWith(')')) insertion.closing += ';';
  }

  #checkSources({ arguments: args, callee }: CallExpression): void {
    if (this.#code.slice(callee.start, callee.end) !== 'Object.assign') return;
    for (const source of args.slice(1))
      if (source.type !== 'SpreadElement') this.#wrap(source, '__rslSource((', '))');
  }

  /** Inner nodes must be wrapped first. */
  #wrap({ end, start }: { start: number; end: number }, opening: string, closing = ''): void {
    const at = (offset: number) => {
      const insertion = this.#insertions.get(offset) ?? { closing: '', opening: '' };
      this.#insertions.set(offset, insertion);
      return insertion;
    };
    // Minified code may have no space after a keyword.
    at(start).opening = ` ${opening}${at(start).opening}`;
    at(end).closing += closing;
  }

  #addPoll(node: Repeatable): void {
    const call = '__rslPoll()';
    const { body } = node;
    // The whole copy is strict, so a directive at the start of a function can lose its place.
    if (body.type === 'BlockStatement') this.#wrap({ ...body, start: body.start + 1 }, `${call};`);
    else if (node.type === 'ArrowFunctionExpression') this.#wrap(body, `(${call},`, ')');
    else this.#wrap(body, `{${call};`, '}');
  }

  /** esbuild's own `keepNames` would slow down the creation of every closure. */
  #keepName([body, ...ancestors]: Path): void {
    const ids = ancestors
      .slice(0, 2)
      .map((one) => ('id' in one && !isRepeatable(one) && one.id ? nameOf(one.id) : ''));
    // A compiler turns a class that refers to itself into an expression with such an alias.
    const isAlias = ancestors[0]?.type === 'ClassExpression' && ids[0]?.startsWith('_');
    const name = ids.find(Boolean)?.slice(isAlias ? 1 : 0);
    if (name === undefined) return;
    this.#wrap(
      { ...body, start: body.start + 1 },
      `static{__rslName(this,${JSON.stringify(name)})}`,
    );
  }

  #checkAssignment(path: Path): void {
    const [node] = path;
    const isHeld =
      node.type === 'MemberExpression' && this.#names.holders.has(withoutExports(node.object));
    const isAssigned = isHeld ? isTarget(path) : this.#names.assigned.has(node);
    if (isAssigned && !path.some(isLazyFile)) {
      const assignment = path.find(({ type }) => /^(AssignmentE|Update|ForIn|ForOf)/.test(type));
      this.#assignments.set(assignment, nameOf(isHeld ? node.property : node));
    }
    const name = this.#assignments.get(node);
    if (name === undefined) return;
    const isLoop = node.type === 'ForInStatement' || node.type === 'ForOfStatement';
    this.#wrap(isLoop ? node.right : node, `__rslAssign(${JSON.stringify(name)})((`, '))');
  }

  #checkKey(node: MemberExpression, path: Path): void {
    const { computed, object, property } = node;
    if (!computed || property.type === 'Literal' || object.type === 'Super' || isMethodUse(path))
      return;
    const [, parent] = path;
    const isUpdate = parent !== undefined && 'operator' in parent && parent.operator !== '=';
    const check = isTarget(path) && !isUpdate ? '__rslWrite' : '__rslRead';
    if (object.type === 'Identifier')
      return this.#wrap(property, `${check}(${object.name},(`, '))');
    // A call around the object would become the callee of `new`, or end an optional chain early.
    const isConstructed = path.some(
      (one) => one.type === 'NewExpression' && node.end <= one.callee.end,
    );
    if (isConstructed || (!node.optional && isInOptionalChain(object))) {
      // A plain path can be evaluated twice. Anything else is left to the check of the built-ins.
      const text = this.#code.slice(object.start, object.end);
      if (/^[\w$?.[\]]+$/.test(text)) this.#wrap(property, `${check}(${text},(`, '))');
      return;
    }
    this.#wrap(object, '__rslHold((', '))');
    this.#wrap(property, `${check}(__rslHeld(),(`, '))');
  }
}

/** Returns `module` for `module.exports`. */
const withoutExports = (node: AnyNode): AnyNode =>
  node.type === 'MemberExpression' && nameOf(node.property) === 'exports' ? node.object : node;

/** True for the function in which a bundler runs a file's top-level code on its first use. */
const isLazyFile = (node: AnyNode): boolean =>
  node.type === 'CallExpression' && nameOf(node.callee).startsWith('__esm');

function isTarget([node, parent, grandparent]: Path): boolean {
  if (parent === undefined) return false;
  if (/^(Assignment|ForIn|ForOf)/.test(parent.type))
    return 'left' in parent && parent.left === node;
  if (parent.type === 'Property') return grandparent?.type === 'ObjectPattern';
  return /^(Update|Rest)|Pattern$/.test(parent.type);
}

/** True for `a[b]()`, `a[b].call()`, `typeof a[b]` and `delete a[b]`, which keep no reference. */
function isMethodUse([node, parent, grandparent]: Path): boolean {
  if (parent?.type === 'UnaryExpression') return /^(typeof|delete)$/.test(parent.operator);
  if (parent?.type === 'CallExpression') return parent.callee === node;
  if (parent?.type !== 'MemberExpression' || grandparent?.type !== 'CallExpression') return false;
  return !parent.computed && /^(apply|bind|call)$/.test(nameOf(parent.property));
}

function isInOptionalChain(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || isInOptionalChain(node.object);
  return node.type === 'CallExpression' && (node.optional || isInOptionalChain(node.callee));
}
