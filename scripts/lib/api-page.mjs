/**
 * Makes docs/api.md from the types that programs use. The page shows the first sentence of each comment, and editors
 * show the rest. For an option, it also shows the type, and the sentence that begins with "Default".
 */
import { readFileSync } from "node:fs";
import ts from "typescript";

/** In the order of the page. The members of an interface whose name ends with `Options` are shown as options. */
const PARTS = [
  ["MeshNode", "A node"],
  ["RequestOptions", "Options of `request` and `send`", "SendOptions"],
  ["IncomingRequest", "What a handler gets"],
  ["Reply", "What `request` returns"],
  ["Content", "Bodies of requests, replies and events"],
  ["AppendOptions", "Options of `append`"],
  ["ReadTopicOptions", "Options of `read`"],
  ["TopicEvent", "Events of kept topics"],
  ["WorkOptions", "Options of `work`"],
  ["WorkEvent", "What a handler of `work` gets"],
  ["GroupWork", "What `work` returns"],
  ["TableOptions", "Options of `table`"],
  ["TopicTable", "What `table` returns"],
  ["DeriveOptions", "Options of `derive`"],
  ["Sites", "Sites"],
  ["SiteList", "What `sites.list` returns"],
  ["Site", "A site"],
  ["CompleteOptions", "Options of `complete`", "CompletenessOptions", "SitesOptions"],
  ["Completeness", "What `complete` returns"],
  ["MissingWriter", "A writer that is not complete"],
  ["NodeDirectory", "The directory"],
  ["AdmissionControl", "Closed meshes"],
];
/** The variable that replaces an option, in the option's comment. An option with two variables has several fields, which only this page lists. */
const VARIABLE = /\b(?:Default|as)(?:: the file in)? (MESH_[A-Z_]+)\b(?! and )/;

const DECLARATIONS = declarationsIn([
  "packages/events/src/api/content.ts",
  "packages/events/src/api/site-types.ts",
  "packages/events/src/api/types.ts",
  "packages/node/src/api/handler-types.ts",
  "packages/node/src/api/node-options.ts",
  "packages/node/src/api/types.ts",
]);
const membersOf = (name) => DECLARATIONS.get(name).members;

export function apiPage() {
  const sections = PARTS.flatMap(([name, title, ...inherited]) => {
    const members = [name, ...inherited].flatMap((each) => membersOf(each));
    return ["", `## ${title}`, ...members.map(rowOf)];
  });
  return [
    "# API",
    "",
    'What `import { startNode } from "meshwork"` offers. [Write a node](how-to/write-a-node.md) has examples, and your editor shows the whole comments.',
    "",
    "## Options of `startNode`",
    "[Configuration](how-to/configuration.md) has all options that a variable can replace. The others are:",
    "",
    ...membersOf("NodeOptions")
      .filter((member) => !VARIABLE.test(commentOf(member)))
      .map(rowOf),
    ...sections,
    "",
  ];
}

/** The options of `startNode` by the variables that replace them. */
export function optionsByVariable() {
  const pairs = membersOf("NodeOptions").map((member) => [VARIABLE.exec(commentOf(member))?.[1], labelOf(member)]);
  return new Map(pairs.filter(([variable]) => variable !== undefined));
}

function declarationsIn(files) {
  const found = new Map();
  for (const file of files) {
    const text = readFileSync(file, "utf8");
    const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
    for (const statement of source.statements)
      if (ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement))
        found.set(statement.name.text, statement);
  }
  return found;
}

function rowOf(member) {
  const [first, ...others] = commentOf(member).split(/(?<=\.)\s(?=[A-Z`])/);
  if (!member.parent.name.text.endsWith("Options")) return `- \`${labelOf(member)}\`${first && `: ${first}`}`;
  const text = [first, ...others.filter((sentence) => /^Default\b/.test(sentence))].join(" ");
  const required = member.questionToken ? "" : ", required";
  return `- \`${member.name.getText()}\` (\`${typeOf(member)}\`${required})${text && `: ${text}`}`;
}

/** Returns the type on one line. Every optional member may be undefined, so the page does not repeat that. */
function typeOf(member) {
  if (ts.isMethodSignature(member)) return `(${member.parameters.map(textOf).join(", ")}) => ${textOf(member.type)}`;
  const all = ts.isUnionTypeNode(member.type) ? member.type.types : [member.type];
  const types = all.filter(({ kind }) => kind !== ts.SyntaxKind.UndefinedKeyword);
  const [only] = types;
  return types.length === 1 && ts.isParenthesizedTypeNode(only) ? textOf(only.type) : types.map(textOf).join(" | ");
}

function textOf(node) {
  return node.getText().replace(/\s+/g, " ");
}

function labelOf(member) {
  const name = member.name.getText();
  const call = ts.isMethodSignature(member) ? member : member.type && ts.isFunctionTypeNode(member.type) && member.type;
  if (!call) return name;
  const parameters = call.parameters.map((each) => `${each.name.getText()}${each.questionToken ? "?" : ""}`);
  return `${name}(${parameters.join(", ")})`;
}

function commentOf(member) {
  const comment = ts.getJSDocCommentsAndTags(member).find(ts.isJSDoc)?.comment ?? "";
  return (typeof comment === "string" ? comment : ts.getTextOfJSDocComment(comment)).replace(/\s+/g, " ");
}
