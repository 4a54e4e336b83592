/** Compares the exports in a module's type declarations with its exports at run time. */
import ts from "typescript";

/**
 * Returns two lists of names. `missing` names are declared as values but not exported at run time. `undeclared` names
 * are exported at run time but not declared.
 * @param {string} declarations path of the `.d.ts` file
 * @param {string} module URL of the module
 * @returns {Promise<{ missing: string[], undeclared: string[] }>}
 */
export async function compareExports(declarations, module) {
  const exported = Object.keys(await import(module));
  const declared = valuesOf(declarations);
  return {
    missing: declared.filter((name) => !exported.includes(name)),
    undeclared: exported.filter((name) => !declared.includes(name)),
  };
}

function valuesOf(path) {
  const { NodeNext } = ts.ModuleKind;
  const moduleResolution = ts.ModuleResolutionKind.NodeNext;
  const program = ts.createProgram([path], { module: NodeNext, moduleResolution, skipLibCheck: true, types: [] });
  const checker = program.getTypeChecker();
  const file = checker.getSymbolAtLocation(program.getSourceFile(path));
  return checker.getExportsOfModule(file).flatMap((symbol) => {
    const isTypeOnly = symbol.declarations?.some(
      (node) => ts.isExportSpecifier(node) && ts.isTypeOnlyExportDeclaration(node),
    );
    const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    // A value that is exported with `export type` is not promised to exist at run time.
    const isValue = (target.flags & ts.SymbolFlags.Value) !== 0 && !isTypeOnly;
    return isValue ? [symbol.name] : [];
  });
}
