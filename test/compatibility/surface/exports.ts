// Lists what the package exports, from the built modules and their type declarations.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';

/** Reaches a method's option fields and result fields. Deeper levels repeat types that are exported by name. */
const DEPTH_MAX = 3;

export async function exportEntries(root: string): Promise<string[]> {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entries = Object.keys(manifest.bin).map((name) => `bin ${name}`);
  const modules = Object.entries<{ types?: string; default: string }>(manifest.exports);
  const declarations = modules.flatMap(([, { types }]) => (types === undefined ? [] : [join(root, types)]));
  const program = ts.createProgram(declarations, { strict: true, types: [], lib: ['lib.esnext.d.ts'] });
  const checker = program.getTypeChecker();
  const isOwn = (node: ts.Node) => !program.isSourceFileDefaultLibrary(node.getSourceFile());

  /** Parameters are listed by position, because their names are not part of the interface. */
  function describe(path: string, type: ts.Type, depth: number): void {
    if (depth > DEPTH_MAX) return;
    if (type.isUnion()) {
      for (const each of type.types) describe(path, each, depth);
      return;
    }
    if (type.isStringLiteral()) entries.push(`${path} = ${JSON.stringify(type.value)}`);
    if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return;
    if (type.symbol?.declarations?.some((node) => !isOwn(node)) && !type.aliasSymbol) {
      // A built-in container, such as a promise or an array: only its contents belong to the package.
      const [item] = checker.getTypeArguments(type as ts.TypeReference) ?? [];
      if (item !== undefined && !path.endsWith('[]'))
        describe(type.symbol.name === 'Promise' ? path : `${path}[]`, item, depth);
      return;
    }
    for (const signature of type.getCallSignatures()) {
      for (const [at, parameter] of signature.parameters.entries()) {
        add(`${path}(argument ${at + 1})`, checker.getTypeOfSymbol(parameter), depth);
      }
      add(`${path}()`, signature.getReturnType(), depth);
    }
    for (const member of type.getProperties()) {
      if (!(member.declarations ?? []).every(isOwn) || /^(#|__#|prototype$)/.test(member.name)) continue;
      add(`${path}.${checker.symbolToString(member)}`, checker.getTypeOfSymbol(member), depth);
    }
  }

  function add(path: string, type: ts.Type, depth: number): void {
    entries.push(path);
    describe(path, type, depth + 1);
  }

  for (const [subpath, target] of modules) {
    const prefix = `export ${manifest.name}${subpath.slice(1)}`;
    entries.push(prefix);
    if (target.types === undefined) continue;
    const values = await import(pathToFileURL(join(root, target.default)).href);
    entries.push(...Object.keys(values).map((name) => `${prefix} value ${name}`));
    const file = program.getSourceFile(join(root, target.types)) as ts.SourceFile;
    for (const alias of checker.getExportsOfModule(checker.getSymbolAtLocation(file) as ts.Symbol)) {
      const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
      const path = `${prefix} type ${alias.name}`;
      entries.push(path);
      if (symbol.flags & ts.SymbolFlags.Type) describe(path, checker.getDeclaredTypeOfSymbol(symbol), 1);
      if (symbol.flags & ts.SymbolFlags.Value) describe(path, checker.getTypeOfSymbol(symbol), 2);
    }
  }
  return entries;
}
