/** Describes a built package's public API as text, with API Extractor. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Extractor, ExtractorConfig, ExtractorLogLevel } from '@microsoft/api-extractor';

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, string | { readonly types?: string }>>;
}

const compilerOptions = {
  target: 'es2023',
  module: 'nodenext',
  types: ['node'],
  strict: true,
  skipLibCheck: true,
};

/**
 * Returns the names that each entry point exports, and the declaration of everything that those
 * exports refer to, whether exported or not. Comments are left out.
 */
export function createReport(packageFolder: string): string {
  const manifestPath = join(packageFolder, 'package.json');
  const manifest = JSON.parse(readFileSync(manifestPath, 'utf8')) as Manifest;
  // API Extractor requires its entry point to be inside the package.
  const folder = mkdtempSync(join(packageFolder, '.api-report-'));
  try {
    writeFileSync(join(folder, 'all.d.ts'), combineEntryPoints(manifest));
    const result = Extractor.invoke(configure(folder, manifestPath), {
      localBuild: true,
      messageCallback(message) {
        message.handled = message.logLevel !== ExtractorLogLevel.Error;
      },
    });
    if (!result.succeeded) throw new Error(`API Extractor failed on ${manifest.name}; see above`);
    const declarations = readFileSync(join(folder, 'all.api.md'), 'utf8')
      .replace(/^[\s\S]*?```ts\n|```\n$/g, '')
      .replaceAll(/^ *\/\/.*\n/gm, '');
    return (
      `// The public API of ${manifest.name}. Each namespace is an entry point.\n` +
      `// To update this file, run: npm run check -- api --write\n\n${declarations.trim()}\n`
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** API Extractor reads one module, so this module exports each entry point as a namespace. */
function combineEntryPoints({ exports }: Manifest): string {
  const statements = Object.entries(exports).flatMap(([subpath, target]) => {
    if (typeof target === 'string' || target.types === undefined) return [];
    const name = `entry_${subpath === '.' ? 'main' : subpath.slice(2).replaceAll(/\W/g, '_')}`;
    const path = join('..', target.types.replace(/\.d\.ts$/, '.js'));
    return [`import * as ${name} from '${path}';`, `export { ${name} };`];
  });
  return statements.join('\n');
}

function configure(folder: string, manifestPath: string): ExtractorConfig {
  return ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: manifestPath,
    configObject: {
      projectFolder: folder,
      mainEntryPointFilePath: join(folder, 'all.d.ts'),
      newlineKind: 'lf',
      compiler: { overrideTsconfig: { compilerOptions, files: ['all.d.ts'] } },
      messages: { compilerMessageReporting: { default: { logLevel: ExtractorLogLevel.Error } } },
      apiReport: {
        enabled: true,
        reportFileName: 'all',
        reportFolder: folder,
        reportTempFolder: join(folder, 'temp'),
        includeForgottenExports: true,
      },
    },
  });
}
