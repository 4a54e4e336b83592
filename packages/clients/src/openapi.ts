/**
 * Implements `GET /openapi.json`, the API description from which client libraries can be generated. The document is
 * built from the routes, so it always lists all of them.
 */
import { VERSION } from "@meshwork/node";
import { CLIENT_ERRORS } from "./errors.js";
import { answer, JSON_TYPE } from "./http/answer.js";
import type { Route } from "./http/route.js";

const ERROR = {
  type: "object",
  required: ["code", "message", "hint"],
  properties: {
    code: { type: "string", description: `A stable code, such as ${Object.keys(CLIENT_ERRORS)[0]}.` },
    message: { type: "string" },
    hint: { type: "string", description: "What to do." },
    stored: { type: "integer", description: "For an append: exactly this many of the first lines are stored." },
    lost: {
      type: "object",
      description: "For MESH_E_EVENTS_LOST: the number of lost events, and their period as Unix times in ms.",
      properties: {
        count: { type: "integer", format: "int64" },
        fromMs: { type: "integer", format: "int64" },
        toMs: { type: "integer", format: "int64" },
      },
    },
  },
} as const;

export function openapiRoute(routes: readonly Route[]): Route {
  const route: Route = {
    method: "GET",
    path: "/openapi.json",
    name: "description",
    about: "This description.",
    answers: { 200: ["An OpenAPI document.", JSON_TYPE, { type: "object" }] },
    run: async ({ response }) => answer(response, 200, text),
  };
  const text = JSON.stringify(documentOf([...routes, route]));
  return route;
}

/** Returns the schemas that have a title. Code generators make one class for each of them. */
function namedSchemas(routes: readonly Route[]): Record<string, object> {
  const schemas = routes.flatMap(({ answers }) => Object.values(answers).map(([, , schema]) => schema));
  return Object.fromEntries(
    schemas.flatMap((schema) => (schema === undefined || !("title" in schema) ? [] : [[schema.title, schema]])),
  );
}

const referred = (schema: object | undefined) =>
  schema !== undefined && "title" in schema ? { $ref: `#/components/schemas/${schema.title}` } : schema;

function documentOf(routes: readonly Route[]): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const route of routes) {
    paths[route.path] ??= {};
    paths[route.path]![route.method.toLowerCase()] = operationOf(route);
  }
  return {
    openapi: "3.0.3",
    info: { title: "meshwork", description: "Topics, tables and calls of a mesh", version: VERSION },
    servers: [{ url: "/" }],
    security: [{ token: [] }],
    paths,
    components: {
      schemas: { Error: ERROR, ...namedSchemas(routes) },
      securitySchemes: {
        token: {
          type: "http",
          scheme: "bearer",
          description: "`mesh client add NAME` prints it. It also works as the password of a Basic login.",
        },
      },
    },
  };
}

function operationOf(route: Route): object {
  const { path, name, about, query = {}, headers = {}, takes, answers, answerHeaders, otherTypes = [] } = route;
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, param = ""]) => ({
    name: param,
    in: "path",
    required: true,
    schema: { type: "string" },
  }));
  const inQuery = Object.entries(query).map(([param, { about: description, type = "string" }]) => ({
    name: param,
    in: "query",
    description,
    schema: { type },
  }));
  const inHeaders = Object.entries(headers).map(([param, description]) => ({
    name: param,
    in: "header",
    description,
    schema: { type: "string" },
  }));
  const failed = {
    description: "What went wrong.",
    content: { [JSON_TYPE]: { schema: { $ref: "#/components/schemas/Error" } } },
  };
  const others = Object.fromEntries(otherTypes.map((type) => [type, { schema: { type: "string" } }]));
  const ofSuccess = answerHeaders && {
    headers: Object.fromEntries(
      Object.entries(answerHeaders).map(([header, description]) => [
        header,
        { description, schema: { type: "string" } },
      ]),
    ),
  };
  const responses = Object.entries(answers).map(([status, [description, type, schema]]) => [
    status,
    {
      description,
      ...(type !== undefined && { content: { [type]: { schema: referred(schema) }, ...others } }),
      ...(Number(status) >= 400 ? { content: failed.content } : ofSuccess),
    },
  ]);
  return {
    operationId: name,
    description: about,
    parameters: [...inPath, ...inQuery, ...inHeaders],
    ...(takes !== undefined && {
      requestBody: { required: true, description: takes, content: { [JSON_TYPE]: { schema: {} } } },
    }),
    responses: { ...Object.fromEntries(responses), "4XX": failed, "5XX": failed },
  };
}
