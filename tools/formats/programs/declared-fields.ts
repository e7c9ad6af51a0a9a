/** Lists the fields of the types that are stored or sent, including those that no sample fills. */
import ts from 'typescript';
import { pathOf } from './format-numbers.ts';

const releases = pathOf('packages/releases/src/copies/copy.ts');
const work = pathOf('packages/machine/src/work/work-item.ts');
const client = pathOf('packages/client/src/protocol/client-messages.ts');

/** Returns paths such as `hello.auth.ticket`. A union's `kind` or `what` becomes part of a path. */
function listFields(checker: ts.TypeChecker, type: ts.Type, path: string): string[] {
  if (type.isUnion())
    return type.types.flatMap((member) => {
      const tag = member.getProperty('kind') ?? member.getProperty('what');
      const value = tag && checker.getTypeOfSymbol(tag);
      return listFields(
        checker,
        member,
        value?.isStringLiteral() ? `${path}.${value.value}` : path,
      );
    });
  if (checker.isArrayType(type))
    return checker
      .getTypeArguments(type as ts.TypeReference)
      .flatMap((item) => listFields(checker, item, path));
  const isObject = (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
  if (!isObject || type.getProperty('byteLength') !== undefined) return [];
  return type.getProperties().flatMap((field) => {
    const own = `${path}.${field.name}`;
    return [own, ...listFields(checker, checker.getTypeOfSymbol(field), own)];
  });
}

export function declaredFields(): Record<'client' | 'release' | 'work', string[]> {
  const program = ts.createProgram([releases, work, client], {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@rsl/source'],
    lib: ['lib.es2023.d.ts'],
    types: [],
    strict: true,
  });
  const checker = program.getTypeChecker();
  const fieldsOf = (file: string, name: string, path: string): string[] => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile);
    const symbol = module && checker.tryGetMemberInModuleExports(name, module);
    if (symbol === undefined) throw new Error(`${file} lacks ${name}; update declared-fields.ts`);
    return listFields(checker, checker.getDeclaredTypeOfSymbol(symbol), path);
  };
  return {
    release: fieldsOf(releases, 'Copy', 'file'),
    work: [...fieldsOf(work, 'WorkFields', 'item'), ...fieldsOf(work, 'WorkHeader', 'header')],
    client: [
      ...fieldsOf(client, 'ClientMessage', 'message'),
      ...fieldsOf(client, 'Pong', 'response to ping'),
    ],
  };
}
