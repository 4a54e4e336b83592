/**
 * Decides from the claims of an OpenID Connect provider who a person is, and which role the person has. The operator
 * lists who gets each role, in entries of these forms:
 *
 * | entry | matches |
 * |---|---|
 * | `anna@example.org` | this address, if the provider has verified it |
 * | `@example.org` | every verified address of this domain |
 * | `group:ops` | the members of this group |
 * | `sub:248289761001` | the person with this id at the provider |
 */
import type { Person } from "../schemas/api-types.js";
import { ConsoleError } from "../schemas/errors.js";

export interface LoginRoles {
  readonly operators: readonly string[];
  readonly viewers: readonly string[];
  /** The claim that lists a person's groups. Dots lead into nested objects. Default `groups`. */
  readonly groupsClaim?: string | undefined;
}

export type Claims = { readonly sub: string } & Readonly<Record<string, unknown>>;

const MAX_NAME_CHARS = 200;

export const isRoleEntry = (entry: string): boolean => /^(group:.+|sub:.+|[^\s@:*]*@[^\s@:*]+)$/.test(entry);

/** `sources` are the claims of the ID token and of the UserInfo endpoint. Throws MESH_E_NO_ROLE. */
export function personOf(sources: readonly [Claims, ...Claims[]], roles: LoginRoles): Person {
  const subject = sources[0].sub;
  // Amazon Cognito sends the string "true".
  const [email] = strings(sources.filter((each) => `${each.email_verified}` === "true").map(({ email }) => email));
  const address = email === undefined ? undefined : lowerAscii(email);
  const groups = [...new Set(strings(sources.flatMap((each) => claimAt(each, roles.groupsClaim ?? "groups"))))];
  const entries = new Set([`sub:${subject}`, ...groups.map((group) => `group:${group}`)]);
  const matches = (entry: string): boolean =>
    /^(group|sub):/.test(entry)
      ? entries.has(entry)
      : lowerAscii(entry) === address || (entry.startsWith("@") && address?.endsWith(lowerAscii(entry)) === true);
  const [userName] = strings(sources.map((each) => each.preferred_username));
  const name = plain(address ?? userName ?? subject);
  const role = roles.operators.some(matches) ? "operator" : roles.viewers.some(matches) ? "viewer" : undefined;
  if (role !== undefined) return { name, role, via: "oidc", subject };
  const facts = [`sub:${subject}`, address ?? "no verified email address", `groups: ${groups.join(", ") || "none"}`];
  throw new ConsoleError("MESH_E_NO_ROLE", `${name} (${facts.map(plain).join("; ")})`);
}

/** A claim's own name may contain dots, as in `https://example.org/groups`. */
const claimAt = (claims: Claims, path: string): unknown =>
  claims[path] ?? path.split(".").reduce<unknown>((value, key) => (value as Claims | undefined)?.[key], claims);

const strings = (values: readonly unknown[]): string[] =>
  values.filter((value): value is string => typeof value === "string" && value !== "");

/** `toLowerCase` would also turn the Kelvin sign into `k`, so that two different addresses became equal. */
const lowerAscii = (text: string): string => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

const plain = (text: string): string => text.slice(0, MAX_NAME_CHARS).replace(/[\p{C}\u2028\u2029]/gu, "\ufffd");
