/**
 * Checks values against the JSON Schemas of the API document, with `ajv`. An unknown keyword throws, so that nothing
 * passes unchecked. Unlike plain JSON Schema, the check also complains about fields that the schema does not name.
 */
import { Ajv2020, type ErrorObject, type ValidateFunction } from "ajv/dist/2020.js";

export type Schema = { readonly [keyword: string]: unknown };

const COMPONENTS = "#/components/schemas/";

export class SchemaCheck {
  readonly #ajv = new Ajv2020({ keywords: ["example"], strictTypes: false, validateFormats: false, inlineRefs: false });
  readonly #schemas: Readonly<Record<string, Schema>>;
  readonly #compiled = new WeakMap<Schema, ValidateFunction>();

  /** `schemas` is the field `components.schemas` of an OpenAPI document. */
  constructor(schemas: Readonly<Record<string, Schema>>) {
    this.#schemas = schemas;
    for (const [name, schema] of Object.entries(schemas)) this.#ajv.addSchema(withClosedFields(schema), name);
  }

  complaints(schema: Schema, value: unknown): string[] {
    const validate = this.#compiled.get(schema) ?? this.#ajv.compile(closed(schema));
    this.#compiled.set(schema, validate);
    return validate(value) ? [] : (validate.errors ?? []).map(complaintOf);
  }

  resolve(schema: Schema): Schema {
    if (typeof schema.$ref !== "string") return schema;
    const found = this.#schemas[schema.$ref.replace(COMPONENTS, "")];
    if (found === undefined) throw new Error(`no schema ${schema.$ref}`);
    return this.resolve(found);
  }
}

function complaintOf({ instancePath, message, params }: ErrorObject): string {
  const field = params.unevaluatedProperty;
  return field === undefined
    ? `${instancePath || "the value"}: ${message}`
    : `${instancePath}/${field}: the document does not name this field`;
}

/** Forbids the fields that no part of the schema names. A schema that names no field at all stays open. */
function closed(schema: Schema): Schema {
  const namesFields = ["properties", "$ref", "allOf", "anyOf"].some((keyword) => keyword in schema);
  return { ...withClosedFields(schema), ...(namesFields && { unevaluatedProperties: false }) };
}

/** Closes the schemas of all nested values. The schema itself stays open, because an `allOf` may add fields to it. */
function withClosedFields(schema: Schema): Schema {
  const copy: Record<string, unknown> = { ...schema };
  if (typeof schema.$ref === "string") copy.$ref = schema.$ref.replace(COMPONENTS, "");
  for (const keyword of ["allOf", "anyOf"])
    if (keyword in schema) copy[keyword] = (schema[keyword] as Schema[]).map(withClosedFields);
  for (const keyword of ["items", "additionalProperties"])
    if (typeof schema[keyword] === "object") copy[keyword] = closed(schema[keyword] as Schema);
  const fields = Object.entries((schema.properties ?? {}) as Record<string, Schema>);
  if (fields.length > 0) copy.properties = Object.fromEntries(fields.map(([name, field]) => [name, closed(field)]));
  return copy;
}
