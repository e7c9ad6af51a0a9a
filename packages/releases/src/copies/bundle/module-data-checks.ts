/**
 * Inserts the checks that fail a call which changes *module data*: whatever the variables of the
 * application's top-level code reach. Each scope reports its variables while the copy loads, and
 * each write reports its object, unless the syntax shows that the object is new.
 */
import type {
  AnyNode,
  AssignmentExpression,
  CallExpression,
  Class,
  Function,
  MemberExpression,
} from 'acorn';
import type { Edits } from './edits.ts';
import type { Scopes } from './scopes.ts';
import {
  isAssignment,
  isIdentifier,
  isInOptionalChain,
  isTarget,
  type Path,
  textOfPlainPath,
} from './syntax.ts';
import { findUndeclaredCache } from './undeclared-caches.ts';

/** The built-in methods that change their `this`. ../inserted-checks.ts has the same names. */
const changingMethodName = new RegExp(
  '^(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|add|delete|clear|append|next|' +
    'return|throw|resize|(set|write|swap|transfer|getOrInsert)\\w*)$',
);
/** Apart from `Reflect.set`, the built-in functions that change their first argument. */
const writerName = /^(assign|definePropert(y|ies)|deleteProperty|setPrototypeOf|copy)$/;
/** A package's writes are not checked, so these common ones are recognized by their names. */
const lodashName = /^(?:lodash(?:-es)?|es-toolkit(?:\/compat)?)(?:[./](?!fp)(\w+)(?:\.js)?)?$/;
const lodashWriterName = new RegExp(
  '^((assign|extend|merge|set|update|pull)(In|All|At)?(With|By)?|defaults(Deep)?|unset|remove|' +
    'fill|reverse)$',
);

export class ModuleDataChecks {
  readonly undeclaredCaches = new Set<string>();
  readonly #scopes: Scopes;
  readonly #edits: Edits;
  /** The members of `import * as` that the file uses. */
  readonly #imported = new Set<string>();
  /** The checks to put before each assignment, once the walk has reached it. */
  readonly #assignments = new Map<AnyNode, string[]>();
  /** The functions whose `this` can live on in an arrow function. */
  readonly #sharingThis = new Set<AnyNode>();
  readonly #scopeNumbers = new Map<AnyNode, number>();

  constructor(scopes: Scopes, edits: Edits) {
    this.#scopes = scopes;
    this.#edits = edits;
  }

  /** Must be called for a node's children before the node. */
  visit(path: Path): void {
    const [node] = path;
    if (node.type === 'Program') return this.#enterFile(node, node.body[0]);
    if (this.#scopes.isInPackage(node)) return;
    switch (node.type) {
      case 'Identifier':
        return this.#noteVariable(node, node.name, path);
      case 'ThisExpression':
        return this.#noteThis(path);
      case 'MemberExpression':
        return this.#visitMember(node, path);
      case 'AssignmentExpression':
        return this.#checkAssignment(node);
      case 'UpdateExpression':
        return this.#checkVariables(node, node);
      case 'UnaryExpression':
        return node.operator === 'delete' ? this.#checkDelete(node.argument, path) : undefined;
      case 'CallExpression':
        return this.#visitCall(node, path);
      case 'ForInStatement':
      case 'ForOfStatement':
        this.#checkVariables(node, node.right);
        return this.#enterBlock(node, node.body);
      case 'ForStatement':
      case 'CatchClause':
        return this.#enterBlock(node, node.body);
      case 'BlockStatement':
        return this.#enterBlock(node, node);
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ArrowFunctionExpression':
        return this.#enterFunction(node);
      case 'ClassDeclaration':
      case 'ClassExpression':
        return this.#enterClass(node);
      default:
        return;
    }
  }

  // ---- what top-level code reports

  #enterFile(program: AnyNode, first: AnyNode | undefined): void {
    const names = new Set([...this.#scopes.listLasting(program), ...this.#imported]);
    if (first && names.size > 0) this.#edits.open(first.start, `${enter([...names])};`);
  }

  #enterBlock(node: AnyNode, body: AnyNode): void {
    const names = this.#scopes.listLasting(node);
    if (names.length === 0) return;
    // The text goes outside a loop's block, whose own variables could hide those of the loop.
    const isInside = body === node || node.type === 'CatchClause';
    if (isInside) this.#edits.open(body.start + 1, `${enter(names)};`);
    else this.#edits.wrap(body, `{${enter(names)};`, '}');
  }

  #enterFunction(node: Function & AnyNode): void {
    const { body } = node;
    const names = this.#scopes.listLasting(node);
    if (this.#sharingThis.has(node)) names.push('this');
    const isAssigned = this.#scopes.isAssignedByClosure(node);
    if (names.length === 0 && !isAssigned) return;
    const [text, scope] = [enter(names), this.#scopeNameOf(node)];
    if (body.type === 'BlockStatement')
      this.#edits.open(body.start + 1, isAssigned ? `const ${scope}=${text};` : `${text};`);
    else if (isAssigned) this.#edits.wrap(body, `(${scope}=>(`, `))(${text})`);
    else this.#edits.wrap(body, `(${text},`, ')');
  }

  /** Numbers the functions in order, because their offsets would let a comment change a release. */
  #scopeNameOf(owner: AnyNode): string {
    if (!this.#scopeNumbers.has(owner)) this.#scopeNumbers.set(owner, this.#scopeNumbers.size);
    return `__rslScope${this.#scopeNumbers.get(owner)}`;
  }

  #enterClass({ body }: Class): void {
    const fields = body.body.flatMap((member) =>
      member.type === 'PropertyDefinition' && member.key.type === 'PrivateIdentifier'
        ? `#${member.key.name} in o&&o.#${member.key.name}`
        : [],
    );
    const text = `static{__rslIsLoading()&&__rslClass(this,o=>[${fields.join()}])}`;
    this.#edits.open(body.start + 1, text);
    // An instance can live on in its arrow functions alone.
    const hasArrow = body.body.some(
      (member) =>
        member.type === 'PropertyDefinition' && member.value?.type === 'ArrowFunctionExpression',
    );
    if (hasArrow) this.#edits.open(body.start + 1, `#__rslSelf=${enter(['this'])};`);
  }

  // ---- variables and properties

  #noteVariable(node: AnyNode, name: string, path: Path): void {
    const owner = this.#scopes.findAssignedFunction(node);
    const assignment = owner && path.find(isAssignment);
    if (!owner || !assignment) return;
    const check = `__rslAssignIn(${this.#scopeNameOf(owner)},${JSON.stringify(name)})`;
    this.#assignments.set(assignment, [...(this.#assignments.get(assignment) ?? []), check]);
  }

  #noteThis(path: Path): void {
    const enclosing = path.filter(isDeferred);
    const owner = enclosing.find(({ type }) => type !== 'ArrowFunctionExpression');
    if (owner !== undefined && owner !== enclosing[0]) this.#sharingThis.add(owner);
  }

  #checkVariables(assignment: AnyNode, expression: AnyNode): void {
    for (const check of this.#assignments.get(assignment) ?? [])
      this.#edits.wrap(expression, `${check}((`, '))');
  }

  #visitMember(node: MemberExpression, path: Path): void {
    const { computed, object } = node;
    if (!computed && this.#scopes.isNamespace(object))
      this.#imported.add(`${textOfPlainPath(object)}.${nameOf(node)}`);
    if (!isTarget(path) || object.type === 'Super' || !this.#mayBeShared(object, path)) return;
    this.#noteCache(object, path);
    const [, parent] = path;
    if (!isConditional(parent) || textOfPlainPath(object) === undefined)
      this.#edits.wrap(object, '__rslChange((', '))');
  }

  #checkAssignment(node: AssignmentExpression): void {
    const { left, right } = node;
    if (left.type === 'MemberExpression' && (isConditional(node) || left.object.type === 'Super')) {
      // `??=` and its relatives change nothing unless they evaluate their right side.
      const again = left.object.type === 'Super' ? 'this' : textOfPlainPath(left.object);
      if (again !== undefined && !this.#scopes.isNew(left.object))
        this.#edits.wrap(right, `__rslAfter(__rslChange(${again}),(`, '))');
    }
    this.#checkVariables(node, node);
  }

  #checkDelete(argument: AnyNode, path: Path): void {
    const member = argument.type === 'ChainExpression' ? argument.expression : argument;
    if (member.type !== 'MemberExpression' || member.object.type === 'Super') return;
    const { object } = member;
    if (!this.#mayBeShared(object, path)) return;
    this.#noteCache(object, path);
    if (canWrapObject(member)) return this.#edits.wrap(object, '__rslChange((', '))');
    const again = textOfPlainPath(object);
    if (again !== undefined) this.#edits.wrap(path[0], `__rslAfter(__rslChange(${again}),`, ')');
  }

  // ---- calls

  #visitCall(call: CallExpression, path: Path): void {
    // CommonJS output calls an import as `(0, node.cache)(…)`.
    const callee =
      call.callee.type === 'SequenceExpression'
        ? (call.callee.expressions.at(-1) as AnyNode)
        : call.callee;
    const [first] = call.arguments;
    const declaration = this.#scopes.declarationOf(callee);
    const name = nameOf(callee) ?? '';
    const isCache = name === 'cache' || this.#scopes.importedNameOf(callee) === 'cache';
    if (isCache && first && first.type !== 'SpreadElement')
      this.#edits.wrap(first, '__rslOwn(__rslMark(),(', '))');
    if (name === 'bind' && callee.type === 'MemberExpression') this.#checkBound(callee, call);
    if (!path.some(isDeferred)) return;
    if (first && first.type !== 'SpreadElement' && this.#isLodashWriter(callee))
      return this.#edits.wrap(first, '__rslChange((', '))');
    if (callee.type !== 'MemberExpression') {
      const isAlias = /=\s*(Object|Reflect)(\.\w+)?$/.test(declaration);
      return isAlias ? this.#checkFirst('__rslTarget', callee, call, path) : undefined;
    }
    if (writerName.test(name) || (name === 'set' && isIdentifier(callee.object, 'Reflect')))
      this.#checkFirst('__rslTarget', callee, call, path);
    else if (/^(call|apply)$/.test(name) && mayChangeThis(callee.object))
      this.#checkFirst('__rslThis', callee.object, call, path);
    else if (callee === call.callee && (name === '' || changingMethodName.test(name)))
      this.#checkMethod(callee, call, path);
  }

  /** Top-level code may bind a method, or an argument, that a call then uses. */
  #checkBound({ object: method }: MemberExpression, call: CallExpression): void {
    for (const argument of call.arguments)
      if (argument.type !== 'SpreadElement') this.#edits.wrap(argument, '__rslKeep((', '))');
    const [first] = call.arguments;
    if (!first || !changingMethodName.test(nameOf(method) ?? '') || isInOptionalChain(call)) return;
    const texts = [method, first].map(textOfPlainPath);
    if (!texts.includes(undefined)) this.#edits.wrap(call, `__rslBound(${texts.join()},`, ')');
  }

  #isLodashWriter(callee: AnyNode): boolean {
    const variable = callee.type === 'MemberExpression' ? callee.object : callee;
    const match = lodashName.exec(this.#scopes.sourceOf(variable));
    const name = variable === callee ? this.#scopes.importedNameOf(callee) : nameOf(callee);
    return match !== null && [match[1], name].some((one) => lodashWriterName.test(one ?? ''));
  }

  /** Passes the function `callee` and the call's first argument to `check`. */
  #checkFirst(check: string, callee: AnyNode, call: CallExpression, path: Path): void {
    const [first] = call.arguments;
    if (!first || first.type === 'SpreadElement' || !this.#mayBeShared(first, path)) return;
    const isOfArray =
      callee.type === 'MemberExpression' && callee.object.type === 'ArrayExpression';
    const again = isOfArray ? `[][${JSON.stringify(nameOf(callee))}]` : textOfPlainPath(callee);
    if (again !== undefined) this.#edits.wrap(first, `${check}(${again},(`, '))');
  }

  #checkMethod(callee: MemberExpression, call: CallExpression, path: Path): void {
    const { object, property } = callee;
    const name = nameOf(callee);
    if (object.type === 'Super') {
      if (name) this.#checkInArguments(call, `__rslThis(super.${name},this)`);
      return;
    }
    if (property.type === 'PrivateIdentifier' || !this.#mayBeShared(object, path)) return;
    if (name === undefined) {
      if (!canWrapObject(callee)) return;
      this.#edits.wrap(object, '__rslHold((', '))');
      return this.#edits.wrap(property, '__rslMethodKey(__rslHeld(),(', '))');
    }
    this.#noteCache(object, path);
    const [first] = call.arguments;
    // The key of a weak map decides whether its entry outlives the call.
    const isVariable = first?.type === 'Identifier' || first?.type === 'ThisExpression';
    const hasKey = isVariable && (name === 'set' || name === 'add') && !isInOptionalChain(callee);
    const rest = `,"${name}"${hasKey ? `,${textOfPlainPath(first)}` : ''})`;
    if (canWrapObject(callee)) return this.#edits.wrap(object, '__rslMethod((', `)${rest}`);
    const again = textOfPlainPath(object) ?? this.#holdInChain(object);
    if (again !== undefined) this.#checkInArguments(call, `__rslMethod(${again}${rest}`);
  }

  /** For `f()?.a.b`, holds the result of `f`, and returns an expression for the rest. */
  #holdInChain(node: AnyNode): string | undefined {
    if (node.type !== 'MemberExpression' || node.computed) return undefined;
    if (node.optional) this.#edits.wrap(node.object, '__rslHold((', '))');
    const object = node.optional ? '__rslHeld()' : this.#holdInChain(node.object);
    return object && `${object}?.${textOfPlainPath(node.property)}`;
  }

  #checkInArguments({ arguments: [first], end }: CallExpression, check: string): void {
    if (first === undefined) return this.#edits.open(end - 1, `...__rslAfter(${check},[])`);
    const value = first.type === 'SpreadElement' ? first.argument : first;
    this.#edits.wrap(value, `__rslAfter(${check},(`, '))');
  }

  /** False in top-level code, and for an object that the running function has created. */
  #mayBeShared(object: AnyNode, path: Path): boolean {
    const index = path.findIndex(isDeferred);
    if (index === -1 || this.#scopes.isNew(object)) return false;
    const owner = path[index + 1];
    const isInConstructor = owner?.type === 'MethodDefinition' && owner.kind === 'constructor';
    return !(isInConstructor && object.type === 'ThisExpression');
  }

  #noteCache(object: AnyNode, path: Path): void {
    const name = findUndeclaredCache(object, path, this.#scopes);
    if (name !== undefined) this.undeclaredCaches.add(name);
  }
}

const enter = (names: readonly string[]): string =>
  `__rslIsLoading()&&__rslEnter({${names.map((name) => `["${name}"]:()=>${name}`).join()}})`;

/** True for a node whose code may run after the top-level code. */
const isDeferred = ({ type }: AnyNode): boolean =>
  type.includes('Function') || type === 'PropertyDefinition';

const mayChangeThis = (method: AnyNode): boolean =>
  method.type === 'Identifier' || changingMethodName.test(nameOf(method) ?? '');

const isConditional = (node: AnyNode | undefined): boolean =>
  node?.type === 'AssignmentExpression' && ['??=', '||=', '&&='].includes(node.operator);

/** A call around the object would end an optional chain early. */
const canWrapObject = ({ object, optional }: MemberExpression): boolean =>
  optional || !isInOptionalChain(object);

/** Returns the name of a variable or a property, unless it is computed. */
function nameOf(node: AnyNode): string | undefined {
  if (node.type === 'Identifier') return node.name;
  if (node.type !== 'MemberExpression') return undefined;
  const { computed, property } = node;
  if (property.type === 'Literal') return String(property.value);
  return computed ? undefined : textOfPlainPath(property);
}
