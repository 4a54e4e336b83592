import { failure, messageOf } from "./errors.js";

/** The part of Standard Schema that the client uses. Zod, Valibot and ArkType implement it. */
export interface Schema<In = unknown, Out = In> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Result<Out> | Promise<Result<Out>>;
    readonly types?: { readonly input: In; readonly output: Out } | undefined;
  };
}
type Result<Value> = { readonly value: Value; readonly issues?: undefined } | { readonly issues: readonly Issue[] };
interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

export type Schemas = Readonly<Record<string, Schema>>;
export type Input<Of extends Schema> = NonNullable<Of["~standard"]["types"]>["input"];
export type Output<Of extends Schema> = NonNullable<Of["~standard"]["types"]>["output"];

/** Returns the schema's output for the value that `read` returns. Any failure becomes MESH_E_SCHEMA, naming `what`. */
export async function checked(schema: Schema | undefined, what: string, read: () => unknown): Promise<unknown> {
  try {
    if (schema === undefined) return read();
    const result = await schema["~standard"].validate(read());
    if (!result.issues) return result.value;
    throw new Error(Array.from(result.issues, textOf).join("; "));
  } catch (error) {
    throw failure("MESH_E_SCHEMA", `${what} is not valid: ${messageOf(error)}`, error);
  }
}

function textOf({ message, path = [] }: Issue): string {
  const field = Array.from(path, (part) => String(typeof part === "object" ? part.key : part)).join(".");
  return field === "" ? message : `${field}: ${message}`;
}
